import type { JobOwner, PastJob } from "@ringrift/protocol";
import type { UsageClass, Verdict } from "@ringrift/protocol/internal";

const nodeCount = 1000;
export const gpusPerNode = 8;
export const monthSeconds = 30 * 86_400;
const hour = 3600;
const badNodes = 20;

/** What a node does, and the class that this really is. */
const classes = {
  free: "free",
  held: "idle",
  notebook: "idle",
  training: "inUse",
  hung: "hung",
  down: "unavailable",
  drained: "unavailable",
  silent: "unknown",
  departed: null,
} as const;

export interface Phase {
  readonly kind: keyof typeof classes;
  readonly from: number;
  readonly job?: JobOwner | undefined;
}

interface PlantedNode {
  readonly id: string;
  readonly phases: Phase[];
  /** Mean job time between failures that begin on it. */
  readonly failureSeconds: number;
  /** The fraction of jobs that their own code crashes. */
  readonly bugRate: number;
  readonly departsAt: number;
  freeAt: number;
}

export interface PlantedMonth {
  readonly start: number;
  readonly nodes: readonly Pick<PlantedNode, "id" | "phases">[];
  readonly ended: readonly PastJob[];
  readonly badNodes: ReadonlySet<string>;
  /** GPU-hours, from the exact length of each phase. */
  readonly truth: Readonly<Record<UsageClass, number>>;
}

/**
 * Healthy nodes fail once in 1,000 to 4,000 job hours, and 20 bad ones once in 50 to 100. On 20 other nodes, half of
 * the jobs crash in their own code. 50 nodes depart after 20 days.
 */
export function plantMonth(start: number, random: () => number): PlantedMonth {
  const end = start + monthSeconds;
  const nodes = Array.from(
    { length: nodeCount },
    (_, index): PlantedNode => ({
      id: `gpu-${index}`,
      phases: [{ kind: "free", from: start }],
      failureSeconds: (index < badNodes ? 50 + 50 * random() : 1000 + 3000 * random()) * hour,
      bugRate: index >= badNodes && index < 2 * badNodes ? 0.5 : 0.08,
      departsAt: index >= nodeCount - 50 ? start + 20 * 86_400 : end,
      freeAt: start,
    }),
  );
  const ended: PastJob[] = [];
  let queue = [...nodes];
  for (let id = 1; queue.length > 0; id += 1) {
    const size = random() < 0.85 ? 1 : 2 ** Math.ceil(5 * random());
    const job: JobOwner = {
      kind: "slurm",
      id: String(id),
      name: `experiment-${id % 977}`,
      user: `user${Math.floor(300 * random() ** 2)}`,
    };
    const own = queue.slice(0, size);
    ended.push(...runJob(job, own, random));
    for (const node of own)
      node.phases.push({ kind: node.freeAt >= node.departsAt ? "departed" : "free", from: node.freeAt });
    queue = queue.filter(({ freeAt, departsAt }) => freeAt < departsAt).sort((a, b) => a.freeAt - b.freeAt);
  }
  const truth = { unknown: 0, unavailable: 0, free: 0, hung: 0, idle: 0, inUse: 0 };
  for (const { phases } of nodes)
    for (const [index, { kind, from }] of phases.entries()) {
      const name = classes[kind];
      const seconds = Math.min(end, phases[index + 1]?.from ?? end) - Math.min(end, from);
      if (name !== null) truth[name] += (gpusPerNode * seconds) / hour;
    }
  return {
    start,
    nodes,
    truth,
    ended: ended.filter(({ endedAt }) => endedAt < end),
    badNodes: new Set(nodes.slice(0, badNodes).map(({ id }) => id)),
  };
}

function runJob(job: JobOwner, nodes: readonly PlantedNode[], random: () => number): PastJob[] {
  const exponential = (mean: number): number => -mean * Math.log(1 - random());
  const add = (kind: Phase["kind"], seconds: number, on: readonly PlantedNode[] = nodes): void => {
    for (const node of on) {
      node.phases.push({ kind, from: node.freeAt, job: on === nodes ? job : undefined });
      node.freeAt += seconds;
    }
  };
  const startedAt = Math.max(...nodes.map(({ freeAt }) => freeAt)) + exponential(0.3 * hour);
  for (const node of nodes) node.freeAt = startedAt;
  if (random() < 0.06) {
    add(random() < 0.5 ? "held" : "notebook", exponential(3 * hour));
    return [];
  }
  add("held", exponential(120));
  const planned = exponential(2 * hour);
  const { node, after } = nodes
    .map((node) => ({ node, after: exponential(node.failureSeconds) }))
    .reduce((a, b) => (a.after < b.after ? a : b));
  add("training", Math.min(planned, after));
  let verdict: Verdict | null = random() < node.bugRate ? "job" : null;
  if (after < planned) verdict = random() < 0.5 ? "node" : "unknown";
  else if (random() < 0.04) {
    add("hung", 300 + exponential(2 * hour));
    verdict = "scheduler";
  }
  const endedAt = node.freeAt;
  if (verdict === "node") add("down", exponential(4 * hour), [node]);
  else if (random() < 0.04) add(random() < 0.6 ? "drained" : "silent", exponential(8 * hour), [node]);
  const gpus = nodes.length * gpusPerNode;
  const diagnosis = verdict && { verdict, node: node.id, summary: "", rank: 0, evidence: [], advice: [] };
  const lostGpuHours =
    verdict !== null && random() < 0.5 ? (gpus * (endedAt - startedAt) * random()) / hour : null;
  const unreported = { why: "", step: null, loss: null, checkpoint: null };
  return [
    {
      ...job,
      ...unreported,
      startedAt,
      endedAt,
      gpus,
      lostGpuHours,
      nodes: nodes.map(({ id }) => id),
      failed: verdict !== null,
      ...(diagnosis && { diagnosis }),
    },
  ];
}
