// core: pure

import type { Alert, Notification } from "@ringrift/protocol";
import type { GroupMember } from "@ringrift/protocol/internal";
import { isSharedFault } from "@ringrift/protocol/internal";
import { isHang, isOfNodes, type SharesCause } from "./hang-groups.ts";

/** How long a critical alert waits for a parent that may be about to fire. */
const parentWaitSeconds = 60;
/** Component, node, group of nodes. */
const maxDepth = 3;

interface InhibitionFacts {
  readonly alerts: readonly Alert[];
  readonly receivers: readonly string[];
  readonly isMuted: (alert: Alert) => boolean;
  readonly sharesCause: SharesCause;
}

/** Decides, during one step, which alerts are covered by the notification of their cause. */
export class Inhibition {
  readonly #facts: InhibitionFacts;
  readonly #alerts: ReadonlyMap<string, Alert>;
  readonly #members: ReadonlyMap<string, GroupMember>;
  readonly #incidents: ReadonlyMap<string | null, GroupMember>;
  readonly #covered: ReadonlySet<string>;

  constructor(notifications: readonly Notification[], facts: InhibitionFacts) {
    this.#facts = facts;
    this.#alerts = new Map(facts.alerts.map((alert) => [alert.id, alert]));
    const members = notifications.flatMap(({ members = [] }) => members);
    this.#members = new Map(members.filter(isFiringCritical).map((member) => [member.id, member]));
    this.#incidents = new Map(members.filter(isSharedFault).map((member) => [member.id, member]));
    this.#covered = new Set(members.flatMap(({ id, inhibitedFor }) => (inhibitedFor ? id : [])));
  }

  /** Any parent inhibits a warning. A critical alert needs a critical parent that every receiver has or will get. */
  isInhibited(alert: Alert): boolean {
    if (alert.severity !== "critical") return alert.explainedBy !== null;
    const { receivers, isMuted } = this.#facts;
    return this.#ancestors(alert).some((parent) => {
      if (isUndecided(parent) || (isFiringCritical(parent) && !isMuted(parent))) return true;
      const notified = this.#receiversOf(parent);
      return this.#members.has(parent.id) && receivers.every((name) => notified.includes(name));
    });
  }

  /** The receivers that got a critical cause of this alert: a parent, or the node fault in its group that blocks a job. */
  inhibitedFor(alert: Alert, group: readonly Alert[]): readonly string[] | undefined {
    // A shared incident of warnings covers them too.
    const incident = alert.severity === "warning" ? this.#incidents.get(alert.explainedBy) : undefined;
    if (incident !== undefined) return incident.sent.map(([receiver]) => receiver);
    // A job that has exited or resumed no longer shares any cause, while its alert waits for its resolution.
    const wasCovered = alert.goneSeconds !== null && this.#covered.has(alert.id);
    const blocks = (other: Alert): boolean =>
      isOfNodes(other) && isFiringCritical(other) && (wasCovered || this.#facts.sharesCause(alert, other));
    const causes = isHang(alert) ? [group.find(blocks) ?? []].flat() : this.#ancestors(alert);
    const notified = causes.flatMap((cause) => this.#receiversOf(cause));
    return notified.length === 0 ? undefined : [...new Set(notified)];
  }

  #receiversOf({ id }: Alert): readonly string[] {
    return this.#members.get(id)?.sent.map(([receiver]) => receiver) ?? [];
  }

  #ancestors({ explainedBy }: Alert, depth = maxDepth): readonly Alert[] {
    const parent = this.#alerts.get(explainedBy ?? "");
    if (parent === undefined || parent.goneSeconds !== null || depth === 0) return [];
    return [parent, ...this.#ancestors(parent, depth - 1)];
  }
}

function isFiringCritical({ state, severity }: Alert | GroupMember): boolean {
  return state === "firing" && severity === "critical";
}

/** `many_nodes_silent` turns into a group outage unless the nodes return. */
function isUndecided({ kind, state, severity, presentSeconds }: Alert): boolean {
  const mayFire = kind === "many_nodes_silent" || (state === "pending" && severity === "critical");
  return mayFire && presentSeconds < parentWaitSeconds;
}
