import * as fc from "fast-check";
import { expect, it } from "vitest";
import { jobFaults } from "./job-faults.ts";
import { ReportedJobs, type RunNode, runningJobs } from "./running-jobs.ts";
import type { PlacedRank } from "./runs/placed-rank.ts";
import { logAt, now, rankAt, stillFor } from "./runs/rank.test.kit.ts";

const seed = Number(process.env.FUZZ_SEED ?? 1);

function nodesOf(ranks: readonly PlacedRank[]): RunNode[] {
  const owner = { kind: "slurm", id: "1", name: "", user: null } as const;
  const run = { ...owner, command: "", seenAt: now, startedAt: 0, world: ranks.length };
  return ranks.map((rank) => ({
    id: `gpu-${rank.rank}`,
    role: "agent",
    retired: null,
    gpus: null,
    runs: [{ ...run, ranks: [rank] }],
  }));
}

const jobsAtRisk: typeof runningJobs = (nodes, at) => {
  const keys = new ReportedJobs(nodes, at).keysAtRisk();
  return new Map([...runningJobs(nodes, at)].filter(([key]) => keys.includes(key)));
};

it("omits a job whose ranks all make progress", () => {
  expect(jobsAtRisk(nodesOf([rankAt(0), rankAt(1)]), now).size).toBe(0);
});

it("keeps a job whose ranks make progress while its log shows a NaN", () => {
  const nodes = nodesOf([rankAt(0, { progress: { loss: null } })]).map((node) => ({
    ...node,
    runs: node.runs.map((run) => ({ ...run, log: logAt({ loss: "NaN", invalidLossSince: now }) })),
  }));
  expect(jobFaults(jobsAtRisk(nodes, now).values(), () => [], now)).toMatchObject([{ kind: "loss_invalid" }]);
});

it(`omits no job that has a fault (FUZZ_SEED=${seed})`, async () => {
  const progress = fc
    .record({
      seconds: fc.constantFrom(0, 30, 59, 61, 5000),
      phase: fc.constantFrom("starting", "data", "step", "checkpoint", "evaluation", "done"),
      loss: fc.constantFrom(1, 2, null, "NaN" as const),
    })
    .map(({ seconds, ...fields }) => stillFor(seconds, fields));
  const rank = fc.record(
    {
      progress: fc.option(progress, { freq: 2 }),
      process: fc.constantFrom("running", "stopped", "ended"),
      load: fc.constantFrom("weak", "idle", "full", "mixed").map((kind) => ({ kind, at: 0, usualWatts: 1 })),
      work: fc.constant({ by: "gpu" as const, from: 0, at: now }),
      stops: fc.constant({ working: 0, inLoop: 0, outside: 0 }),
      isStarting: fc.boolean(),
      isInteractive: fc.boolean(),
    },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(fc.array(rank, { minLength: 1, maxLength: 2 }), (ranks) => {
      const nodes = nodesOf(ranks.map((fields, index) => rankAt(index, fields)));
      const faultsOf = (jobs: typeof runningJobs) => jobFaults(jobs(nodes, now).values(), () => [], now);
      expect(faultsOf(jobsAtRisk)).toEqual(faultsOf(runningJobs));
    }),
    { seed, numRuns: 2000 },
  );
});
