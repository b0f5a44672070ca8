import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseFailure, parseMainThread } from "./py-spy-output.ts";

const thread = (name: string, fields: object = {}) => ({
  os_thread_id: null,
  thread_name: null,
  frames: [{ name, filename: "/home/a/train.py", line: 7, locals: null }],
  ...fields,
});
const mainOf = (...threads: unknown[]) => parseMainThread(JSON.stringify(threads), 42)?.[0]?.function;

it("finds the main thread by its ID, then by its name, then as the oldest", () => {
  expect(mainOf(thread("main", { os_thread_id: 42 }), thread("b", { thread_name: "MainThread" }))).toBe(
    "main",
  );
  expect(mainOf(thread("main", { thread_name: "MainThread" }), thread("b"))).toBe("main");
  expect(mainOf(thread("b"), thread("main"))).toBe("main");
});

it.each(["42\t7", "42\t8\t7"])("finds the main thread by its ID in a container, with NSpid %j", (ids) => {
  const output = JSON.stringify([thread("b", { os_thread_id: 8 }), thread("main", { os_thread_id: 7 })]);
  expect(parseMainThread(output, 42, `NSpid:\t${ids}\nNSpgid:\t8\n`)?.[0]?.function).toBe("main");
});

it("does not take another thread for the main thread", () => {
  expect(mainOf(thread("b", { os_thread_id: 43 }))).toBeUndefined();
});

it("rejects a stack with an invalid frame instead of shortening it", () => {
  expect(mainOf(thread("a", { frames: [{ name: "a" }, ...thread("b").frames] }))).toBeUndefined();
});

it("reads any frames back, and rejects truncated output", async () => {
  const frame = fc.record({ function: fc.string(), file: fc.string(), line: fc.nat() });
  await fc.assert(
    fc.property(fc.array(frame, { minLength: 1 }), fc.nat(), (frames, cut) => {
      const listed = frames.map((one) => ({
        name: one.function,
        filename: one.file,
        line: one.line,
      }));
      const text = JSON.stringify([{ os_thread_id: 42, frames: listed }]);
      expect(parseMainThread(text, 42)).toEqual(frames);
      expect(parseMainThread(text.slice(0, cut % text.length), 42)).toBeNull();
    }),
    { seed: 1 },
  );
});

it("never throws on arbitrary JSON", async () => {
  const threads = fc.array(
    fc.oneof(fc.jsonValue(), fc.record({ frames: fc.oneof(fc.jsonValue(), fc.array(fc.jsonValue())) })),
  );
  await fc.assert(
    fc.property(threads, (value) => parseMainThread(JSON.stringify(value), 42) === null),
    { seed: 1 },
  );
});

it.each([
  ["Permission Denied: Try running again with elevated permissions", "denied"],
  ["Error: Failed to find python version from target process", "not_python"],
  ["Error: Failed to get process executable name. Check that the process is running.", "exited"],
  ["Error: Failed to copy PyCodeObject", "failed"],
])("classifies %s", (stderr, expected) => {
  expect(parseFailure(stderr)).toBe(expected);
});
