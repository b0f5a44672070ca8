// core: pure

import { gpuCounts, isAvailable } from "@ringrift/cluster-monitor";
import { interruptedJobs } from "@ringrift/jobs/internal";
import {
  type AlertRow,
  alertDelaySeconds,
  type Fault,
  type JobRow,
  type LiveNeed,
  type NodeHealth,
  stopsWork,
} from "@ringrift/protocol";
import { isGroupAlert, jobOwnerOf } from "@ringrift/protocol/internal";
import { standsStill } from "./live-home.ts";

const mostJobs = 3;
/** A message is on its way for so long, and none is sent for so long while others may join it. */
const [sendingSeconds, joiningSeconds] = [30, 180];

/** Who can get messages. An Alertmanager does not say whom it told. */
export type Receivers = "none" | "own" | "alertmanager";

/** What a fault costs: the GPUs that take no work, and the jobs that it holds up or puts at risk. */
export function costOf(
  fault: Fault,
  nodes: readonly NodeHealth[],
  jobs: readonly JobRow[],
): NonNullable<LiveNeed["cost"]> {
  const ids = new Set(nodes.map(({ id }) => id));
  const isHolding = stopsWork(fault) || fault.kind === "node_down" || isGroupAlert(fault);
  const affected = jobs.filter((job) =>
    nodes.length === 0
      ? fault.subject === `job:${job.kind}:${job.id}`
      : fault.severity === "critical" &&
        job.nodes.some((on) => ids.has(on.node) && (on.endedAt === null || standsStill(job))),
  );
  const stoppedAt = (job: JobRow): number | null =>
    standsStill(job) && (isHolding || nodes.length === 0) ? (job.progress?.since ?? null) : null;
  // The card lists these separately.
  const interrupted = new Set(nodes.flatMap(interruptedJobs).map(({ job }) => `${job.kind}:${job.id}`));
  const hit = affected.filter((job) => stoppedAt(job) !== null || !interrupted.has(`${job.kind}:${job.id}`));
  return {
    gpus: nodes.reduce(
      (total, node) =>
        total + (isAvailable(node) || fault.severity !== "critical" ? 0 : (gpuCounts(node)?.total ?? 0)),
      0,
    ),
    jobs: hit
      .sort((a, b) => Number(stoppedAt(b) !== null) - Number(stoppedAt(a) !== null))
      .slice(0, mostJobs)
      .map((job) => ({
        ...jobOwnerOf(job),
        command: job.command,
        gpus: job.gpus,
        stoppedAt: stoppedAt(job),
        savedAt: job.progress?.checkpoint?.at ?? null,
      })),
    moreJobs: Math.max(0, hit.length - mostJobs),
  };
}

/** Who got a message about these alerts of one cause, or why nobody did. */
export function messagesOf(
  alerts: readonly AlertRow[],
  receivers: Receivers,
  wallSeconds: number,
): Pick<LiveNeed, "told" | "untold"> {
  const all = alerts.flatMap(({ told = [] }) => told);
  const arrived = new Map(all.flatMap((one) => (one.state === "sending" ? [] : [[one.receiver, one]])));
  if (arrived.size > 0) return { told: [...arrived.values()] };
  if (receivers !== "own") return receivers === "none" ? { untold: "no_receiver" } : {};
  if (all.length > 0)
    return all.some(({ at }) => wallSeconds - at > sendingSeconds) ? { untold: "not_taken" } : {};
  const isOverdue = (alert: AlertRow): boolean =>
    alert.told !== undefined &&
    alert.severity === "warning" &&
    alert.returns === 0 &&
    wallSeconds - alert.since > (alertDelaySeconds(alert) ?? 0) + joiningSeconds;
  return alerts.some(isOverdue) ? { untold: "not_sent" } : {};
}
