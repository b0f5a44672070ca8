// core: pure

import { gpuCounts, isAvailable } from "@ringrift/cluster-monitor/internal";
import type { OverviewOptions } from "@ringrift/cluster-state/internal";
import { interruptedJobs } from "@ringrift/jobs/internal";
import type { AlertRow, Fault, JobRow, NodeHealth } from "@ringrift/protocol";
import {
  alertDelaySeconds,
  isGroupAlert,
  isSchedulerFault,
  jobOwnerOf,
  type LiveNeed,
  stopsWork,
} from "@ringrift/protocol/internal";
import { isStalled } from "./live-home.ts";

const maxJobs = 3;
/** The time allowed for delivering a notification, and for grouping alerts before it is sent. */
const [deliverySeconds, groupingSeconds] = [30, 180];

/** The configured notification receivers. Alertmanager does not report whom it notified. */
export type Receivers = "none" | "own" | "alertmanager";

export function receiversOf({ receivers, hasAlertmanager }: OverviewOptions): Receivers {
  if (hasAlertmanager?.() === true) return "alertmanager";
  return (receivers?.() ?? []).length > 0 ? "own" : "none";
}

/** A fault's impact: the unusable GPUs, and the jobs that it blocks or puts at risk. */
export function impactOf(
  fault: Fault,
  nodes: readonly NodeHealth[],
  jobs: readonly JobRow[],
): NonNullable<LiveNeed["cost"]> {
  const ids = new Set(nodes.map(({ id }) => id));
  const isBlocking = stopsWork(fault) || fault.kind === "node_down" || isGroupAlert(fault);
  // Running jobs continue on a node that only gets no new ones.
  const affected = (isSchedulerFault(fault) ? [] : jobs).filter((job) =>
    nodes.length === 0
      ? fault.subject === `job:${job.kind}:${job.id}`
      : fault.severity === "critical" &&
        job.nodes.some((on) => ids.has(on.node) && (on.endedAt === null || isStalled(job))),
  );
  const stoppedAt = (job: JobRow): number | null =>
    isStalled(job) && (isBlocking || nodes.length === 0) ? (job.progress?.since ?? null) : null;
  // The card lists these separately.
  const interrupted = new Set(nodes.flatMap(interruptedJobs).map(({ job }) => `${job.kind}:${job.id}`));
  const hit = affected.filter((job) => stoppedAt(job) !== null || !interrupted.has(`${job.kind}:${job.id}`));
  const unusable = nodes.filter(
    (node) => fault.severity === "critical" && (isSchedulerFault(fault) || !isAvailable(node)),
  );
  return {
    gpus: unusable.reduce((total, node) => total + (gpuCounts(node)?.total ?? 0), 0),
    jobs: hit
      .sort((a, b) => Number(stoppedAt(b) !== null) - Number(stoppedAt(a) !== null))
      .slice(0, maxJobs)
      .map((job) => ({
        ...jobOwnerOf(job),
        command: job.command,
        gpus: job.gpus,
        stoppedAt: stoppedAt(job),
        savedAt: job.progress?.checkpoint?.at ?? null,
      })),
    moreJobs: Math.max(0, hit.length - maxJobs),
  };
}

/** The receivers that were notified of one cause's alerts, or why none was. */
export function deliveriesOf(
  alerts: readonly AlertRow[],
  receivers: Receivers,
  wallSeconds: number,
): Pick<LiveNeed, "told" | "untold"> {
  const all = alerts.flatMap(({ told = [] }) => told);
  const arrived = new Map(all.flatMap((one) => (one.state === "sending" ? [] : [[one.receiver, one]])));
  if (arrived.size > 0) return { told: [...arrived.values()] };
  if (receivers !== "own") return receivers === "none" ? { untold: "no_receiver" } : {};
  if (all.length > 0)
    return all.some(({ at }) => wallSeconds - at > deliverySeconds) ? { untold: "not_taken" } : {};
  const isOverdue = (alert: AlertRow): boolean =>
    alert.told !== undefined &&
    alert.severity === "warning" &&
    alert.returns === 0 &&
    !alert.automation?.isHandling &&
    wallSeconds - alert.since > (alertDelaySeconds(alert) ?? 0) + groupingSeconds;
  return alerts.some(isOverdue) ? { untold: "not_sent" } : {};
}
