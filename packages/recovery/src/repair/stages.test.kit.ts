import type { EventOccurrence, RecoveryMemory } from "@ringrift/protocol";
import { noRecovery, type Repair, type RepairStepName } from "@ringrift/protocol/internal";
import { expect } from "vitest";
import type { RecoveryFacts } from "../core/decision.ts";
import { type RecoveryLimits, recoveryLimits } from "../core/recovery-limits.ts";
import type { RecoveryAlert } from "../core/shared-faults.ts";
import { type RecoveryStep, stepRecovery } from "../core/step-recovery.ts";
import { lostGpu, UnguardedNode } from "../virtual/node.test.kit.ts";
import { VirtualSlurm } from "../virtual/slurm.test.kit.ts";
import type { OrderResult } from "./step-rules.ts";

export type Change = (node: UnguardedNode, repair: RepairCase) => unknown;

export const alert = "gpu1xxxxxx";
export const otherAlert = "otherxxxxx";

/** The inputs of `stepRecovery` for one of 3 nodes, and its latest result. The test executes the orders. */
export class RepairCase {
  readonly node: UnguardedNode = new UnguardedNode("gpu-1");
  readonly peers: readonly UnguardedNode[] = [new UnguardedNode("gpu-2"), new UnguardedNode("gpu-3")];
  readonly slurm: VirtualSlurm = new VirtualSlurm(
    ["gpu-1"],
    () => this.now,
    () => this.node,
  );
  readonly events: EventOccurrence[] = [];
  now = 1_800_000_000;
  leadsSince: number = this.now - 3600;
  memory: RecoveryMemory = noRecovery;
  limits: RecoveryLimits = recoveryLimits;
  policy: "advise" | "act" | "repair" = "repair";
  alerts: readonly RecoveryAlert[] = [{ ...lostGpu, id: alert, node: "gpu-1", state: "firing" }];
  hostsServer = false;
  /** The result of the latest repair order. */
  attempt: OrderResult | undefined;
  overrides: Partial<RecoveryFacts> = {};
  #last: RecoveryStep | undefined;
  #wellSince: RecoveryStep["wellSince"] = new Map();

  get repair(): Repair | undefined {
    return this.memory.repairs?.find(({ node }) => node === this.node.id);
  }

  get stage(): string {
    const last = this.repair?.steps.at(-1);
    return last === undefined ? "healthy" : `${last.step} ${last.state}`;
  }

  /** The order of the latest decision. */
  get due(): RepairStepName | null {
    return this.#last?.order?.type ?? this.#last?.repairOrders[0]?.step ?? null;
  }

  /** Decides once after each of these intervals, or once now. */
  async decide(...intervalsSeconds: number[]): Promise<void> {
    for (const seconds of intervalsSeconds.length > 0 ? intervalsSeconds : [0]) {
      this.now += seconds;
      const before = { memory: this.memory, wellSince: this.#wellSince };
      this.#last = stepRecovery(before, await this.#facts(), this.limits);
      this.memory = this.#last.memory;
      this.#wellSince = this.#last.wellSince;
      this.events.push(...this.#last.events);
    }
  }

  /** Executes the drain or undrain that is due, if any, and decides again. */
  async schedule(): Promise<void> {
    const order = this.#last?.order;
    const found = { name: this.node.id, drain: null, isDown: false };
    if (order?.type === "undrain") await this.slurm.undrain(found);
    if (order?.type === "drain") {
      const { type: _, node: __, ...mark } = order;
      await this.slurm.drain(found, { ...mark, by: "" });
    }
    await this.decide();
  }

  saveEvidence(): void {
    this.node.record({ evidence: { alert: this.repair?.alert ?? alert, state: "saved", detail: "" } });
  }

  /** Decides with the result of an accepted reboot order, which the leader discards afterward. */
  async acceptReboot(): Promise<void> {
    this.attempt = { step: "reboot", result: "accepted", detail: "", since: this.now };
    await this.decide();
    this.attempt = undefined;
  }

  async startValidation(): Promise<void> {
    const id = `validation-${this.node.count("validate")}`;
    await this.node.receive({ type: "validate", request: { id, by: "", alert, scheduler: "slurm" } });
  }

  /** @param memory What reached the new leader. */
  changeLeader(memory: RecoveryMemory = this.memory): void {
    this.memory = memory;
    this.leadsSince = this.now;
    this.#wellSince = new Map();
  }

  async #facts(): Promise<RecoveryFacts> {
    const { node, attempt } = this;
    return {
      now: this.now,
      leadsForSeconds: this.now - this.leadsSince,
      nodes: [node, ...this.peers].map((each) => each.health()),
      drains: await this.slurm.drains(),
      alerts: () => this.alerts,
      refusal: null,
      scheduler: "slurm",
      mayAct: () => this.policy !== "advise",
      mayRepair: () => this.policy === "repair",
      repair: {
        attempts: new Map(attempt && [[node.id, attempt]]),
        executing: new Set(),
        hostsServer: () => this.hostsServer,
        rebootPostponement: () => null,
      },
      ...this.overrides,
    };
  }
}

/** The stages of a successful repair, and the events that lead to each. */
const stages = {
  healthy: () => undefined,
  "wait running": async (node, repair) => {
    Object.assign(node, { hasJob: true }).loseGpu();
    await repair.decide();
    await repair.schedule();
  },
  "evidence waiting": (node) => Object.assign(node, { hasJob: false }),
  "reboot waiting": (_, repair) => repair.saveEvidence(),
  "reboot running": async (_, repair) => {
    await repair.decide(30);
    await repair.acceptReboot();
  },
  "validate waiting": (node) => node.boot(),
  "validate running": (_, repair) => repair.startValidation(),
  "undrain waiting": (node) => node.finishValidation("passed"),
  "undrain done": async (_, repair) => {
    await repair.decide(60);
    await repair.schedule();
  },
} satisfies Record<string, Change>;
export type Stage = keyof typeof stages;

/** The moment at which a repair reaches this stage. */
export async function repairAt(target: Stage): Promise<[UnguardedNode, RepairCase]> {
  const repair = new RepairCase();
  for (const [stage, begin] of Object.entries<Change>(stages)) {
    await begin(repair.node, repair);
    await repair.decide();
    expect(repair.stage).toBe(stage);
    if (stage === target) break;
  }
  return [repair.node, repair];
}
