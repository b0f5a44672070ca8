import { FormerAlerts } from "@ringrift/alerts/internal";
import { cleanupProposal, type Proposal } from "@ringrift/decisions/internal";
import type { EndpointsApp } from "@ringrift/endpoints";
import type { AlertMessages } from "@ringrift/notify";
import type { AlertRules } from "@ringrift/rules/internal";
import { addAlertRoutes } from "../alerts/alert-routes.ts";
import { readResolvedAlerts } from "../alerts/resolved-alerts.ts";
import { addSilenceRoutes } from "../alerts/silence-routes.ts";
import { addReceiverRoutes } from "../notifications/receiver-routes.ts";
import { fileReceivers } from "../notifications/server-notifications.ts";
import { type TaskRunner, tickMs } from "../tasks/task-runner.ts";
import { type ProposalParts, propose as replicate } from "./proposals.ts";

/** For this long after startup, a server transfers acknowledgements to alerts whose IDs have changed. */
const transferWindowSeconds = 600;

interface DecisionParts
  extends ProposalParts<
    "alerts" | "operatorDecisions" | "orchestrator" | "events" | "wallSeconds" | "leaderView"
  > {
  readonly notifier: AlertMessages;
  readonly rules: () => Pick<AlertRules, "receivers">;
}

/** Adds the alert, silence and receiver routes, and the task that transfers acknowledgements. */
export function addOperatorDecisions(app: EndpointsApp, tasks: TaskRunner, parts: DecisionParts): void {
  const { cluster, notifier, rules } = parts;
  const { alerts, operatorDecisions: decisions, orchestrator, events, wallSeconds } = cluster;
  const propose = (proposal: Proposal) => replicate(parts, proposal);
  const resolvedAlerts = (since: number, node?: string) => readResolvedAlerts(events, since, { node });
  addAlertRoutes(app, { alerts, resolvedAlerts, propose, wallSeconds });
  addSilenceRoutes(app, { alerts, decisions, nodes: () => orchestrator.getNodes(), propose, wallSeconds });
  const isInFile = (name: string): boolean =>
    fileReceivers(rules().receivers, decisions().receivers).some((each) => each.name === name);
  addReceiverRoutes(app, { notifier, isInFile, propose, wallSeconds });
  const former = new FormerAlerts(alerts() ?? []);
  const until = wallSeconds() + transferWindowSeconds;
  tasks.every("acknowledgement_transfer", tickMs, async (task) => {
    if (wallSeconds() > until || cluster.leaderView() === null) return;
    const proposal = former.next(decisions(), alerts() ?? []);
    if (proposal !== null) await propose(proposal).catch(task.reportFailure);
  });
}

/** Removes the decisions about resolved alerts, and those that have expired. @throws RingRiftError */
export async function removeObsoleteDecisions(
  parts: ProposalParts<"isSettled" | "serializedDecisions" | "alerts" | "wallSeconds">,
): Promise<void> {
  const { isSettled, serializedDecisions, alerts, wallSeconds } = parts.cluster;
  const proposal = isSettled() ? cleanupProposal(serializedDecisions(), alerts() ?? [], wallSeconds()) : null;
  if (proposal !== null) await replicate(parts, proposal);
}
