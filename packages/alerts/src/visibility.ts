// core: pure
import {
  type CatalogedFault,
  type FaultKind,
  faultCatalog,
  HealthThresholds,
  type NodeHealth,
} from "@ringrift/protocol";
import type { RuleFaults } from "@ringrift/rules/internal";

/** The node fields that alert evaluation reads. */
export type AlertNode = Pick<
  NodeHealth,
  | "id"
  | "role"
  | "state"
  | "link"
  | "faults"
  | "pendingChecks"
  | "reportAgeSeconds"
  | "labels"
  | "provider"
  | "version"
  | "gpus"
  | "expectedGpus"
> &
  Partial<Pick<NodeHealth, "bootId" | "checks" | "maintenance" | "lastSeenSeconds" | "jobs">>;

/** Which faults of a node, or of the cluster, are currently observable. */
export interface Visibility {
  /** False if a fault of this kind may exist unlisted: the node is unreachable, or its checks have not run. */
  readonly wouldList: (kind: string) => boolean;
  /** Why the node is no longer monitored, or null. */
  readonly removed: string | null;
}

export const invisible: Visibility = { wouldList: () => false, removed: null };

/** True for a fault that inhibits the node's other faults, because the state of its components is unknown. */
export function isOfWholeNode(kind: string): boolean {
  const known: CatalogedFault | undefined = faultCatalog[kind as FaultKind];
  return known?.explains === "node";
}

function isOfAbsentAgent(kind: string): boolean {
  return kind === "agent_stopped" || kind === "agent_refused";
}

/** True for a fault that marks a node as absent. No check reports it. */
export function isAbsence(kind: string): boolean {
  return isOfWholeNode(kind) || isOfAbsentAgent(kind);
}

/** Cluster faults that a server can detect only once its node list is complete. */
const requireNodeList: ReadonlySet<string> = new Set([
  "nodes_never_reported",
  "many_nodes_silent",
  "server_down",
  "server_differs",
  "job_stuck",
  "job_may_be_stuck",
  "job_crash_loop",
  "job_slow",
  "loss_invalid",
]);

export function visibilityOfCluster(isSettled: boolean): Visibility {
  return { wouldList: (kind) => isSettled || !requireNodeList.has(kind), removed: null };
}

/** @param rules Reports which rule faults cannot be evaluated yet. */
export function visibilityOfNode(
  node: AlertNode,
  rules?: Pick<RuleFaults, "isKnown">,
  awaitsFullReport = false,
): Visibility {
  if (node.state === "retired") return visibilityOfRemoved("The node was retired.");
  // A newly started server marks nodes as suspect until their first heartbeat.
  const isResponding = node.link === "alive" || (node.link === "suspect" && node.reportAgeSeconds !== null);
  const hasComponentState = isResponding && !awaitsFullReport && hasCurrentReport(node);
  // Its host responds, so the node itself is not down.
  const isAgentAbsent = node.faults.some(({ kind }) => isOfAbsentAgent(kind));
  // A server that differs from the others is reported as a cluster fault.
  const isServerMismatched = node.role === "server" && node.state === "unknown" && node.link !== "suspect";
  return {
    wouldList: (kind) => {
      if (!isAbsence(kind)) return hasComponentState && (rules?.isKnown(kind) ?? true);
      const isDetermined = node.state === "offline" || isAgentAbsent || isServerMismatched;
      return isResponding || (isDetermined && kind !== "node_sends_no_reports");
    },
    removed: null,
  };
}

/** For an unlisted node: it was forgotten, or has not connected to a newly started server yet. */
export function visibilityOfMissing(isSettled: boolean, isRemovedServer = false): Visibility {
  if (isRemovedServer) return visibilityOfRemoved("The server was removed from the cluster.");
  return isSettled ? visibilityOfRemoved("The node is no longer part of the cluster.") : invisible;
}

export function visibilityOfRemoved(removed: string): Visibility {
  return { wouldList: () => true, removed };
}

function hasCurrentReport({ state, pendingChecks, reportAgeSeconds }: AlertNode): boolean {
  if (state === "unknown" || state === "offline" || state === "provider_down") return false;
  // A server counts as healthy once it responds, even before it has reported its components.
  const isFresh = reportAgeSeconds !== null && reportAgeSeconds <= HealthThresholds.REPORT_STALE_SECONDS;
  return isFresh && pendingChecks.length === 0;
}
