// core: pure

import type { NodeRecord } from "@ringrift/cluster-monitor";
import type { Retirement } from "@ringrift/decisions/internal";
import {
  createFault,
  type FaultKind,
  type HealthStatus,
  type NodeHealth,
  type NodeState,
  type OpenFault,
  type SignalState,
} from "@ringrift/protocol";
import {
  byUrgency,
  type DrainedGpu,
  joinGpuFaults,
  withNodeName,
  withOneAdvicePerGpu,
} from "@ringrift/protocol/internal";
import { withoutLostGpus, withoutOldValues } from "./current-values.ts";
import { failedTestFaults, withDrainedGpus, withGpuStates } from "./gpu-states.ts";

/** The points that each check subtracts from a score of 100. A suspect connection counts as a degraded check. */
const cost: Readonly<Record<SignalState, number>> = {
  healthy: 0,
  not_applicable: 0,
  unknown: 15,
  degraded: 15,
  unhealthy: 50,
};

/** The last report of an agent that has exited stays valid for this long. */
export const lastReportSeconds = 300;
/** A reboot takes less time than this. */
export const notBackSeconds = 900;
/** Longer than a new agent's first checks, and than the interval between reports. */
const noReportSeconds = 90;
/** An agent sends its full report as soon as it is connected. */
export const noFullReportSeconds = 60;

interface DecidedState {
  readonly state: NodeState;
  /** Why the provider is down or the node retired. */
  readonly why: string;
  readonly retired: Retirement | null;
  readonly hasFreshReport: boolean;
  readonly isInMaintenance: boolean;
  /** The faults for which the node is held for inspection. */
  readonly hiddenFaults: readonly OpenFault[];
  readonly drainedGpus: readonly DrainedGpu[];
  /** Applies the user's overrides. */
  readonly changed: (fault: OpenFault) => OpenFault;
  /** Applies the effects of an automatic repair. */
  readonly withRepair: (faults: readonly OpenFault[]) => readonly OpenFault[];
}

/** Combines a node's record with its state. Without a fresh report, its measurements are omitted. */
export function nodeHealth(record: NodeRecord, decided: DecidedState): NodeHealth {
  const { state, retired, hasFreshReport } = decided;
  const isCurrent = hasFreshReport && state !== "unknown" && state !== "offline";
  const ofLink = record.link === "suspect" ? cost.degraded : 0;
  const states = record.otherStates ?? record.checks.map((check) => check.state);
  const points = states.reduce((sum, each) => sum + cost[each], ofLink);
  const present = retired === null ? decided.withRepair(faultsOf(record, decided)) : [];
  const faults =
    present.length === 0 ? present : withOneAdvicePerGpu(present).map(decided.changed).sort(byUrgency);
  const last = withoutLostGpus(record, record.faults);
  // The last report of an agent that has exited still gives the node's state, but no values.
  const hasValues = hasFreshReport && !isAgentStopped(record);
  const { gpus, jobs, resources, checks } = hasValues ? last : withoutOldValues(last);
  const hasGpus = isCurrent && gpus !== null;
  // A spread would take several times as long as the rest of this function.
  return {
    state,
    faults,
    gpus: hasGpus
      ? withDrainedGpus(
          withGpuStates(gpus, [...record.faults, ...failedTestFaults(record)], decided.hiddenFaults),
          decided.drainedGpus,
        )
      : null,
    jobs,
    endedJobs: record.endedJobs,
    runs: record.runs,
    endedRuns: record.endedRuns,
    resources: isCurrent ? resources : null,
    daemons: record.daemons,
    stages: record.stages,
    circuits: record.circuits,
    gpuErrors: record.gpuErrors,
    pendingChecks: record.pendingChecks,
    // The GPUs of a node that does not report them still count in the totals.
    expectedGpus: hasGpus ? record.expectedGpus : record.lastGpuCount || record.expectedGpus,
    provider: record.provider,
    labels: record.labels,
    endpoint: record.endpoint,
    acceptedOrder: record.acceptedOrder,
    gateAsked: record.gateAsked,
    ephemeral: record.ephemeral,
    bootId: record.bootId,
    maintenance: record.maintenance,
    id: record.id,
    role: record.role,
    link: record.link,
    version: record.version,
    labelSources: record.labelSources,
    lastSeenSeconds: record.lastSeenSeconds,
    reportAgeSeconds: record.reportAgeSeconds,
    checks,
    status: statusOfState(state),
    score: isCurrent && record.checks.length > 0 ? Math.max(0, 100 - points) : null,
    reasons: reasonsOf(record, decided, faults),
    retired,
    unmonitored: hasValues ? record.unmonitored : undefined,
  } satisfies Record<keyof NodeHealth, unknown>;
}

/** True for a running agent that the servers reject. */
export function isAgentRefused({ refusal }: NodeRecord): boolean {
  return refusal?.kind === "agent_refused";
}

/** True if the agent has exited without notice, and its host still responds. */
export function isAgentStopped({ role, hostAnswers }: NodeRecord): boolean {
  return role === "agent" && hostAnswers;
}

/** Most agents that exit come back, as after an upgrade. */
export function isLastReportValid({ lastSeenSeconds }: NodeRecord): boolean {
  return lastSeenSeconds !== null && lastSeenSeconds <= lastReportSeconds;
}

/** A node's state as the status of a health check. */
export function statusOfState(state: NodeState): HealthStatus | "unknown" {
  switch (state) {
    case "healthy":
    case "degraded":
      return state;
    case "unknown":
    case "retired":
      return "unknown";
    default:
      return "unhealthy";
  }
}

/** An unresponsive node has only that fault, which explains those of its components. */
function faultsOf(
  record: NodeRecord,
  { state, why, hasFreshReport, isInMaintenance }: DecidedState,
): readonly OpenFault[] {
  const ageSeconds = Math.round(record.lastSeenSeconds ?? 0);
  const stopped = isAgentStopped(record) ? [nodeFault("agent_stopped", "agent stopped", ageSeconds)] : null;
  const refusals = record.refusal === undefined ? [] : [record.refusal];
  switch (state) {
    case "retired":
      return [];
    case "unknown":
      return stopped ?? [...refusals, ...silentFaults(record)];
    case "provider_down": {
      const summary = `provider ${record.provider ?? ""} is down`;
      return [
        { ...createFault("provider_down", "node", summary, why ? { evidence: why } : {}), ageSeconds: 0 },
      ];
    }
    case "offline":
      return record.refusal === undefined
        ? offlineFaults(record, ageSeconds, isInMaintenance)
        : [{ ...record.refusal, ageSeconds }];
    default:
      return [
        ...(stopped ?? refusals),
        ...(hasFreshReport ? [...record.faults, ...incompleteFaults(record)] : []),
      ];
  }
}

/** The number of GPUs that the node has or should have; null if unknown. */
export function gpusOf({ gpus, expectedGpus }: Pick<NodeRecord, "gpus" | "expectedGpus">): number | null {
  return gpus === null ? expectedGpus : Math.max(gpus.length, expectedGpus ?? 0);
}

function nodeFault(kind: FaultKind, summary: string, ageSeconds: number): OpenFault {
  return { ...createFault(kind, "node", summary), ageSeconds };
}

/** A connected agent that sends no reports has a fault. Its first report may take 1 minute. */
function silentFaults(record: NodeRecord): OpenFault[] {
  const { link, role, reportAgeSeconds, answersSeconds } = record;
  // It could not report before it connected, or before this server started.
  const silentSeconds = Math.min(reportAgeSeconds ?? answersSeconds, answersSeconds);
  if (link !== "alive" || role === "server") return [];
  if (silentSeconds <= noReportSeconds) return incompleteFaults(record);
  return [
    nodeFault("node_sends_no_reports", "connected, but not sending reports", Math.round(silentSeconds)),
  ];
}

/** For an agent that sends only partial reports. */
function incompleteFaults(record: NodeRecord): OpenFault[] {
  const { link, pendingChecks, reportsForSeconds, hasFullReport } = record;
  if (link !== "alive" || hasFullReport || reportsForSeconds <= noFullReportSeconds) return [];
  const missing = pendingChecks.length === 0 ? "" : `: no results for ${named(pendingChecks)}`;
  return [
    nodeFault("full_report_missing", `full report not received${missing}`, Math.round(reportsForSeconds)),
  ];
}

function offlineFaults(
  { id, role, link }: NodeRecord,
  ageSeconds: number,
  isInMaintenance: boolean,
): OpenFault[] {
  if (role === "server") return [nodeFault("server_down", "not responding", ageSeconds)];
  if (link !== "left") return [withNodeName(nodeFault("node_down", "not responding", ageSeconds), id)];
  if (ageSeconds >= notBackSeconds && !isInMaintenance) return [notBackFault(id, ageSeconds)];
  return [nodeFault("node_shut_down", "agent shut down cleanly", ageSeconds)];
}

export function notBackFault(id: string, ageSeconds: number): OpenFault {
  return withNodeName(nodeFault("node_not_back", "agent stopped and not restarted", ageSeconds), id);
}

function reasonsOf(
  record: NodeRecord,
  { state, why, hasFreshReport }: DecidedState,
  faults: readonly OpenFault[],
): string[] {
  const because = why === "" ? "" : `: ${why}`;
  const reasons: string[] = [];
  if (state === "retired") reasons.push(`retired by an operator${because}`);
  if (isAgentRefused(record)) return [...reasons, record.linkReason];
  if (record.link !== "alive" && !isAgentStopped(record))
    reasons.push(`connection ${record.link}: ${record.linkReason}`);
  if (state === "provider_down") reasons.push(`provider ${record.provider ?? ""} is down${because}`);
  if (hasFreshReport && record.pendingChecks.length > 0)
    reasons.push(`The agent has just started. Initial checks in progress: ${named(record.pendingChecks)}.`);
  else if (state === "unknown") reasons.push(lastReport(record.reportAgeSeconds));
  if (state === "degraded" || state === "unhealthy" || state === "evicted")
    reasons.push(...joinGpuFaults(faults, gpusOf(record)).map(({ summary }) => summary));
  return reasons;
}

function lastReport(ageSeconds: number | null): string {
  return ageSeconds === null ? "no report yet" : `last report ${Math.round(ageSeconds)} s ago`;
}

const maxNamed = 5;

function named(checks: readonly string[]): string {
  const more = checks.length - maxNamed;
  return checks.slice(0, maxNamed).join(", ") + (more > 0 ? ` and ${more} more checks` : "");
}
