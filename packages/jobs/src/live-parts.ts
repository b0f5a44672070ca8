// core: pure
import type { JobOwner, NodeHealth, NodeJob, NodeRun } from "@ringrift/protocol";
import { jobOwnerOf } from "@ringrift/protocol/internal";
import { jobKey } from "./job-key.ts";
import { requeuedRuns } from "./requeued-runs.ts";

/** The jobs of an unresponsive node are listed for this long, because operators need to know what ran on it. */
export const silentNodeSeconds = 3600;

export function isKnown(node: NodeHealth): boolean {
  return node.jobs !== null && isRecent(node);
}

/** Whether the jobs in the node's last report are still listed. */
export function isRecent({ link, reportAgeSeconds }: NodeHealth): boolean {
  return link !== "left" && (reportAgeSeconds ?? 0) <= silentNodeSeconds;
}

/** A job that is running on a node, or was when the node stopped responding. */
export interface LivePart {
  readonly owner: JobOwner;
  readonly node: string;
  readonly startedAt: number | null;
  readonly meeting: string | undefined;
}

/** The parts of all jobs that count as running. */
export function liveParts(nodes: readonly NodeHealth[]): readonly LivePart[] {
  return [...jobsByNode(nodes)].flatMap(([node, jobs]) =>
    jobs.map((job) => ({
      owner: job,
      node: node.id,
      startedAt: job.startedAt,
      meeting: node.runs.find(isSame(job))?.meeting,
    })),
  );
}

export function isSame({ kind, id, user }: JobOwner): (other: JobOwner) => boolean {
  return (other) => other.kind === kind && (kind === "unknown" ? other.user === user : other.id === id);
}

/** The running jobs of each agent. A job is over once its ranks have exited on every node that still responds. */
export function jobsByNode(nodes: readonly NodeHealth[]): ReadonlyMap<NodeHealth, readonly NodeJob[]> {
  const agents = nodes.filter((node) => node.role === "agent" && node.retired === null);
  const all = new Map(agents.map((node) => [node, jobsOn(node)]));
  const down = agents.filter((node) => node.link === "down" && all.get(node)?.length);
  if (down.length === 0) return all;
  const responding = agents.filter(({ link }) => link !== "down");
  const lost = new Set(down.flatMap((node) => all.get(node) ?? []).map(({ id }) => id));
  const running = new Set<string>();
  for (const node of responding)
    for (const job of all.get(node) ?? []) if (lost.has(job.id)) running.add(jobKey(job, ""));
  const ended = Map.groupBy(
    responding.flatMap(({ endedRuns = [] }) => endedRuns),
    (run) => jobKey(run, ""),
  );
  const isOver = (job: NodeJob): boolean =>
    job.kind !== "user" &&
    !running.has(jobKey(job, "")) &&
    (ended.get(jobKey(job, "")) ?? []).some(({ ranks }) =>
      ranks.some(({ processAt }) => processAt > (job.startedAt ?? Infinity)),
    );
  const requeued = new Set([...requeuedRuns(agents)].map((run) => jobKey(run, "")));
  for (const node of down)
    all.set(
      node,
      (all.get(node) ?? []).filter((job) => !isOver(job) && !requeued.has(jobKey(job, ""))),
    );
  return all;
}

function jobsOn(node: NodeHealth): readonly NodeJob[] {
  const onGpus = isKnown(node) ? (node.jobs ?? []) : [];
  // Training on the CPU holds no GPU, and its ranks report themselves.
  const others = isRecent(node) ? node.runs.filter((run) => !onGpus.some(isSame(run))).map(asNodeJob) : [];
  return [...onGpus.map((job) => withCurrentStart(job, node.runs)), ...others];
}

/** After a restart, the GPU check still lists the previous processes for a while. */
function withCurrentStart(job: NodeJob, runs: readonly NodeRun[]): NodeJob {
  const run = runs.find(({ kind, id }) => kind === job.kind && id === job.id);
  const isRestarted = run?.ranks.every(({ pid }) => pid > 0 && !job.processes.some((one) => one.pid === pid));
  return isRestarted && (run?.startedAt ?? 0) > (job.startedAt ?? Infinity)
    ? { ...job, startedAt: run?.startedAt ?? null }
    : job;
}

const noProcesses: NodeJob["processes"] = [];

function asNodeJob(run: NodeRun): NodeJob & { readonly command: string } {
  const { startedAt, command } = run;
  return { ...jobOwnerOf(run), startedAt, command, processes: noProcesses, omittedProcesses: 0 };
}
