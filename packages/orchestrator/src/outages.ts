// core: pure

import { recovered } from "@ringrift/node-state/internal";
import type { EventOccurrence, NodeHealth } from "@ringrift/protocol";
import type { SystemInputs } from "@ringrift/scorer";

const failedRecoverySeconds = 1800;
const daySeconds = 86_400;

/** The latest outage of each node: from a failed health check to the next passed one. */
export class Outages {
  readonly #latest = new Map<string, { readonly since: number; readonly isOpen: boolean }>();

  /** @returns `NODE_RECOVERED` if the event ends an outage */
  observe({ name, data }: EventOccurrence, nowSeconds: number): EventOccurrence | null {
    if (name !== "HEALTH_CHECK_FAILED" && name !== "HEALTH_CHECK_PASSED") return null;
    const outage = this.#latest.get(data.nodeId);
    if (name === "HEALTH_CHECK_FAILED" && !outage?.isOpen)
      this.#latest.set(data.nodeId, { since: nowSeconds, isOpen: true });
    if (name === "HEALTH_CHECK_FAILED" || !outage?.isOpen) return null;
    this.#latest.set(data.nodeId, { ...outage, isOpen: false });
    return recovered(data.nodeId, Math.max(0, nowSeconds - outage.since));
  }

  /** The error and recovery inputs of the score, counted over `nodes`. */
  scoreInputs(
    nodes: readonly NodeHealth[],
    errorWindowSeconds: number,
    nowSeconds: number,
  ): Pick<SystemInputs, "recentErrors" | "recentErrorNodes" | "recoveries"> {
    const outages = nodes
      .flatMap(({ id }) => this.#latest.get(id) ?? [])
      .filter(({ since }) => nowSeconds - since < daySeconds);
    const recentErrors = outages.filter(({ since }) => nowSeconds - since <= errorWindowSeconds).length;
    const finished = outages.filter(
      ({ since, isOpen }) => !isOpen || nowSeconds - since >= failedRecoverySeconds,
    );
    return {
      recentErrors,
      recentErrorNodes: recentErrors / nodes.length,
      recoveries: { succeeded: finished.filter(({ isOpen }) => !isOpen).length, finished: finished.length },
    };
  }
}
