import { problemText, schedulerNames } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import {
  clip,
  type MaintenanceAnswer,
  type MaintenanceOrder,
  type ValidationRequest,
  validationLimits,
} from "@ringrift/protocol/internal";
import { type HostInspection, serverUnknown } from "../host-actions.ts";
import { BackgroundInspection } from "./background-inspection.ts";
import { untestedResult } from "./final-result.ts";
import type { MaintenancePorts, MaintenanceRecord } from "./maintenance-record.ts";
import { finishValidation, type ValidationOrder, ValidationRun } from "./validation-run.ts";

/** An order that was delayed for longer may predate an undrain. */
const approvalSeconds = 30;
/** These errors precede the reboot command. Its boot ID check keeps a stalled worker and a retry from rebooting twice. */
const notStarted = ["NODE_BUSY", "WORKER_UNAVAILABLE", "APPROVAL_NOT_SAVED"];

type RebootRequest = Extract<MaintenanceOrder, { type: "approve_reboot" }>;

interface Approval extends RebootRequest {
  readonly expiresAt: number;
  readonly by: "node" | "scheduler";
  /** The record that a cancellation restores. */
  readonly previous: MaintenanceRecord["reboot"];
}

/** Executes the servers' maintenance orders on an agent. Orders can be repeated, or come from two leaders at once. */
export class NodeMaintenance {
  readonly #ports: MaintenancePorts;
  #run: ValidationRun | null = null;
  #approval: Approval | null = null;
  /** Until an order has used it. */
  #inspection: BackgroundInspection | null = null;

  constructor(ports: MaintenancePorts) {
    this.#ports = ports;
    this.#closeInterrupted(ports.record());
  }

  /** Adds a record that was unreadable at startup. Changes since then take precedence. */
  restore(saved: MaintenanceRecord): void {
    const current = this.#ports.record();
    const earlier = Object.fromEntries(Object.entries(saved).filter(([key]) => !(key in current)));
    void this.#ports.update(earlier);
    this.#closeInterrupted(earlier);
  }

  /** Closes the operations that the agent's last exit interrupted. */
  #closeInterrupted({ validation, evidence }: Partial<MaintenanceRecord>): void {
    const ports = this.#ports;
    if (evidence?.state === "saving")
      void ports.update({ evidence: { ...evidence, state: "failed", detail: "The agent restarted." } });
    if (validation?.result !== null) return;
    const result =
      validation.bootId === ports.bootId
        ? untestedResult("The agent restarted during the validation.")
        : untestedResult(
            "The node rebooted during the validation.",
            "If this was a crash, check the node's power supplies and BMC event log before you test again.",
          );
    finishValidation(validation, result, ports);
  }

  /** @throws RingRiftError if the order is refused */
  async execute(order: MaintenanceOrder): Promise<MaintenanceAnswer["rebootBy"]> {
    const run = "id" in order && order.id === this.#run?.id ? this.#run : null;
    if (order.type === "approve_reboot") return await this.#approveReboot(order);
    if (order.type === "validate" || order.type === "validate_fabric") await this.#validate(order);
    else if (order.type === "save_evidence") this.#saveEvidence(order.alert);
    else if (order.type === "reboot") this.#reboot(order.alert);
    else if (order.type === "cancel_reboot") await this.#cancelReboot(order.alert);
    else if (order.type === "renew") run?.renew();
    else if (order.type === "fabric_step") run?.followStep(order);
    else if (order.type === "compare") run?.compare(order.peers);
    else if (order.type === "abort" && run !== null) await this.abort(order.reason);
    return undefined;
  }

  /** Call it about once a second. */
  tick(): void {
    this.#run?.tick();
    this.#inspection?.tick();
  }

  /** Resolves when the running validation, if any, has stopped. */
  async abort(reason: string): Promise<void> {
    this.#run?.abort(reason);
    await this.#run?.finished;
  }

  #isValidating(): boolean {
    return this.#ports.record().validation?.result === null;
  }

  #inspect(): BackgroundInspection {
    if (this.#inspection === null || this.#inspection.isStale())
      this.#inspection = new BackgroundInspection(this.#ports);
    return this.#inspection;
  }

  #assertNoOwnWork(): void {
    if (this.#isValidating()) throw busy("A validation is running.");
    if (this.#ports.record().evidence?.state === "saving") throw busy("A support bundle is being saved.");
  }

  /** A second request of the same kind joins the running validation. */
  #joins({ type }: ValidationOrder): boolean {
    const { result, fabric } = this.#ports.record().validation ?? {};
    if (result === null && (fabric !== undefined) !== (type === "validate_fabric"))
      throw busy(fabric === undefined ? "A validation is running." : "A fabric test is running.");
    return result === null;
  }

  /** If the inspection is slow, a refusal becomes the validation's result. */
  async #validate(order: ValidationOrder): Promise<void> {
    if (this.#joins(order)) return;
    const inspection = this.#inspect();
    const isFinished = await inspection.finishesInTime();
    this.#inspection = null;
    const admit = async (): Promise<void> => assertTestable(await inspection.result, order.request);
    if (isFinished) await admit();
    if (this.#joins(order)) return;
    this.#assertNoOwnWork();
    this.#run = new ValidationRun(order, this.#ports, admit());
  }

  #saveEvidence(alert: string): void {
    const { host, record, update } = this.#ports;
    const { evidence } = record();
    if (evidence?.alert === alert || evidence?.state === "saving") return;
    const report = (state: "saving" | "saved" | "failed", detail: string): void =>
      void update({ evidence: { alert, state, detail: clip(detail, validationLimits.text) } });
    report("saving", "");
    host.saveEvidence(alert).then(
      (path) => report("saved", path),
      (error: unknown) => report("failed", problemText(error)),
    );
  }

  /** The approval is on disk before anyone learns of it, so no restart or leader change can obtain a second one. */
  async #approveReboot(request: RebootRequest): Promise<"node" | "scheduler"> {
    const { bootId, record, update, nowSeconds } = this.#ports;
    const { alert } = request;
    const pending = this.#inspect();
    if (!(await pending.finishesInTime()))
      throw new RingRiftError("The node is responding slowly, and whether it is idle is still unknown.", {
        code: "INSPECTION_PENDING",
      });
    this.#inspection = null;
    const inspection = await pending.result;
    const previous = record().reboot;
    if (request.bootId !== bootId || (previous?.alert === alert && previous.mayRetry !== true))
      throw new RingRiftError("The node has rebooted, or its reboot was already approved.", {
        code: "REBOOT_REPEATED",
      });
    if (inspection.hostsServer) throw unavailable("A health-server is installed on this host.");
    if (!inspection.hasRebootCommand && request.scheduler !== "slurm")
      throw unavailable("The node's maintenance configuration has no rebootCommand.");
    if (!inspection.hasRebootCommand && request.isNameInferred && inspection.scheduler !== "slurm")
      throw unavailable(
        "This host does not run slurmd, so the Slurm node with a similar name may be another host.",
      );
    this.#assertNoOwnWork();
    if (inspection.occupied !== null) throw busy(inspection.occupied, "");
    if (inspection.hostsServer === null) throw busy(serverUnknown, "");
    const problem = await update({ reboot: { alert } });
    if (problem !== null) {
      const refusal = new RingRiftError(`The agent cannot record the reboot. ${problem}`, {
        code: "APPROVAL_NOT_SAVED",
      });
      // The leader may have seen the approval in the node's report.
      this.#reportRebootError(alert, refusal);
      throw refusal;
    }
    const by = inspection.hasRebootCommand ? "node" : "scheduler";
    this.#approval = { ...request, by, previous, expiresAt: nowSeconds() + approvalSeconds };
    return by;
  }

  #takeApproval(alert: string): Approval {
    const approval = this.#approval;
    this.#approval = null;
    if (approval?.alert !== alert) throw unavailable("The reboot is not approved.");
    return approval;
  }

  async #cancelReboot(alert: string): Promise<void> {
    await this.#ports.update({ reboot: this.#takeApproval(alert).previous });
  }

  #reboot(alert: string): void {
    const { host, nowSeconds } = this.#ports;
    const { by, bootId, expiresAt } = this.#takeApproval(alert);
    if (by !== "node") throw unavailable("The node's maintenance configuration has no rebootCommand.");
    const report = (cause: unknown): void => this.#reportRebootError(alert, cause);
    if (nowSeconds() > expiresAt) report(busy("Not rebooted. The approval had expired.", ""));
    else host.reboot(bootId).catch(report);
  }

  #reportRebootError(alert: string, cause: unknown): void {
    const mayRetry = cause instanceof RingRiftError && notStarted.includes(cause.code);
    const error = clip(problemText(cause), validationLimits.text);
    void this.#ports.update({ reboot: { alert, error, ...(mayRetry && { mayRetry }) } });
  }
}

function assertTestable({ occupied, scheduler }: HostInspection, request: ValidationRequest): void {
  if (occupied !== null) throw busy(occupied);
  if (scheduler !== null && request.scheduler === null)
    throw new RingRiftError(
      `The node is managed by ${schedulerNames[scheduler]}, and this server cannot confirm that it is drained.`,
      {
        code: "NO_SCHEDULER",
        nextStep:
          "Give the servers scheduler access (see `ringrift manual recovery`), or run `ringrift validate --local` on the node.",
      },
    );
}

function busy(why: string, nextStep: string = "Try again when the node is idle."): RingRiftError {
  return new RingRiftError(why, { code: "NODE_BUSY", nextStep });
}

function unavailable(why: string): RingRiftError {
  return new RingRiftError(why, { code: "REBOOT_UNAVAILABLE", nextStep: "Reboot the node manually." });
}
