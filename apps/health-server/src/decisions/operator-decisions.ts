import { FormerAlerts } from "@ringrift/alerts/internal";
import type { ClusterReader } from "@ringrift/cluster-state/internal";
import { cleanupProposal, type Proposal } from "@ringrift/decisions/internal";
import type { EndpointsApp } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import type { AlertMessages } from "@ringrift/notify";
import type { Overview } from "@ringrift/overview";
import type { AlertRules } from "@ringrift/rules/internal";
import { addAlertRoutes } from "../alerts/alert-routes.ts";
import { readResolvedAlerts } from "../alerts/resolved-alerts.ts";
import { addSilenceRoutes } from "../alerts/silence-routes.ts";
import { addReceiverRoutes } from "../notifications/receiver-routes.ts";
import { fileReceivers } from "../notifications/server-notifications.ts";
import { type TaskRunner, tickMs } from "../tasks/task-runner.ts";
import { propose } from "./proposals.ts";

/** For this long after startup, a server transfers acknowledgements to alerts whose IDs have changed. */
const transferWindowSeconds = 600;

export interface DecisionParts {
  readonly mesh: Mesh;
  readonly overview: ClusterReader & Pick<Overview, "onMeshEvent">;
  readonly notifier: AlertMessages;
  readonly rules: { readonly current: Pick<AlertRules, "receivers"> };
}

/** Adds the alert, silence and receiver routes, and the task that transfers acknowledgements. */
export function addOperatorDecisions(app: EndpointsApp, tasks: TaskRunner, parts: DecisionParts): void {
  const { overview, notifier, rules } = parts;
  const { alerts, operatorDecisions: decisions, orchestrator, events, wallSeconds } = overview;
  const shared = { alerts, propose: (proposal: Proposal) => propose(parts, proposal), wallSeconds };
  addAlertRoutes(app, {
    ...shared,
    resolvedAlerts: (since, node) => readResolvedAlerts(events, since, { node }),
  });
  addSilenceRoutes(app, { ...shared, decisions, nodes: () => orchestrator.getNodes() });
  const isInFile = (name: string): boolean =>
    fileReceivers(rules.current.receivers, decisions().receivers).some((each) => each.name === name);
  addReceiverRoutes(app, {
    ...shared,
    notifier,
    isInFile,
  });
  const former = new FormerAlerts(alerts() ?? []);
  const until = wallSeconds() + transferWindowSeconds;
  tasks.every("acknowledgement_transfer", tickMs, async (task) => {
    if (wallSeconds() > until || overview.leaderView() === null) return;
    const proposal = former.next(decisions(), alerts() ?? []);
    if (proposal !== null) await shared.propose(proposal).catch(task.reportFailure);
  });
}

export type DecisionCleanupParts = Pick<DecisionParts, "mesh" | "overview">;

/** Removes the decisions about resolved alerts, and those that have expired. @throws RingRiftError */
export async function removeObsoleteDecisions(parts: DecisionCleanupParts): Promise<void> {
  const { isSettled, serializedDecisions, alerts, wallSeconds } = parts.overview;
  const proposal = isSettled() ? cleanupProposal(serializedDecisions(), alerts() ?? [], wallSeconds()) : null;
  if (proposal !== null) await propose(parts, proposal);
}
