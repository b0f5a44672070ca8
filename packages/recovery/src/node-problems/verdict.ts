// core: pure

import { type CheckReport, HealthThresholds, type NodeHealth, type OpenFault } from "@ringrift/protocol";
import { asksForDrain, isDrill, stopsWork } from "@ringrift/protocol/internal";
import type { Condition } from "@ringrift/scheduler/internal";
import { isProven, type RecoveryNode } from "../core/node-signs.ts";
import type { RecoveryLimits } from "../core/recovery-limits.ts";

export interface MonitoredNode
  extends Omit<RecoveryNode, "lastSeenSeconds">,
    Pick<NodeHealth, "lastSeenSeconds" | "reportAgeSeconds"> {
  readonly checks: readonly Pick<CheckReport, "check" | "state">[];
}

/** A node condition without its timestamps. Its status is `True`, `False` or `Unknown`. */
export type Verdict = Pick<Condition, "status" | "reason" | "message">;

export interface VerdictPolicy {
  /** False while agents may still be connecting to this server. */
  readonly isSettled: boolean;
  readonly limits: RecoveryLimits;
  /** True for a fault kind that the rules file enables for automatic draining. */
  readonly mayDrain: (kind: string) => boolean;
}

/** Keeps an agent restart from resetting the transition time, on which other tools base their delays. */
const reconnectSeconds = 60;
const maxMessageLength = 1000;

/** Decides whether a node should be drained. Null leaves the published condition as it is. */
export function verdictOf(node: MonitoredNode, wasTrue: boolean, policy: VerdictPolicy): Verdict | null {
  if (!isReporting(node)) {
    const mayReconnect = node.link !== "alive" && (node.lastSeenSeconds ?? Infinity) < reconnectSeconds;
    return mayReconnect || !policy.isSettled
      ? null
      : unknown("AgentNotReporting", "The agent is not reporting");
  }
  const faults = node.faults.filter((fault) => requiresDrain(fault, policy));
  const confirmed = wasTrue ? faults : faults.filter((fault) => isConfirmed(fault, policy.limits));
  const [worst] = confirmed;
  if (worst !== undefined)
    return { status: "True", reason: reasonOf(worst.kind), message: messageOf(confirmed) };
  if (faults.length > 0) return unknown("FaultUnconfirmed", messageOf(faults));
  // No fault of the BMC requires a drain.
  const unanswered = node.checks
    .filter(({ check, state }) => state === "unknown" && check !== "bmc")
    .map(({ check }) => check);
  const missing = [...node.pendingChecks, ...unanswered].join(", ").slice(0, maxMessageLength);
  if (missing !== "") return unknown("ChecksIncomplete", `Checks without a result: ${missing}`);
  if (node.state === "unknown") return unknown("ChecksIncomplete", "The node's state is unknown");
  return { status: "False", reason: "NoDrainRequired", message: "No active fault requires a drain" };
}

/** `gpu_lost` is `GpuLost`. */
export function reasonOf(kind: string): string {
  return kind.replace(/(?:[^a-z0-9]+|^)(.?)/gi, (_, letter: string) => letter.toUpperCase());
}

function isReporting({ link, state, reportAgeSeconds }: MonitoredNode): boolean {
  const isFresh = (reportAgeSeconds ?? Infinity) <= HealthThresholds.REPORT_STALE_SECONDS;
  return link === "alive" && isFresh && state !== "offline" && state !== "provider_down";
}

/** Severity alone is not enough: an outage of shared storage is critical on every node at once. */
function requiresDrain(fault: OpenFault, { mayDrain }: VerdictPolicy): boolean {
  if (fault.severity !== "critical" || isDrill(fault)) return false;
  return asksForDrain(fault) || stopsWork(fault) || mayDrain(fault.kind);
}

function isConfirmed(fault: OpenFault, limits: RecoveryLimits): boolean {
  const { ageSeconds, alertAfterSeconds = 0, backSeconds } = fault;
  return backSeconds === undefined && ageSeconds >= alertAfterSeconds && isProven(fault, limits);
}

function messageOf(faults: readonly OpenFault[]): string {
  return faults
    .map(({ summary }) => summary)
    .join("; ")
    .slice(0, maxMessageLength);
}

function unknown(reason: string, message: string): Verdict {
  return { status: "Unknown", reason, message };
}
