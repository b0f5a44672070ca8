import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeRun } from "@ringrift/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { composeOutcome, toRunEnd } from "../ends/job-outcome.ts";
import { type KnownRank, type RankReading, seenRank } from "./known-rank.ts";
import { toNodeRuns } from "./next-ranks.ts";
import { now, owner, readingOf } from "./rank.test.kit.ts";
import { createRequeueWatch } from "./requeue-watch.ts";
import { requeueOf } from "./run-requeue.ts";

const rank = (fields: Partial<RankReading>): KnownRank =>
  seenRank(undefined, readingOf(0, fields), undefined, now);

it("falls back to the environment only if it was readable", () => {
  const task = rank({ owner: { ...owner, arrayId: "4711_2" }, appendsOutput: true });
  expect(requeueOf([rank({ appendsOutput: false }), task], undefined)).toEqual({
    target: "4711_2",
    appends: false,
  });
  expect(requeueOf([rank({})], undefined)).toBeUndefined();
  expect(requeueOf([rank({})], "4711_2")).toEqual({ target: "4711_2", appends: false });
});

it("reports a UID only if all ranks have it, also in the outcome but not in its released form", () => {
  const group = [rank({ uid: 1000, appendsOutput: true })];
  expect(requeueOf([...group, rank({ uid: 1001 })], "4711")).not.toHaveProperty("uid");
  const output = { status: "disabled", logs: [] } as const;
  const outcome = composeOutcome({ group, output, hasRestarted: false, faults: [], said: null });
  expect(outcome.requeue).toEqual({ appends: true, uid: 1000 });
  expect(toRunEnd(outcome)).not.toHaveProperty("requeue");
});

it("queries Slurm once per job from the node of rank 0, and reports that it refuses a requeue", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-requeue-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "squeue"), '#!/bin/sh\necho "$2" >>"$0.calls"\necho 4711 4711 1 0\n', {
    mode: 0o755,
  });
  vi.stubEnv("PATH", `${directory}:${process.env.PATH}`);
  const watch = createRequeueWatch(() => now);
  const ranks = [
    rank({ owner: { ...owner, id: "4" }, rank: 8 }),
    rank({ owner: { ...owner, id: "5" }, startedAt: now - 29 }),
    rank({ appendsOutput: true }),
  ];
  const requeue = (): NodeRun["requeue"] =>
    watch(toNodeRuns(ranks, now), ranks, new AbortController().signal)[2]?.requeue;
  expect(requeue()).toEqual({ target: "4711", appends: true });
  await expect.poll(requeue, { timeout: 30_000 }).toEqual({ target: null, appends: true });
  expect(readFileSync(join(directory, "squeue.calls"), "utf8")).toBe("--jobs=4711\n");
});
