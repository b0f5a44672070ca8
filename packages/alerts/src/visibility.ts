// core: pure
import {
  type CatalogedFault,
  type FaultKind,
  faultCatalog,
  HealthThresholds,
  type NodeHealth,
} from "@ringrift/protocol";
import type { RuleFaults } from "@ringrift/rules/internal";

/** What alerts need to know of a node. */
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

/** What can be known of the faults of one node, or of the cluster, at one moment. */
export interface Visibility {
  /**
   * False where a fault of this kind may exist unlisted: the node does not answer, or its checks
   * have not run.
   */
  readonly wouldList: (kind: string) => boolean;
  /** Why the node counts no longer; null for one that counts. */
  readonly removed: string | null;
}

/**
 * True for a fault that stands for all others of its node: while it lasts, the state of the node's
 * parts is unknown.
 */
export function isOfWholeNode(kind: string): boolean {
  const known: CatalogedFault | undefined = faultCatalog[kind as FaultKind];
  return known?.explains === "node";
}

function isOfAbsentAgent(kind: string): boolean {
  return kind === "agent_stopped" || kind === "agent_refused";
}

/** True for a fault that says that a node is absent. No check reports it. */
export function isAbsence(kind: string): boolean {
  return isOfWholeNode(kind) || isOfAbsentAgent(kind);
}

/** Faults of the cluster that a server can only see once it knows which nodes there are. */
const needNodes: ReadonlySet<string> = new Set([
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
  return { wouldList: (kind) => isSettled || !needNodes.has(kind), removed: null };
}

/** @param rules Say which of their own faults they cannot know yet. */
export function visibilityOfNode(
  node: AlertNode,
  rules?: Pick<RuleFaults, "isKnown">,
  awaitsFullReport = false,
): Visibility {
  if (node.state === "retired") return visibilityOfRemoved("The node was retired.");
  // A server that has just started calls nodes suspect from which it has had no heartbeat yet.
  const isHeard = node.link === "alive" || (node.link === "suspect" && node.reportAgeSeconds !== null);
  const partsKnown = isHeard && !awaitsFullReport && arePartsKnown(node);
  // Its host answers, so the node itself is not down.
  const isAgentAway = node.faults.some(({ kind }) => isOfAbsentAgent(kind));
  // It differs, which is a fault of the cluster.
  const isServerApart = node.role === "server" && node.state === "unknown" && node.link !== "suspect";
  return {
    wouldList: (kind) => {
      if (!isAbsence(kind)) return partsKnown && (rules?.isKnown(kind) ?? true);
      const isJudged = node.state === "offline" || isAgentAway || isServerApart;
      return isHeard || (isJudged && kind !== "node_sends_no_reports");
    },
    removed: null,
  };
}

/**
 * For a node that left the list: it was forgotten, or a server that has just started does not see
 * it yet.
 */
export function visibilityOfMissing(isSettled: boolean, isRemovedServer = false): Visibility {
  if (isRemovedServer) return visibilityOfRemoved("The server was removed from the cluster.");
  return isSettled
    ? visibilityOfRemoved("The node is no longer part of the cluster.")
    : { wouldList: () => false, removed: null };
}

export function visibilityOfRemoved(removed: string): Visibility {
  return { wouldList: () => true, removed };
}

function arePartsKnown({ state, pendingChecks, reportAgeSeconds }: AlertNode): boolean {
  if (state === "unknown" || state === "offline" || state === "provider_down") return false;
  // A server counts as healthy when it answers, even if it has sent no report of its parts.
  const isFresh = reportAgeSeconds !== null && reportAgeSeconds <= HealthThresholds.REPORT_STALE_SECONDS;
  return isFresh && pendingChecks.length === 0;
}
