import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Output } from "./output.ts";

let folder: string;
/** A pipe that takes 64 KiB until somebody reads: it can be full, and have room again. */
let pipe: number;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "output-"));
  execFileSync("mkfifo", [join(folder, "pipe")]);
  pipe = openSync(join(folder, "pipe"), constants.O_RDWR | constants.O_NONBLOCK);
});
afterEach(() => {
  closeSync(pipe);
  rmSync(folder, { recursive: true });
});

function read(): string {
  const bytes = Buffer.alloc(128 * 1024);
  return bytes.toString("utf8", 0, readSync(pipe, bytes));
}

it("drops and counts the lines that nothing takes, and says how many once it can", () => {
  const output = new Output(pipe, (missing) => output.write(`${missing}\n`));
  output.write(`${"x".repeat(65_535)}\n`);
  output.write("lost\n");
  output.write("lost\nlost\n");
  expect(read()).toHaveLength(65_536);
  output.write("first\n");
  output.write("second\n");
  expect(read()).toMatch(/^first\nDropped 3 lines of output: EAGAIN: [a-z ]+\.\nsecond\n$/);
  expect([output.missing, output.isWhole]).toEqual([null, false]);
});

it("begins a new line after one that was written in part", () => {
  const output = new Output(pipe, () => undefined);
  output.write(`${"x".repeat(60_000)}\n`);
  output.write(`${"y".repeat(10_000)}\n`);
  expect(read()).toMatch(/\ny+$/);
  output.write("whole\n");
  expect(read()).toBe("\nwhole\n");
});
