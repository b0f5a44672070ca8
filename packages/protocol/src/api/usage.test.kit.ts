import type { JobArray } from "./job-array.ts";
import type { Usage, UsageAmounts } from "./usage.ts";

const from = Date.UTC(2026, 10, 2) / 1000;
const none = { unknown: 0, unavailable: 0, free: 0, hung: 0, idle: 0, inUse: 0 };
const hours = (count: number): UsageAmounts["hours"] => ({
  unknown: count,
  unavailable: 8 * count,
  free: 11 * count,
  hung: 4 * count,
  idle: 16 * count,
  inUse: 60 * count,
});
const allocation: UsageAmounts = {
  hours: { ...none, idle: 40 },
  gpuHours: 40,
  cost: 80,
  lostWork: { gpuHours: null, failedJobs: 0, withoutCheckpoint: 0 },
};

/** 100 GPUs for 3.5 hours, of which the second has no records. */
export const clusterUsage: Usage = {
  schema: "ringrift.usage/1",
  from,
  to: from + 3.5 * 3600,
  price: 2,
  total: {
    hours: hours(2.5),
    gpuHours: 250,
    cost: 500,
    lostWork: { gpuHours: 12, failedJobs: 6, withoutCheckpoint: 3 },
  },
  lostWork: [
    { verdict: "node", gpuHours: 12, failedJobs: 5, withoutCheckpoint: 2 },
    { verdict: "job", gpuHours: null, failedJobs: 1, withoutCheckpoint: 1 },
  ],
  losses: [
    {
      kind: "idle",
      text: "Job 4711 held 16 idle GPUs for 2.5 hours",
      detail: "anna",
      gpuHours: 40,
      cost: 80,
      link: "/#/jobs/4711",
    },
  ],
  repeatOffenders: [
    {
      node: "gpu-17",
      failures: 5,
      jobs: 7,
      peerFailures: 1,
      peerJobs: 20,
      evidence: "5 of 7 jobs failed here, 1 of 20 elsewhere",
      command: "ringrift validate gpu-17",
      link: "/#/nodes/gpu-17",
    },
  ],
  stepSeconds: 3600,
  series: [
    { at: from, hours: hours(1) },
    { at: from + 2 * 3600, hours: hours(1) },
    { at: from + 3 * 3600, hours: hours(0.5) },
  ],
  by: "job",
  rows: [
    {
      ...allocation,
      name: "job 4711",
      job: { kind: "slurm", id: "4711", name: "<b>shell</b>", user: "anna" },
      link: "/#/jobs/4711",
    },
  ],
  omittedRows: 3,
  notes: [{ code: "no_scheduler", text: "No scheduler is connected." }],
  timestamp: from + 3.5 * 3600,
};

/** The idle allocation in {@link clusterUsage}. */
export const idleJobUsage: Usage = {
  ...clusterUsage,
  total: { ...allocation, lostWork: { gpuHours: null, failedJobs: 1, withoutCheckpoint: 1 } },
  lostWork: [],
  repeatOffenders: [],
  omittedRows: 0,
  notes: [],
};

export const sweepArray: JobArray = {
  ...{ id: "7", name: "<b>sweep</b>", user: "ada", tasks: 100, truncated: false },
  groups: [
    { outcome: "failed", cause: "CUDA out of memory", tasks: 20, examples: ["7_3", "7_4"] },
    {
      outcome: "completed",
      state: { tone: "ok", text: "completed" },
      cause: "",
      tasks: 80,
      examples: ["7_0"],
    },
  ],
};
