// core: pure

import type { AcknowledgeProposal, OperatorDecisions } from "@ringrift/decisions/internal";
import type { Acknowledgement, Alert } from "@ringrift/protocol";
import { isSameFault } from "@ringrift/protocol/internal";

type KnownAlert = Pick<Alert, "id" | "node" | "kind" | "subject" | "parts" | "state" | "since">;

/**
 * The alerts that a server had before its start. Servers that began without it have given the same
 * faults other ids, so its acknowledgements must move to those.
 */
export class FormerAlerts {
  readonly #alerts: Map<string, KnownAlert>;
  /** Kept here, since the leader soon removes an acknowledgement whose alert it does not know. */
  readonly #lost = new Map<string, Acknowledgement>();

  constructor(alerts: readonly KnownAlert[]) {
    this.#alerts = new Map(alerts.filter(({ state }) => state !== "resolved").map((one) => [one.id, one]));
  }

  /** The next acknowledgement that one of the present alerts lacks; null for none. */
  next({ acknowledged }: OperatorDecisions, alerts: readonly KnownAlert[]): AcknowledgeProposal | null {
    const listed = new Set(alerts.map(({ id }) => id));
    for (const { id, state } of alerts) if (state === "resolved") this.#alerts.delete(id);
    for (const [id, one] of acknowledged)
      if (one.incident === undefined && this.#alerts.has(id) && !listed.has(id)) this.#lost.set(id, one);
    for (const [id, { by, reason, at }] of this.#lost) {
      const former = this.#alerts.get(id);
      // A fault that began after the acknowledgement is another one.
      const same = alerts.find((one) => former !== undefined && goesOn(former, one) && one.since <= at);
      if (same === undefined) continue;
      if (!acknowledged.has(same.id)) return { type: "acknowledge", alerts: [same.id], by, reason, at };
      this.#alerts.delete(id);
    }
    return null;
  }
}

/** An acknowledgement does not count for more GPUs than had the fault. */
function goesOn(former: KnownAlert, alert: KnownAlert): boolean {
  const isSame = alert.node === former.node && isSameFault(alert, former);
  return isSame && alert.state !== "resolved" && (alert.parts ?? 1) <= (former.parts ?? 1);
}
