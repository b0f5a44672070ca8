import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { StampedLines } from "../line-stamper.ts";
import { readTail } from "../log-tail.ts";
import { LogFile } from "./log-file.ts";

let folder = "";
let told: string[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "log-"));
  told = [];
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true, force: true });
});

const lines = (text: string, count = text.split("\n").length - 1): StampedLines => ({ text, lines: count });
const waitingBytes = 1_000_000;
function file(maxBytes = 1000, files = 3): LogFile {
  const log = new LogFile(join(folder, "log"), { maxBytes, files, waitingBytes }, () =>
    told.push(log.problem ?? ""),
  );
  return log;
}
const read = (name = "log"): string => readFileSync(join(folder, name), "utf8");

it("appends to what is there", async () => {
  for (const text of ["one\n", "two\n"]) {
    const log = file();
    log.append(lines(text));
    await log.close();
  }
  expect(read()).toBe("one\ntwo\n");
});

it("keeps so many files of at most such a size, the youngest first", async () => {
  const log = file(100, 3);
  for (let i = 0; i < 100; i += 1) {
    log.append(lines(`${String(i).padStart(9, "0")}\n`));
    if (i % 7 === 0) await log.close();
  }
  await log.close();
  expect(readdirSync(folder).sort()).toEqual(["log", "log.1", "log.2"]);
  for (const name of readdirSync(folder)) expect(statSync(join(folder, name)).size).toBeLessThanOrEqual(100);
  const kept = (read("log.2") + read("log.1") + read()).trim().split("\n").map(Number);
  expect(kept).toEqual(kept.map((_, i) => 99 - kept.length + 1 + i));
  expect(log.droppedLines).toBe(0);
});

it("begins its only file anew when there is to be but one", async () => {
  const log = file(100, 1);
  for (let i = 0; i < 15; i += 1) log.append(lines("123456789\n"));
  await log.close();
  expect(readdirSync(folder)).toEqual(["log"]);
  expect(read()).toHaveLength(50);
});

it("drops and counts lines that a full disk does not take, reports it once, and resumes", async () => {
  symlinkSync("/dev/full", join(folder, "log"));
  const log = file();
  log.append(lines("one\n"));
  await log.close();
  log.append(lines("two\nthree\n"));
  await log.close();
  expect(log.droppedLines).toBe(3);
  expect(log.problem).toContain("ENOSPC");
  expect(told).toHaveLength(1);
  rmSync(join(folder, "log"));
  await vi.waitFor(async () => {
    log.append(lines("four\n"));
    await log.close();
    expect(log.problem).toBeNull();
  });
  expect(read()).toBe("four\n");
});

it("notices that its directory was removed, reports it and starts a new file", async () => {
  const log = file();
  log.append(lines("one\n"));
  await vi.waitFor(() => expect(read()).toBe("one\n"));
  rmSync(folder, { recursive: true });
  log.append(lines("two\n"));
  await log.close();
  expect(read()).toBe("two\n");
  expect(told.join()).toContain("deleted");
});

it("keeps at most a megabyte waiting for the disk, and counts the rest exactly", async () => {
  const log = file(100_000_000);
  const block = lines(`${"x".repeat(9_999)}\n`.repeat(10));
  for (let i = 0; i < 50; i += 1) log.append(block);
  expect(log.droppedLines).toBe(400);
  await log.close();
  expect(statSync(join(folder, "log")).size).toBe(1_000_000);
});

it("reads back the last lines only, and nothing of what is not there", async () => {
  const log = file();
  log.append(lines("first\nsecond\nthird\n"));
  await log.close();
  expect(readTail(join(folder, "log"), 10)).toBe("third\n");
  expect(readTail(join(folder, "log"), 1000)).toBe("first\nsecond\nthird\n");
  expect(readTail(join(folder, "nothing"), 10)).toBe("");
});
