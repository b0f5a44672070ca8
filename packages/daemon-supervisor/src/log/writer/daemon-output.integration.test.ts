import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { makeFifos, openChildEnd } from "../../state/fifo.ts";
import { DaemonOutput } from "./daemon-output.ts";
import type { LogTask, LogUpdate } from "./messages.ts";

let folder = "";
let output: DaemonOutput | undefined;
let updates: LogUpdate[] = [];
let stdout = -1;
let stderr = -1;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "daemon-output-"));
  makeFifos([join(folder, "stdout"), join(folder, "stderr")]);
  [stdout, stderr] = [openChildEnd(join(folder, "stdout")), openChildEnd(join(folder, "stderr"))];
  updates = [];
});
afterEach(async () => {
  await output?.close(true);
  for (const fd of [stdout, stderr]) if (fd !== -1) closeSync(fd);
  rmSync(folder, { recursive: true, force: true });
});

const until = (check: () => void): Promise<void> => vi.waitFor(check);
function take(limits: Partial<LogTask["limits"]> = {}, everyLine = false): DaemonOutput {
  const all = { lineBytes: 8192, maxBytes: 10_000_000, files: 5, ...limits };
  const task = { name: "a", pipes: folder, file: join(folder, "log"), limits: all, everyLine };
  output = new DaemonOutput(
    task,
    // More than any test writes, so that a busy disk costs no line.
    50_000_000,
    (one) => updates.push(one),
    () => undefined,
  );
  return output;
}
const sentLines = (): string[] =>
  updates.flatMap(({ text }) => text.split("\n").filter((line) => line !== ""));
const texts = (): string[] => sentLines().map((line) => line.slice(line.indexOf("Z ") + 2));

it("writes time, stream and tag before each line, and tells the same lines", async () => {
  const writer = take();
  writeSync(stdout, "hello\nhal");
  await until(() => expect(texts()).toEqual(["stdout F hello"]));
  writeSync(stderr, "oops\n");
  await until(() => expect(texts()).toEqual(["stdout F hello", "stderr F oops"]));
  await writer.close(true);
  expect(texts()).toEqual(["stdout F hello", "stderr F oops", "stdout F hal"]);
  expect(readFileSync(join(folder, "log"), "utf8")).toBe(`${sentLines().join("\n")}\n`);
  expect(Math.abs(Date.parse(sentLines()[0]?.split(" ")[0] ?? "") - Date.now())).toBeLessThan(60_000);
});

it("writes what is still in the pipe when the daemon has ended, and leaves it there for another log writer", async () => {
  const writer = take();
  writeSync(stdout, "one\n");
  await writer.close(true);
  expect(texts()).toEqual(["stdout F one"]);
  const earlier = take();
  writeSync(stdout, "two\n");
  await earlier.close(false);
  expect(texts()).toEqual(["stdout F one"]);
  take().drain(1);
  expect(texts()).toEqual(["stdout F one", "stdout F two"]);
});

it("answers a drain with everything that was written before it", () => {
  const writer = take();
  for (let i = 0; i < 1000; i += 1) writeSync(stdout, `${i}\n`);
  writeSync(stderr, "last words");
  writer.drain(7);
  expect(updates.at(-1)?.drained).toBe(7);
  expect(texts()).toHaveLength(1001);
  expect(texts().at(-1)).toBe("stderr F last words");
});

it("loses nothing between the end of one run and the next", async () => {
  const writer = take({}, true);
  for (let run = 0; run < 20; run += 1) {
    writeSync(stdout, `${run}\n`);
    closeSync(stdout);
    stdout = -1;
    await until(() => expect(texts()).toContain(`stdout F ${run}`));
    stdout = openChildEnd(join(folder, "stdout"));
  }
  writer.drain(1);
  expect(texts()).toEqual(Array.from({ length: 20 }, (_, run) => `stdout F ${run}`));
});

it("keeps all bytes of fifty megabytes that come without a newline", async () => {
  const writer = take({ maxBytes: 100_000_000 });
  const child = spawn("head", ["-c", "50000000", "/dev/zero"], { stdio: ["ignore", stdout, "ignore"] });
  await once(child, "close");
  writer.drain(1);
  await writer.close(true);
  const prefix = "2026-01-02T03:04:05.006Z stdout P ".length + 1;
  const pieces = Math.ceil(50_000_000 / 8192);
  expect(statSync(join(folder, "log")).size).toBe(50_000_000 + pieces * prefix);
  expect(updates.at(-1)?.droppedLines).toBe(0);
});

it("keeps to its share of the disk, and tells only the last of many lines", async () => {
  const writer = take({ maxBytes: 100_000, files: 3 });
  const child = spawn("seq", ["300000"], { stdio: ["ignore", stdout, "ignore"] });
  await once(child, "close");
  writer.drain(1);
  await writer.close(true);
  const sizes = readdirSync(folder)
    .filter((name) => name.startsWith("log"))
    .map((name) => statSync(join(folder, name)).size);
  expect(sizes).toHaveLength(3);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(100_000);
  expect(readFileSync(join(folder, "log"), "utf8")).toContain(" 300000\n");
  expect(texts().at(-1)).toBe("stdout F 300000");
  expect(texts().length + (updates.at(-1)?.skippedLines ?? 0)).toBe(300_000);
  expect(texts().length).toBeLessThan(150_000);
});
