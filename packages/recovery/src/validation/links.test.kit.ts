import type { RecoveryMemory } from "@ringrift/protocol";
import { noRecovery, SchedulerError } from "@ringrift/protocol/internal";
import { SchedulerInventory } from "@ringrift/scheduler/internal";
import { vi } from "vitest";
import { UnguardedNode } from "../virtual/node.test.kit.ts";
import { VirtualSlurm } from "../virtual/slurm.test.kit.ts";
import type { MaintenanceLinks } from "./start-validation.ts";

export type Change = (node: UnguardedNode, links: TestLinks) => unknown;

/** Links to simulated nodes and a simulated Slurm. */
export class TestLinks implements MaintenanceLinks {
  readonly nodes: readonly [UnguardedNode, ...UnguardedNode[]];
  readonly slurm: VirtualSlurm;
  readonly inventory: SchedulerInventory;
  now = 1_800_000_000;
  memory: RecoveryMemory = noRecovery;
  readonly cluster: MaintenanceLinks["cluster"] = { recovery: () => this.memory };
  readonly send: MaintenanceLinks["send"] = (id, order) => this.#node(id).receive(order);

  constructor(count: number = 1) {
    const peers = Array.from({ length: count - 1 }, (_, index) => new UnguardedNode(`gpu-${index + 2}`));
    this.nodes = [new UnguardedNode("gpu-1"), ...peers];
    const ids = this.nodes.map(({ id }) => id);
    this.slurm = new VirtualSlurm(
      ids,
      () => this.now,
      (id) => this.#node(id),
    );
    const adapters = [this.slurm];
    this.inventory = new SchedulerInventory({
      adapters: () => adapters,
      agentIds: () => ids,
      nowSeconds: () => this.now,
    });
  }

  #node(id: string): UnguardedNode {
    return this.nodes.find((node) => node.id === id) ?? this.nodes[0];
  }
}

export function failScheduler({ slurm }: TestLinks, call: "drains" | "look"): void {
  vi.spyOn(slurm, call).mockRejectedValue(new SchedulerError("No response.", { code: "SCHEDULER_FAILED" }));
}
