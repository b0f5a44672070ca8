import type { JobHang, JobOutcome } from "@ringrift/protocol/internal";

/** A job that ended before the demo started. */
interface PastJobPlan {
  readonly id: string;
  readonly name: string;
  readonly user: string;
  readonly hoursAgo: number;
  readonly hours: number;
  /** Before its end. */
  readonly hungHours?: number;
  readonly checkpointHours?: number;
  /** The node on which a GPU fell off the bus. */
  readonly lostGpuOn?: string;
  /** What each node saw. */
  readonly nodes: Readonly<Record<string, Partial<JobOutcome>>>;
}

const failed = {
  failed: true,
  reason: "Slurm: failed, exit code 1",
  scheduler: { state: "failed" },
} as const;
const completed = { failed: false, reason: "Slurm: completed", scheduler: { state: "completed" } } as const;
const timedOut = { rule: "collective_timeout", line: 4120, rank: 0, severity: "fatal" } as const;
const keyError = {
  rule: "exception",
  line: 977,
  rank: 11,
  exception: "KeyError",
  severity: "fatal",
} as const;

const atLimit = { failed: true, reason: "Slurm: timeout", scheduler: { state: "timeout" } } as const;

const pretraining = (seen: Partial<JobOutcome>): Pick<PastJobPlan, "name" | "user" | "nodes"> => ({
  name: "llama-70b",
  user: "ada",
  nodes: Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`gpu-0${index + 1}`, seen])),
});
const distilling = { name: "distill-8b", user: "ada", lostGpuOn: "gpu-11", nodes: { "gpu-11": failed } };
/** When short jobs completed on each node, in hours ago. */
const evaluations = {
  "gpu-09": [160, 149, 136, 125, 112, 58, 47, 34, 23, 12],
  "gpu-10": [158, 146, 133, 121, 108, 55, 43, 30, 18],
  "gpu-11": [100, 36],
  "gpu-12": [156, 143, 130, 118, 104, 92, 80, 66, 53, 40, 20, 10],
};

/** The job that the demo continues. */
export const runningJobPlan: PastJobPlan = { id: "88121", ...pretraining({}), hoursAgo: 0, hours: 48 };

export const pastJobPlans: readonly PastJobPlan[] = [
  { id: "87950", ...pretraining(atLimit), hoursAgo: 121, hours: 48, hungHours: 6 },
  { id: "87985", ...pretraining(completed), hoursAgo: 72, hours: 46 },
  { id: "88031", ...pretraining(completed), hoursAgo: 50, hours: 20 },
  ...[158, 92, 84, 44, 26].map((hoursAgo, index) => ({
    id: String(87_940 + index),
    name: "fine-tune",
    user: "research",
    hoursAgo,
    hours: 2,
    nodes: { "gpu-11": failed },
  })),
  { id: "87962", ...distilling, hoursAgo: 140, hours: 9, checkpointHours: 1.5 },
  { id: "88022", ...distilling, hoursAgo: 70, hours: 7, checkpointHours: 0.75 },
  ...Object.entries(evaluations)
    .flatMap(([node, ends]) => ends.map((hoursAgo) => ({ hoursAgo, nodes: { [node]: completed } })))
    .sort((a, b) => b.hoursAgo - a.hoursAgo)
    .map((plan, index) => ({
      ...plan,
      id: String(87_900 + index),
      name: "nightly-eval",
      user: "ci",
      hours: 6 + (index % 4),
    })),
  {
    id: "88064",
    name: "tokenizer",
    user: "ada",
    hoursAgo: 11,
    hours: 2,
    nodes: { "gpu-10": completed, "gpu-11": completed },
  },
  {
    id: "88090",
    name: "reward-model",
    user: "ada",
    hoursAgo: 9,
    hours: 1.5,
    checkpointHours: 0.5,
    nodes: { "gpu-10": failed, "gpu-11": { ...failed, logs: [[keyError]] } },
  },
  {
    id: "88097",
    ...distilling,
    hoursAgo: 3,
    hours: 5,
    nodes: { "gpu-10": { ...failed, logs: [[timedOut]] }, "gpu-11": failed },
  },
];

/** The job's record on each of its nodes. */
export function outcomesOf(plan: PastJobPlan, now: number): JobOutcome[] {
  const { id, name, user, hoursAgo, hours, checkpointHours, nodes } = plan;
  const endedAt = now - hoursAgo * 3600;
  const checkpoint =
    checkpointHours === undefined ? null : { step: 4000, at: endedAt - checkpointHours * 3600 };
  const lostGpu = {
    kind: "gpu_lost",
    subject: "gpu:0000:12:00.0",
    severity: "critical",
    summary: "GPU 2 fell off the bus (Xid 79)",
    at: endedAt,
    link: "gpu",
  } as const;
  return Object.entries(nodes).map(([nodeId, seen], index, all) => ({
    nodeId,
    job: { kind: "slurm", id, name, user },
    startedAt: endedAt - hours * 3600,
    ...{ firstExitAt: endedAt, endedAt, lastSeenAt: endedAt },
    ...{ gpus: 8, ranks: 8, world: 8 * all.length },
    rankIds: Array.from({ length: 8 }, (_, rank) => index * 8 + rank),
    ...{ failed: null, first: null, step: null, loss: null, checkpoint },
    ...{ scheduler: null, output: "read", logs: [] },
    faults: nodeId === plan.lostGpuOn ? [{ ...lostGpu, rank: index * 8 + 2 }] : [],
    ...seen,
  }));
}

/** The hang in which the job ended, if any. */
export function hangOf({ id, name, user, hoursAgo, hungHours }: PastJobPlan, now: number): JobHang | null {
  if (hungHours === undefined) return null;
  const since = now - (hoursAgo + hungHours) * 3600;
  const stalled = { rank: 21, pid: 4121, state: "running", why: "is blocked in the data loader" } as const;
  const job = { kind: "slurm", id, name, user } as const;
  return { job, nodeId: "gpu-03", since, detectedAt: since + 60, step: null, isConfirmed: true, stalled };
}
