import { now } from "@ringrift/health-server/test-kit";
import { manualRepairMark } from "@ringrift/protocol/internal";
import { holdId } from "@ringrift/scheduler/internal";
import type { Host } from "./host.ts";
import type { Operator } from "./operator.ts";
import type { SimulatedScheduler } from "./scheduler.ts";

/** An operator's command that has succeeded, and keeps a node out of service until another command ends it. */
export interface Hold {
  readonly command: "drain" | "cancel" | "abort" | "scontrol";
  readonly since: number;
}

/** An operator's commands for a node: the requests that the CLI sends, and `scontrol`. */
export class NodeCommands {
  readonly holds: Map<Host, Hold> = new Map();
  /** The hosts on which a validation was ever aborted. */
  readonly aborted: Set<Host> = new Set();
  readonly #operator: Operator;
  readonly #scheduler: SimulatedScheduler;

  constructor(operator: Operator, scheduler: SimulatedScheduler) {
    this.#operator = operator;
    this.#scheduler = scheduler;
  }

  async drain(host: Host, reason: string): Promise<void> {
    if (await this.#post(host, "drain", { reason, confirmed: true, ...(reason === "RMA" && { by: "ann" }) }))
      this.#hold(host, "drain");
  }

  async undrain(host: Host): Promise<void> {
    this.holds.delete(host);
    this.#scheduler.operatorTarget = host;
    await this.#post(host, "undrain");
    this.#scheduler.operatorTarget = null;
  }

  async repair(host: Host): Promise<void> {
    const scheduler = this.#scheduler;
    const drain = scheduler.drainOf(host);
    const keepsDrain = drain?.alert === null && !drain.reason.startsWith(manualRepairMark);
    // The servers must refuse this one: it is not recorded, so its reboot would count as an automatic one.
    if (keepsDrain) await this.#post(host, "repair", { confirmed: true });
    this.holds.delete(host);
    const overrideHolds = drain === null ? [] : [holdId(host.id, drain)];
    if ((await this.#post(host, "repair", { confirmed: true, overrideHolds }))?.changed !== true) return;
    const reason = scheduler.drainOf(host)?.reason;
    scheduler.repairRequests.set(host, {
      bootId: host.bootId,
      keepsDrain,
      reason,
      at: now(),
      isCanceled: false,
    });
  }

  async cancelRepair(host: Host): Promise<void> {
    const isInRepair = (): boolean => this.#scheduler.isInRepair(host);
    const wasInRepair = isInRepair();
    const response = await this.#post(host, "repair/cancel");
    if (response !== null && wasInRepair && (response.changed || isInRepair())) this.#hold(host, "cancel");
  }

  /** Outside a repair, a validation does not decide whether the node returns. */
  async abortValidation(host: Host): Promise<void> {
    const { agent, bootId } = host;
    const isDecisive = agent.isTesting && this.#scheduler.isInRepair(host);
    if ((await this.#post(host, "validate/abort")) === null) return;
    this.aborted.add(host);
    if (isDecisive && agent.validatedBoot !== bootId)
      this.holds.set(host, { command: "abort", since: now() });
  }

  /** Null resumes the node. */
  scontrol(host: Host, reason: string | null): void {
    const scheduler = this.#scheduler;
    const isUnchanged = reason === scheduler.drainOf(host)?.reason;
    scheduler.setDrain(host, reason);
    if (reason === null) this.holds.delete(host);
    // Slurm has no conditional updates, and shows no trace of an update that changes nothing.
    else if (!isUnchanged && host.schedulerName !== null && !scheduler.isUpdating(host))
      this.#hold(host, "scontrol");
  }

  #hold(host: Host, command: Hold["command"]): void {
    const request = this.#scheduler.repairRequests.get(host);
    if (request !== undefined) request.isCanceled = true;
    this.holds.set(host, { command, since: now() });
  }

  #post({ id }: Host, action: string, body?: object): Promise<{ readonly changed?: boolean } | null> {
    return this.#operator.request("POST", `/v1/nodes/${id}/${action}`, body);
  }
}
