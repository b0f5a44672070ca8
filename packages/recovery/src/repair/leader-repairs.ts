import { problemText, schedulerNames } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import { automationHold } from "../core/automation-hold.ts";
import type { RepairFacts, RepairOrder } from "../core/decision.ts";
import type { LeaderOptions, LeaderRecovery } from "../leader-recovery.ts";
import {
  type EmptyNode,
  findEmptyNode,
  type MaintenanceLinks,
  startValidation,
} from "../validation/start-validation.ts";
import type { OrderResult } from "./step-rules.ts";

export type LeaderRepairsOptions = LeaderOptions &
  MaintenanceLinks &
  Pick<RepairFacts, "hostsServer" | "rebootPostponement">;

interface Outcome extends Pick<OrderResult, "result" | "detail"> {
  /** The node is still being inspected, and keeps the result only briefly. */
  readonly isPending?: boolean;
}

const retrySeconds = 10;
const permanentErrors: ReadonlySet<string> = new Set([
  "AGENT_TOO_OLD",
  "REBOOT_UNAVAILABLE",
  "REBOOT_FAILED",
]);

/** Executes the steps between a repair's drain and its undrain. Create one for each term as leader. */
export class LeaderRepairs {
  readonly #options: LeaderRepairsOptions;
  readonly #recovery: LeaderRecovery;
  readonly #executing = new Set<string>();
  readonly #attempts = new Map<
    string,
    OrderResult & Outcome & { readonly alert: string; readonly retryAt: number }
  >();

  /** @param recovery Decides the steps, and learns of their results. */
  constructor(options: LeaderRepairsOptions, recovery: LeaderRecovery) {
    const { hostsServer, rebootPostponement } = options;
    this.#options = options;
    this.#recovery = recovery;
    recovery.enableRepairs({
      attempts: this.#attempts,
      executing: this.#executing,
      hostsServer,
      rebootPostponement,
    });
  }

  /** Ticks must not overlap. @throws RingRiftError if the leader may not act */
  async tick(): Promise<void> {
    const order = this.#nextOrder(this.#step());
    if (order === undefined) return;
    this.#executing.add(order.node.id);
    await this.#attempt(order).finally(() => this.#executing.clear());
    this.#step();
  }

  #step(): readonly RepairOrder[] {
    const { nowSeconds, assertLeader } = this.#options;
    const orders = this.#recovery.decide()?.repairOrders ?? [];
    if (orders.length > 0) assertLeader();
    for (const [id, { step, alert, result, retryAt }] of this.#attempts) {
      if (result === "postponed" && nowSeconds() < retryAt) continue;
      if (!orders.some((order) => order.step === step && order.alert === alert)) this.#attempts.delete(id);
    }
    return orders;
  }

  /** One at a time, so that each reboot counts toward the rate limit. Pending inspections go first, then the longest wait. */
  #nextOrder(orders: readonly RepairOrder[]): RepairOrder | undefined {
    const retryAt = ({ node }: RepairOrder): number => this.#attempts.get(node.id)?.retryAt ?? 0;
    const due = orders.filter((order) => retryAt(order) <= this.#options.nowSeconds());
    due.sort((a, b) => retryAt(a) - retryAt(b));
    return due.find(({ node }) => this.#attempts.get(node.id)?.isPending) ?? due[0];
  }

  async #attempt(order: RepairOrder): Promise<void> {
    const { nowSeconds, wallSeconds } = this.#options;
    const { step, alert, node } = order;
    const previous = this.#attempts.get(node.id);
    const outcome = await this.#carryOut(order).catch((error: unknown): Outcome => {
      // The last refusal says more than an inspection without a result.
      if (error instanceof RingRiftError && error.code === "INSPECTION_PENDING")
        return { result: "refused", detail: previous?.detail ?? error.message, isPending: true };
      if (error instanceof RingRiftError && error.code === "APPROVAL_NOT_SAVED")
        return { result: "postponed", detail: error.message };
      const isPermanent = error instanceof RingRiftError && permanentErrors.has(error.code);
      if (isPermanent || error instanceof SchedulerError) this.#options.onFailure?.();
      return { result: isPermanent ? "failed" : "refused", detail: problemText(error) };
    });
    const since = previous?.since ?? wallSeconds();
    this.#attempts.set(node.id, { ...outcome, step, alert, since, retryAt: nowSeconds() + retrySeconds });
  }

  async #carryOut(order: RepairOrder): Promise<Outcome> {
    const { step, node, alert } = order;
    const empty = await this.#confirm(order);
    const hold = this.#hold(order, empty);
    if (hold !== null) return { result: "refused", detail: hold };
    if (step === "reboot") return await this.#reboot(order, empty);
    if (step === "validate") await startValidation(this.#options, node.id, empty, "");
    else await this.#options.send(node.id, { type: "save_evidence", alert });
    return { result: "accepted", detail: "" };
  }

  /** The agent approves once, so a request that may have been executed is never repeated. */
  async #reboot(order: RepairOrder, { ref, drain: { scheduler } }: EmptyNode): Promise<Outcome> {
    const { send, log } = this.#options;
    const { alert, node } = order;
    const { rebootBy } = await send(node.id, {
      type: "approve_reboot",
      alert,
      bootId: node.bootId ?? "",
      scheduler,
      ...(ref.name !== node.id && { isNameInferred: true }),
    });
    // The approval can take seconds.
    const empty = await this.#confirm(order).catch(problemText);
    if (typeof empty === "string") return await this.#cancelReboot(order, empty);
    const late = this.#hold(order, empty);
    if (late !== null) return await this.#cancelReboot(order, late);
    try {
      if (rebootBy === "node") await send(node.id, { type: "reboot", alert });
      else if (rebootBy === "scheduler") await this.#options.inventory.reboot(empty.ref);
      else throw new Error("No reboot method is available.");
    } catch (error) {
      if (error instanceof RingRiftError && error.code === "NO_ANSWER")
        return {
          result: "accepted",
          detail: "The node did not confirm the reboot request. It is never repeated.",
        };
      throw new RingRiftError(`The reboot request failed and is never repeated. ${problemText(error)}`, {
        code: "REBOOT_FAILED",
      });
    }
    log(
      "info",
      `${node.id} reboot requested for ${empty.drain.manualRepair ? "manual repair" : "alert"} ${alert}`,
    );
    const method = rebootBy === "node" ? "the node's reboot command" : schedulerNames[scheduler];
    return { result: "accepted", detail: `Requested through ${method}.` };
  }

  /** Why an operator's decision forbids this order right now. */
  #hold({ step, node }: RepairOrder, { drain }: EmptyNode): string | null {
    const { automation, rebootPostponement } = this.#options;
    const heedsSilences = step === "reboot" && drain.manualRepair === undefined;
    return automationHold(automation?.(), drain) ?? (heedsSilences ? rebootPostponement(node.id) : null);
  }

  async #cancelReboot({ node, alert }: RepairOrder, reason: string): Promise<Outcome> {
    try {
      await this.#options.send(node.id, { type: "cancel_reboot", alert });
      return { result: "postponed", detail: reason };
    } catch (error) {
      const detail = `${reason} The reboot was postponed, but its approval could not be canceled. Reboot the node manually. ${problemText(error)}`;
      return { result: "failed", detail };
    }
  }

  /** @throws RingRiftError unless the node is empty and drained for this repair right now */
  async #confirm({ step, node, alert }: RepairOrder): Promise<EmptyNode> {
    const empty = await findEmptyNode(this.#options, node.id);
    if (empty?.drain.alert !== alert || empty.drain.repairBoot === undefined)
      throw new RingRiftError("Someone else changed the drain.", { code: "NODE_CHANGED" });
    // This includes a reboot that is pending in Slurm.
    if (empty.ref.isDown && step !== "evidence")
      throw new RingRiftError(`The node is not ready in ${schedulerNames[empty.drain.scheduler]}.`, {
        code: "NODE_DOWN",
      });
    this.#options.assertLeader();
    return empty;
  }
}
