import { maxAnswerBytes } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { composeNodeStacks, type ProcessDump } from "./node-stacks.ts";

const dumpOf = (pid: number, name: string, depth = 1): ProcessDump => ({
  target: { pid, rank: pid, isWorker: false },
  result: { isRunning: false, frames: Array(depth).fill({ function: name, file: name, line: 1 }) },
});

it("fits any stacks into one mesh frame, and counts what it drops", () => {
  const dumps = Array.from({ length: 128 }, (_, pid) => dumpOf(pid, `${"界".repeat(500)}${pid}`, 100));
  const stacks = composeNodeStacks(dumps, "job", 5);
  expect(Buffer.byteLength(JSON.stringify(stacks))).toBeLessThanOrEqual(maxAnswerBytes);
  expect(stacks.groups[0]?.frames[0]?.function).toHaveLength(200);
  expect(stacks.groups[0]?.omittedFrames).toBe(36);
  expect(stacks.groups.length + stacks.omittedProcesses).toBe(133);
});

it("removes terminal escapes from frames", () => {
  const { groups } = composeNodeStacks([dumpOf(1, "a\x1b[2J\nb\x07")], "job", 0);
  expect(groups[0]?.frames).toEqual([{ function: "a b", file: "a b", line: 1 }]);
});

it("reports a rank that is not Python, but not such a child process", () => {
  const dumps = [false, true].map(
    (isWorker): ProcessDump => ({ target: { pid: 1, rank: 0, isWorker }, result: "not_python" }),
  );
  expect(composeNodeStacks(dumps, "job", 0).failures).toMatchObject([{ isWorker: false }]);
});
