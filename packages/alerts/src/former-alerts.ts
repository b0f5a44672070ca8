// core: pure

import type { AcknowledgeProposal, OperatorDecisions } from "@ringrift/decisions/internal";
import type { Acknowledgement, Alert } from "@ringrift/protocol";
import { isSameFault } from "@ringrift/protocol/internal";

type KnownAlert = Pick<Alert, "id" | "node" | "kind" | "subject" | "parts" | "state" | "since">;

/**
 * The alerts that a server had before it restarted. Servers that started without it have assigned other IDs to the
 * same faults, so its acknowledgements must move to those IDs.
 */
export class FormerAlerts {
  readonly #alerts: Map<string, KnownAlert>;
  /** Copied here because the leader soon removes the acknowledgements of unknown alerts. */
  readonly #orphaned = new Map<string, Acknowledgement>();

  constructor(alerts: readonly KnownAlert[]) {
    this.#alerts = new Map(alerts.filter(({ state }) => state !== "resolved").map((one) => [one.id, one]));
  }

  /** The next acknowledgement to move to a current alert, or null. */
  next({ acknowledged }: OperatorDecisions, alerts: readonly KnownAlert[]): AcknowledgeProposal | null {
    const listed = new Set(alerts.map(({ id }) => id));
    for (const { id, state } of alerts) if (state === "resolved") this.#alerts.delete(id);
    for (const [id, one] of acknowledged)
      if (one.incident === undefined && this.#alerts.has(id) && !listed.has(id)) this.#orphaned.set(id, one);
    for (const [id, { by, reason, at }] of this.#orphaned) {
      const former = this.#alerts.get(id);
      // A fault that began after the acknowledgement is a new occurrence.
      const same = alerts.find(
        (one) => former !== undefined && isContinuation(former, one) && one.since <= at,
      );
      if (same === undefined) continue;
      if (!acknowledged.has(same.id)) return { type: "acknowledge", alerts: [same.id], by, reason, at };
      this.#alerts.delete(id);
    }
    return null;
  }
}

/** An acknowledgement does not extend to additional GPUs. */
function isContinuation(former: KnownAlert, alert: KnownAlert): boolean {
  const isSame = alert.node === former.node && isSameFault(alert, former);
  return isSame && alert.state !== "resolved" && (alert.parts ?? 1) <= (former.parts ?? 1);
}
