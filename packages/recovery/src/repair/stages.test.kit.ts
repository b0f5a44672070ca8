import { RingRiftError } from "@ringrift/protocol";
import { expect } from "vitest";
import type { RecoveryLimits } from "../core/recovery-limits.ts";
import { VirtualCluster } from "../virtual/cluster.test.kit.ts";
import { UnguardedNode } from "../virtual/node.test.kit.ts";

export type Cluster = VirtualCluster<UnguardedNode>;
export type Change = (node: UnguardedNode, cluster: Cluster) => unknown;

/** The alert of the first node. */
export const alert = "gpu1xxxxxx";
export const otherAlert = "otherxxxxx";

/** The stages of a successful repair, and the event that leads to each. */
const stages = {
  healthy: () => undefined,
  "wait running": (node) => Object.assign(node, { hasJob: true }).loseGpu(),
  "reboot waiting": (node) => Object.assign(node, { hasJob: false }),
  "reboot running": () => undefined,
  "validate running": (node) => node.boot(),
  "undrain waiting": (node) => node.finishValidation("passed"),
  "undrain done": () => undefined,
} satisfies Record<string, Change>;
export type Stage = keyof typeof stages;

export function stageOf(cluster: Cluster, node?: string): string {
  const last = cluster.repair(node)?.steps.at(-1);
  return last === undefined ? "healthy" : `${last.step} ${last.state}`;
}

/** A cluster of 3 nodes at the moment when the repair of the first one reaches this stage. */
export async function repairAt(
  target: Stage,
  limits: Partial<RecoveryLimits> = {},
): Promise<[UnguardedNode, Cluster]> {
  const cluster = new VirtualCluster(UnguardedNode, 3, limits);
  const [node] = cluster.nodes;
  await cluster.tick(limits.newLeaderSeconds ?? 0);
  for (const [stage, begin] of Object.entries(stages)) {
    begin(node);
    await cluster.run(120, () => stageOf(cluster) === stage);
    if (stage === target) break;
  }
  expect(stageOf(cluster)).toBe(target);
  return [node, cluster];
}

/** Makes one of the leader's calls fail. @returns the number of attempts so far */
export function failCall(cluster: Cluster, name: string, code: string): () => number {
  let attempts = 0;
  cluster.onCall = (call) => {
    if (call !== name) return;
    attempts += 1;
    throw new RingRiftError("Simulated failure.", { code });
  };
  return () => attempts;
}
