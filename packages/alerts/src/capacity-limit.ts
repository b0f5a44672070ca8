// core: pure

import { gpusOf } from "@ringrift/node-state/internal";
import type { Alert } from "@ringrift/protocol";
import type { AlertNode } from "./visibility.ts";

export const minLostNodes = 2;
/** With a lower limit, each further node would page again. */
const minLevelShare = 0.1;

/** Measures nodes that are out of service against the capacity limit of one scheduler. */
export class CapacityLimit {
  readonly #gpus: ReadonlyMap<string, number>;
  readonly #total: number;
  readonly #share: number;

  constructor(nodes: readonly AlertNode[], criticalShare: number) {
    const hasGpus = nodes.some((node) => gpusOf(node));
    this.#gpus = new Map(nodes.map((node) => [node.id, hasGpus ? (gpusOf(node) ?? 0) : 1]));
    this.#total = this.#sum([...this.#gpus.keys()]);
    this.#share = criticalShare;
  }

  shareOf(nodes: readonly string[]): number {
    return this.#sum(nodes) / this.#total;
  }

  /** @param others Nodes that are not lost, and not usable either. */
  areAll(nodes: readonly string[], others: readonly string[] = []): boolean {
    return this.#sum(nodes) > 0 && this.#sum(nodes) + this.#sum(others) === this.#total;
  }

  isCritical(nodes: readonly string[]): boolean {
    return this.areAll(nodes) || (nodes.length >= minLostNodes && this.shareOf(nodes) > this.#share);
  }

  /** Rises with each multiple of the limit. */
  levelOf(nodes: readonly string[]): number {
    return Math.ceil(this.shareOf(nodes) / Math.max(this.#share, minLevelShare));
  }

  #sum(nodes: readonly string[]): number {
    return nodes.reduce((sum, node) => sum + (this.#gpus.get(node) ?? 0), 0);
  }
}

/** The top of the alert's chain of causes, or the alert itself. */
export function rootOf(alert: Alert, byId: ReadonlyMap<string | null, Alert>): Alert {
  let root = alert;
  // Component, node, group of nodes.
  for (let depth = 0; depth < 3; depth += 1) {
    const parent = byId.get(root.explainedBy);
    if (parent?.state === "firing") root = parent;
  }
  return root;
}
