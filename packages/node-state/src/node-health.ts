// core: pure

import type { NodeRecord } from "@ringrift/cluster-monitor";
import type { Retirement } from "@ringrift/decisions/internal";
import {
  createFault,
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

/**
 * Points that a check in each state costs a node; from 100, at least 0. A suspect connection costs
 * as much as a degraded check.
 */
const cost: Readonly<Record<SignalState, number>> = {
  healthy: 0,
  not_applicable: 0,
  unknown: 15,
  degraded: 15,
  unhealthy: 50,
};

/** For this long the last report of an agent that has ended counts. */
export const lastReportSeconds = 300;
/** A reboot takes less time than this. */
export const notBackSeconds = 900;
/** The first checks of a new agent take less time than this, and a due report comes sooner. */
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
  /** The fault with what a user changed about its kind. */
  readonly changed: (fault: OpenFault) => OpenFault;
  /** The faults as an automatic repair changes them. */
  readonly withRepair: (faults: readonly OpenFault[]) => readonly OpenFault[];
}

/**
 * Joins the facts of a node with its state. Pure.
 *
 * @param hasFreshReport False when its report is old or its connection is closed: the last report
 *   of a silent node is not its present state.
 */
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
  // The last report of an agent that has ended still gives the node's state, but no values.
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

/** True where an agent runs, and the servers refuse it. */
export function isAgentRefused({ refusal }: NodeRecord): boolean {
  return refusal?.kind === "agent_refused";
}

/** True where an agent has ended without a message, and its host still answers. */
export function isAgentStopped({ role, hostAnswers }: NodeRecord): boolean {
  return role === "agent" && hostAnswers;
}

/**
 * Whether the last report of an agent that ended still counts: most agents come back, as after an
 * upgrade.
 */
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

/**
 * The present faults of the node. A node that does not answer has only that one, since the faults
 * of its parts follow from it.
 */
function faultsOf(
  record: NodeRecord,
  { state, why, hasFreshReport, isInMaintenance }: DecidedState,
): readonly OpenFault[] {
  const ageSeconds = Math.round(record.lastSeenSeconds ?? 0);
  const refusals = record.refusal === undefined ? [] : [record.refusal];
  switch (state) {
    case "retired":
      return [];
    case "unknown":
      return isAgentStopped(record) ? [agentStopped(ageSeconds)] : [...refusals, ...silentFaults(record)];
    case "provider_down":
      return [
        {
          ...createFault("provider_down", "node", `provider ${record.provider ?? ""} is down`, evidence(why)),
          ageSeconds: 0,
        },
      ];
    case "offline":
      return record.refusal === undefined
        ? offlineFaults(record, ageSeconds, isInMaintenance)
        : [{ ...record.refusal, ageSeconds }];
    default:
      return [
        ...(isAgentStopped(record) ? [agentStopped(ageSeconds)] : refusals),
        ...(hasFreshReport ? [...record.faults, ...incompleteFaults(record)] : []),
      ];
  }
}

/** How many GPUs the node has or should have; null where that is unknown. */
export function gpusOf({ gpus, expectedGpus }: Pick<NodeRecord, "gpus" | "expectedGpus">): number | null {
  return gpus === null ? expectedGpus : Math.max(gpus.length, expectedGpus ?? 0);
}

function agentStopped(ageSeconds: number): OpenFault {
  return { ...createFault("agent_stopped", "node", "agent stopped"), ageSeconds };
}

/**
 * An agent that answers and does not report has a fault. One that has just connected may take a
 * minute.
 */
function silentFaults(record: NodeRecord): OpenFault[] {
  const { link, role, reportAgeSeconds, answersSeconds } = record;
  // Before it answered, or before this server started, it could not report here.
  const silentSeconds = Math.min(reportAgeSeconds ?? answersSeconds, answersSeconds);
  if (link !== "alive" || role === "server") return [];
  if (silentSeconds <= noReportSeconds) return incompleteFaults(record);
  const fault = createFault("node_sends_no_reports", "node", "connected, but not sending reports");
  return [{ ...fault, ageSeconds: Math.round(silentSeconds) }];
}

/** Of an agent that sends something, but not all. */
function incompleteFaults(record: NodeRecord): OpenFault[] {
  const { link, pendingChecks, reportsForSeconds, hasFullReport } = record;
  if (link !== "alive" || hasFullReport || reportsForSeconds <= noFullReportSeconds) return [];
  const missing = pendingChecks.length === 0 ? "" : `: no results for ${named(pendingChecks)}`;
  const fault = createFault("full_report_missing", "node", `full report not received${missing}`);
  return [{ ...fault, ageSeconds: Math.round(reportsForSeconds) }];
}

function offlineFaults(
  { id, role, link }: NodeRecord,
  ageSeconds: number,
  isInMaintenance: boolean,
): OpenFault[] {
  if (role === "server") return [{ ...createFault("server_down", "node", "not responding"), ageSeconds }];
  if (link !== "left")
    return [
      {
        ...withNodeName(createFault("node_down", "node", "not responding"), id),
        ageSeconds,
      },
    ];
  if (ageSeconds >= notBackSeconds && !isInMaintenance) return [notBackFault(id, ageSeconds)];
  return [{ ...createFault("node_shut_down", "node", "agent shut down cleanly"), ageSeconds }];
}

export function notBackFault(id: string, ageSeconds: number): OpenFault {
  return {
    ...withNodeName(createFault("node_not_back", "node", "agent stopped and not restarted"), id),
    ageSeconds,
  };
}

function evidence(text: string): { readonly evidence?: string } {
  return text === "" ? {} : { evidence: text };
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

const mostNamed = 5;

function named(checks: readonly string[]): string {
  const more = checks.length - mostNamed;
  return checks.slice(0, mostNamed).join(", ") + (more > 0 ? ` and ${more} more checks` : "");
}
