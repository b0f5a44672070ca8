// core: pure

import type { RunningJob } from "@ringrift/jobs";
import { isUnallocated } from "@ringrift/jobs/internal";
import type { MeshStatus } from "@ringrift/mesh";
import { type MetricFamily, type MetricSample, stateSet } from "@ringrift/metrics";
import { counter, gauge, perLabelValue, sample } from "@ringrift/metrics/internal";
import { inventoryValues } from "@ringrift/presentation/internal";
import type { HealthCheckResult, NodeHealth, StatusDocument } from "@ringrift/protocol";
import {
  daemonStates,
  healthLevels,
  linkStates,
  type NodeInventory,
  nodeStates,
  type StatusDaemon,
} from "@ringrift/protocol/internal";
import { meshFamilies } from "../status/mesh-view.ts";

/** Converts a status document to metric families. Unknown values have no sample. */
export function* statusFamilies(
  status: StatusDocument,
  mesh: MeshStatus,
  credentials: HealthCheckResult | null,
  nodes: readonly NodeHealth[],
  dropped: Readonly<Record<string, number>>,
  jobs: Iterable<RunningJob>,
  nowSeconds: number,
  inventoryOf: (node: NodeHealth) => NodeInventory,
): Generator<MetricFamily, void> {
  const { cluster } = status;
  const inUse = nodes.filter((node) => node.retired === null);
  const [generation = 0, term = 0] = cluster.epoch.split(".").map(Number);
  yield gauge("ringrift_health_score", "Cluster health score, 0 to 100.", status.score);
  yield gauge(
    "ringrift_health_component_score",
    "Health score by component, 0 to 100.",
    Object.entries(status.components).flatMap(([component, { score }]) => sample(score, { component })),
  );
  yield gauge(
    "ringrift_health_level",
    "Cluster health level, 1 for the current level.",
    stateSet(healthLevels, status.level, {}, "level"),
  );
  yield gauge(
    "ringrift_node_state",
    "Node health state, 1 for the current state.",
    status.nodes.flatMap((node) => stateSet(nodeStates, node.state, { node: node.id })),
  );
  yield gauge(
    "ringrift_node_up",
    "1 if the node is alive or suspect, 0 if it is down or has left. Absent for retired nodes.",
    inUse.map((node) => ({
      labels: { node: node.id, role: node.role },
      value: node.link === "alive" || node.link === "suspect" ? 1 : 0,
    })),
  );
  const samples = inUse.flatMap((node) => {
    const labels: Record<string, string> = { node: node.id };
    for (const [name, entries] of Object.entries(inventoryOf(node)))
      labels[name] = inventoryValues(entries).sort().join().slice(0, 200);
    return node.role === "agent" ? { labels, value: 1 } : [];
  });
  yield {
    name: "ringrift_node_inventory_info",
    type: "info",
    help: "The node's GPU model and versions.",
    samples,
  };
  yield gauge(
    "ringrift_leader",
    "1 for the current leader. Absent if there is no leader.",
    cluster.leaderId === null ? [] : [{ labels: { node: cluster.leaderId }, value: 1 }],
  );
  yield gauge(
    "ringrift_quorum_held",
    "1 if a majority of the configured servers follow the same leader. With etcd, 1 if etcd is usable.",
    cluster.quorum.held ? 1 : 0,
  );
  yield gauge("ringrift_epoch", "Current leader term as seen by this node.", term);
  yield gauge("ringrift_epoch_generation", "Generation of the election backend.", generation);
  yield gauge(
    "ringrift_peers",
    "Number of nodes by connection state.",
    linkStates.map((link) => ({ labels: { link }, value: cluster.counts[link] })),
  );
  yield gauge(
    "ringrift_daemon_state",
    "Daemon state, 1 for the current state.",
    knownDaemons(status).flatMap((daemon) =>
      stateSet(daemonStates, daemon.state, { node: daemon.node, daemon: daemon.name }),
    ),
  );
  yield gauge(
    "ringrift_daemon_ready",
    "1 while the daemon is ready.",
    eachDaemon(status, ({ ready }) => (ready ? 1 : 0)),
  );
  yield gauge(
    "ringrift_daemon_critical",
    "1 if the daemon is critical to its host's liveness.",
    eachDaemon(status, ({ critical }) => (critical ? 1 : 0)),
  );
  yield gauge(
    "ringrift_daemon_uptime_seconds",
    "Daemon uptime in seconds.",
    eachDaemon(status, ({ uptimeSeconds }) => uptimeSeconds),
  );
  yield gauge(
    "ringrift_daemon_error_ratio",
    "Fraction of the daemon's health checks that failed in the last 300 s, 0 to 1.",
    eachDaemon(status, ({ errorRate }) => errorRate),
  );
  yield gauge(
    "ringrift_daemon_cpu_cores",
    "CPU usage of the daemon and its descendants, in cores.",
    eachDaemon(status, ({ cpuCores }) => cpuCores),
  );
  yield gauge(
    "ringrift_daemon_memory_bytes",
    "Resident memory of the daemon and its descendants, in bytes.",
    eachDaemon(status, ({ memoryBytes }) => memoryBytes),
  );
  yield counter(
    "ringrift_daemon_restarts_total",
    "Total daemon restarts.",
    eachDaemon(status, ({ restarts }) => restarts),
  );
  yield gauge(
    "ringrift_alerts",
    "Firing alerts by severity, excluding inhibited, acknowledged and silenced alerts.",
    status.node.role === "agent" ? [] : openAlerts(status),
  );
  yield gauge(
    "ringrift_pipeline_paused",
    "1 while the pipeline should pause.",
    status.pipeline.state === "paused" ? 1 : 0,
  );
  // A job with an unknown owner has no unique name.
  yield* jobFamilies(
    Iterator.from(jobs)
      .filter(({ owner }) => owner.kind !== "unknown")
      .take(maxJobs)
      .toArray(),
    nowSeconds,
  );
  yield gauge(
    "ringrift_node_report_age_seconds",
    "Seconds since the node's last report. Absent for retired nodes.",
    inUse.flatMap((node) => sample(node.reportAgeSeconds, { node: node.id })),
  );
  yield* meshFamilies(mesh, credentials);
  yield counter(
    "ringrift_dropped_total",
    "Items dropped because a limit was reached, by kind.",
    perLabelValue("what", dropped),
  );
}

const maxJobs = 500;

function* jobFamilies(jobs: readonly RunningJob[], now: number): Generator<MetricFamily, void> {
  const each = (value: (job: RunningJob["judged"]) => number | null): MetricSample[] =>
    jobs.flatMap(({ owner: { kind, id }, judged }) => sample(value(judged), { kind, id }));
  yield gauge(
    "ringrift_job_step",
    "Latest step of the job's slowest rank, or the last one in its log.",
    each(({ step }) => step),
  );
  yield gauge(
    "ringrift_job_steps_per_second",
    "Job throughput in steps per second.",
    each(({ stepsPerMinute }) => (stepsPerMinute === null ? null : stepsPerMinute / 60)),
  );
  yield gauge(
    "ringrift_job_usual_steps_per_second",
    "The job's usual throughput. Absent until it is known.",
    each(({ speed }) => (speed === undefined ? null : speed.usualStepsPerMinute / 60)),
  );
  yield gauge(
    "ringrift_job_slow",
    "1 if the job has a lasting slowdown with an identified cause. Absent if its speed is unknown.",
    each(({ speed }) => (speed === undefined ? null : Number(speed.cause !== null))),
  );
  const ageOf = (at: number | null | undefined): number | null =>
    at == null ? null : Math.max(0, Math.round(now - at));
  yield gauge(
    "ringrift_job_log_step_age_seconds",
    "Age of the job's step. Present only if it comes from the log.",
    each(({ log, stepAt }) => ageOf(log && stepAt)),
  );
  yield gauge(
    "ringrift_job_log_loss_age_seconds",
    "Age of the job's loss. Present only if it comes from the log.",
    each(({ log }) => ageOf(log?.lossAt)),
  );
  yield gauge(
    "ringrift_job_loss",
    "Latest loss reported by the job. Absent while a logged NaN may be a single overflow.",
    each(({ loss }) => (loss === null ? null : Number(loss))),
  );
  yield gauge(
    "ringrift_job_stuck",
    "1 if the job is stuck, 0 if it is progressing. Absent if unknown.",
    each(({ motion }) =>
      motion === "stuck" ? 1 : motion === "unknown" || motion === "may_be_stuck" ? null : 0,
    ),
  );
  yield gauge(
    "ringrift_job_unallocated",
    "1 for a run that has neither a scheduler job nor a GPU. Absent otherwise.",
    jobs.filter(isUnallocated).map(({ owner: { kind, id } }) => ({ value: 1, labels: { kind, id } })),
  );
}

function openAlerts({ alerts }: StatusDocument): MetricSample[] {
  const open = alerts.filter(
    ({ state, explainedBy, acknowledged, silenced }) =>
      state === "firing" && explainedBy === null && acknowledged === null && silenced === null,
  );
  return (["critical", "warning"] as const).map((severity) => ({
    labels: { severity },
    value: open.filter((alert) => alert.severity === severity).length,
  }));
}

function knownDaemons({ daemons }: StatusDocument): readonly StatusDaemon[] {
  return daemons.filter(({ stale }) => stale !== true);
}

/** One sample per daemon whose value is known. */
function eachDaemon(status: StatusDocument, value: (daemon: StatusDaemon) => number | null): MetricSample[] {
  return knownDaemons(status).flatMap((daemon) =>
    sample(value(daemon), { node: daemon.node, daemon: daemon.name }),
  );
}
