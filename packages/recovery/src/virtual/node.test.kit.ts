import { createFault, type NodeHealth, type OpenFault } from "@ringrift/protocol";
import type {
  Maintenance,
  MaintenanceAnswer,
  MaintenanceOrder,
  Validation,
  ValidationOutcome,
} from "@ringrift/protocol/internal";
import { node } from "@ringrift/protocol/test-kit";

export const lostGpu: OpenFault = {
  ...createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 fell off the bus (Xid 79)"),
  signs: 2,
  ageSeconds: 0,
};

/** Accepts every order, so that no check of the agent hides a missing check of the leader. */
export class UnguardedNode {
  readonly id: string;
  readonly orders: MaintenanceOrder[] = [];
  /** According to the scheduler. Null if it cannot count the jobs. */
  hasJob: boolean | null = false;
  /** According to the scheduler. */
  isUp = true;
  rebootBy: MaintenanceAnswer["rebootBy"] = "scheduler";
  reboots = 0;
  #health: NodeHealth;
  #boots = 0;

  constructor(id: string) {
    this.id = id;
    this.#health = node({ id });
    this.boot();
  }

  health(): NodeHealth {
    return this.#health;
  }

  report(fields: Partial<NodeHealth>): void {
    this.#health = { ...this.#health, ...fields };
  }

  record(fields: Maintenance): void {
    this.report({ maintenance: { ...this.#health.maintenance, ...fields } });
  }

  loseGpu(): void {
    this.report({ state: "unhealthy", faults: [lostGpu] });
  }

  recover(): void {
    this.report({ state: "healthy", faults: [] });
  }

  boot(): void {
    this.#boots += 1;
    this.report({ bootId: `${this.id}-boot-${this.#boots}` });
    this.recover();
  }

  amendValidation(fields: Partial<Validation>): void {
    const validation = this.#health.maintenance?.validation;
    if (validation === undefined) throw new Error(`${this.id} has no validation.`);
    this.record({ validation: { ...validation, ...fields } });
  }

  finishValidation(outcome: ValidationOutcome): void {
    this.amendValidation({ result: { outcome, summary: "Simulated tests.", tests: [], gpus: [] } });
  }

  count(type: MaintenanceOrder["type"]): number {
    return this.orders.filter((order) => order.type === type).length;
  }

  requestReboot(): void {
    this.reboots += 1;
  }

  async receive(order: MaintenanceOrder): Promise<MaintenanceAnswer> {
    const { bootId = null } = this.#health;
    this.orders.push(order);
    if (order.type === "save_evidence")
      this.record({ evidence: { alert: order.alert, state: "saved", detail: "" } });
    if (order.type === "reboot") this.requestReboot();
    if (order.type === "validate")
      this.record({ validation: { ...order.request, bootId, startedAt: 0, finishedAt: null, result: null } });
    if (order.type === "abort") this.finishValidation("could_not_test");
    return { maintenance: this.#health.maintenance ?? {}, rebootBy: this.rebootBy };
  }
}
