import {
  chownSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createStatusFiles, lastStatus } from "./status-files.ts";

const startTicks = 5000;
let top = "";
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), "ringrift-files-"));
  mkdirSync(join(top, "runs"));
});
afterEach(() => rmSync(top, { recursive: true }));

const nameOf = (rank: number): string => String(rank).repeat(24);

/** The file of a rank that is the first process of its container. */
function write(rank: number): void {
  const bytes = Buffer.alloc(512);
  bytes.write("RINGRIFT");
  bytes.writeUInt32LE(1, 12);
  bytes.writeInt32LE(rank, 16);
  bytes.writeBigUInt64LE(BigInt(startTicks), 24);
  // Its counter at both ends, and the time of its phase.
  for (const at of [32, 176, 72]) bytes.writeDoubleLE(1, at);
  writeFileSync(join(top, "runs", nameOf(rank)), bytes);
}

/** @param rank Whose file it has open; null for none, and where the agent may not look. */
function start(pid: number, rank: number | null): void {
  const folder = join(top, "proc", String(pid));
  const uid = process.geteuid?.();
  mkdirSync(join(folder, "fd"), { recursive: true });
  writeFileSync(join(folder, "stat"), `${pid} (python3) S ${"1 ".repeat(18)}${startTicks} 0\n`);
  writeFileSync(join(folder, "status"), `Uid:\t${uid}\t${uid}\nNSpid:\t${pid}\t1\n`);
  symlinkSync("socket:[1]", join(folder, "fd/3"));
  if (rank !== null) symlinkSync(`/elsewhere/${nameOf(rank)}`, join(folder, "fd/4"));
}

function pidsByRank(): Record<string, number | null> {
  const files = createStatusFiles(join(top, "runs"), join(top, "proc"))(0, 10);
  return Object.fromEntries(files.map(({ status, pid, wasSeen }) => [status.rank, wasSeen ? pid : null]));
}

it("ignores a file that another user wrote for a rank that has exited", () => {
  write(0);
  const files = createStatusFiles(join(top, "runs"), join(top, "proc"))(0, 10).map((file) => ({
    ...file,
    uid: 1001,
  }));
  expect(lastStatus(files, { pid: 1, startTicks, uid: 1000 })).toBeNull();
  expect(lastStatus(files, { pid: 1, startTicks, uid: 1001 })).toMatchObject({ rank: 0 });
});

it.runIf(process.geteuid?.() === 0)("reads every rank while another user floods the directory", () => {
  const junk = join(top, "junk");
  writeFileSync(junk, "");
  chownSync(junk, 61_001, 61_001);
  for (let count = 0; count < 6000; count += 1) {
    linkSync(junk, join(top, "runs", `f${String(count).padStart(23, "0")}`));
    if (count % 600 === 0) write(count / 600);
  }
  expect(Object.keys(pidsByRank())).toHaveLength(10);
  expect(readdirSync(join(top, "runs"))).toHaveLength(4096);
});

describe("ranks whose containers start in the same 10 ms", () => {
  it.each([
    [101, 102, 103],
    [103, 101, 102],
    [102, 103, 101],
  ])("are each the process that has their file open: %i, %i, %i", (...pids) => {
    for (const [rank, pid] of pids.entries()) {
      write(rank);
      start(pid, rank);
    }
    expect(pidsByRank()).toEqual({ ...pids });
  });

  it("are not taken for the one beside them when they have ended", () => {
    write(0);
    write(1);
    start(102, 1);
    expect(pidsByRank()).toEqual({ 0: null, 1: 102 });
  });

  it("are not taken for the first process of another pod", () => {
    write(0);
    start(101, null);
    symlinkSync("/pause", join(top, "proc/101/exe"));
    expect(pidsByRank()).toEqual({ 0: null });
    start(102, null);
    symlinkSync("/usr/bin/python3.11", join(top, "proc/102/exe"));
    expect(pidsByRank()).toEqual({ 0: 102 });
  });

  it("stay two where their open files are hidden", () => {
    write(0);
    write(1);
    start(101, null);
    start(102, null);
    expect(Object.values(pidsByRank()).sort()).toEqual([101, 102]);
  });
});
