// core: pure

import { handledAlerts } from "@ringrift/alerts/internal";
import { inertText } from "@ringrift/notify/internal";
import { briefAdvice, type ClusterState, planAdvice } from "@ringrift/presentation/internal";
import type { Alert, Fault, Notification } from "@ringrift/protocol";
import { adviceState } from "../state/advice-state.ts";
import type { ClusterStore } from "../state/cluster-store.ts";
import { memoize } from "../state/memoize.ts";
import { adviseOn, type NotificationAdvice } from "./notification-advice.ts";
import {
  automationLines,
  closingLines,
  conditionLines,
  historyLines,
  returnLines,
} from "./notification-context.ts";

/** What the notification sender reads from the cluster state. */
export interface NotificationSource {
  /** The alert groups and their delivery state. Only the leader changes them. */
  notifications(): readonly Notification[];
  /** The alerts that belong to a notification, including recently resolved ones. */
  notifiedAlerts(): readonly Alert[];
  /** Whether every firing alert of a notification is acknowledged or silenced. */
  isHandled(notification: Notification): boolean;
  adviseOn(notification: Notification): NotificationAdvice;
  /** @internal The returned faults and scheduler state of the nodes, for a closing notification. */
  closingLines(notification: Notification): readonly string[];
  /** @internal */
  offlineNodes(notification: Notification): readonly string[];
  /** @internal Returns a function that gives the recommended actions for an alert, as of this call. */
  currentActions(): (alert: Fault & Pick<Alert, "id" | "node">) => string;
}

export function createNotificationSource(store: ClusterStore): NotificationSource {
  const { leaderState, operators, orchestrator } = store;
  // Cached per evaluation, because it is read for every notification and receiver.
  const handledOf = memoize((alerts: readonly Alert[], _decisions: unknown) =>
    handledAlerts(store.alertRows(alerts)),
  );
  return {
    notifications: () => leaderState.notifications,
    notifiedAlerts: () => leaderState.alerts.filter((alert) => alert.notification !== null),
    isHandled: ({ id }) => {
      const { alerts } = leaderState;
      const handled = handledOf(alerts, operators.decisions);
      return alerts.every(
        (alert) => alert.notification !== id || alert.state !== "firing" || handled.has(alert.id),
      );
    },
    adviseOn: (notification) =>
      adviseOn(notification, leaderState.alerts, orchestrator.getNodes(), store.gate(), {
        ...adviceState(store, []),
        undrained: leaderState.recovery.undrained,
      }),
    closingLines: (notification) => [
      ...returnLines(notification, leaderState.alerts),
      ...closingLines(
        notification,
        leaderState.recovery,
        (node) => orchestrator.getNodeHealth(node)?.role === "agent",
      ),
    ],
    offlineNodes: ({ members = [] }) =>
      [...new Set(members.flatMap(({ node }) => node ?? []))].filter(
        (node) => orchestrator.getNodeHealth(node)?.state === "offline",
      ),
    currentActions: () => {
      const state = adviceState(store, leaderState.alerts);
      const members = Map.groupBy(leaderState.alerts, ({ explainedBy }) => explainedBy);
      const byId = new Map(leaderState.alerts.map((alert) => [alert.id, alert]));
      const byNode = Map.groupBy(leaderState.alerts, ({ node }) => node);
      const cluster: ClusterState = { ...state, node: (id) => ({ faults: state.node?.(id)?.faults ?? [] }) };
      return (alert) => {
        const nodes = (members.get(alert.id) ?? []).flatMap(({ node }) => node ?? []);
        const steps = planAdvice(alert, alert.node === null ? [...new Set(nodes)] : [alert.node], cluster);
        const own = byId.get(alert.id);
        const lines = own
          ? [...historyLines([own], byNode), ...automationLines([own]), ...conditionLines([own])]
          : [];
        return [...lines.map(inertText), briefAdvice(steps)].join(" ").trim();
      };
    },
  };
}
