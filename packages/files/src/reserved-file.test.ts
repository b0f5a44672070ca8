import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { type DiskFault, injectDiskFaults } from "./full-disk.test.kit.ts";
import { replaceFileSync, wasReplaced } from "./replace-file.ts";
import { replaceWithReserveSync } from "./reserved-file.ts";

let directory: string;
let path: string;
let faults: Map<string, DiskFault>;
const write = (text: string): void =>
  replaceWithReserveSync(path, text, { path: join(directory, "reserve", "state"), bytes: 16 });
const read = (name = path): string => fs.readFileSync(name, "utf8").trimEnd();
const slots = (): string[] => [0, 1].map((n) => read(join(directory, "reserve", `state-${n}`)));

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), "ringrift-reserve-"));
  path = join(directory, "state.json");
  faults = injectDiskFaults();
  write("first");
  faults.set(directory, "full");
});
afterEach(() => {
  vi.restoreAllMocks();
  fs.rmSync(directory, { recursive: true });
});

it("replaces the file any number of times on a full disk, for its owner only", () => {
  for (const text of ["a long text", "b", "the longest text", "d", "e"]) {
    write(text);
    expect(read()).toBe(text);
  }
  expect(fs.statSync(path).mode & 0o777).toBe(0o600);
});

it.each([
  ["full", "more than the reserve holds", "ENOSPC"],
  ["copy-on-write", "next", "ENOSPC"],
  ["read-only", "next", "EROFS"],
  ["io-error", "next", "EIO"],
] as const)("leaves the file unchanged if the disk (%s) cannot take %j", (fault, text, code) => {
  write("second");
  faults.set(directory, fault);
  expect(() => write(text)).toThrow(expect.toSatisfy((error) => error.code === code && !wasReplaced(error)));
  expect(read()).toBe("second");
});

it("has the old or the new content at every system call, and syncs the content before the rename", () => {
  write("second");
  write("third");
  const seen: string[] = [];
  for (const call of ["closeSync", "linkSync", "renameSync"] as const) {
    const original = fs[call] as (...values: unknown[]) => void;
    vi.spyOn(fs, call).mockImplementation((...values: unknown[]) => {
      original(...values);
      if (call !== "closeSync") seen.push(`${call} ${read()}`);
    });
  }
  vi.mocked(fs.fsyncSync).mockImplementation((file) => {
    seen.push(`sync ${fs.fstatSync(file).isFile() ? "file" : "directory"} ${read()}`);
  });
  write("fourth");
  expect(seen).toEqual([
    "sync directory third",
    "sync file third",
    "linkSync third",
    "renameSync fourth",
    "sync directory fourth",
  ]);
});

it("continues after a crash before the rename, and after a write by a version without a reserve", () => {
  write("second");
  fs.linkSync(join(directory, "reserve", "state-1"), `${path}.new`);
  write("third");
  faults.clear();
  replaceFileSync(path, "older version");
  faults.set(directory, "full");
  write("fourth");
  write("fifth");
  expect(read()).toBe("fifth");
});

it("never overwrites a hard-linked backup", () => {
  write("second");
  fs.linkSync(path, `${path}.old`);
  write("third");
  expect(() => write("fourth")).toThrow("ENOSPC");
  expect([read(`${path}.old`), read()]).toEqual(["second", "third"]);
});

it("erases and renews the reserve once there is space", () => {
  write("secret");
  write("another secret");
  faults.clear();
  write("public");
  expect([fs.readFileSync(path, "utf8"), ...slots()]).toEqual(["public", "", ""]);
});

it("reports a failure after the rename as such", () => {
  vi.mocked(fs.fsyncSync).mockImplementation(() => {
    if (read() === "second") throw new Error("EIO");
  });
  expect(() => write("second")).toThrow(expect.toSatisfy(wasReplaced));
});
