// core: pure
import type { Drain, RecoveryMemory } from "@ringrift/protocol";
import { bootTag, type Repair, unknownBoot, type Validation } from "@ringrift/protocol/internal";
import type { RecoveryNode } from "./node-signs.ts";

/** Whether this boot is known to have begun after the drain. */
export function isLaterBoot({ repairBoot }: Drain, bootId: string | null | undefined): boolean {
  const tag = bootTag(bootId);
  return repairBoot !== unknownBoot && tag !== unknownBoot && tag !== repairBoot;
}

/** GPU servers can take 30 minutes to boot. */
export const rebootTimeoutSeconds = 45 * 60;

/** Whether a requested reboot has not happened yet. Canceling its repair does not cancel it. */
export function isRebootPending(
  { rebootAt, rebootFrom }: Repair,
  bootId: string | null | undefined,
  now: number,
): boolean {
  if (rebootAt === undefined || now - rebootAt >= rebootTimeoutSeconds) return false;
  return [rebootFrom, unknownBoot].includes(bootTag(bootId));
}

/** When the node's latest repair requested its reboot, if that has finished. */
export function finishedRebootAt({ repairs }: RecoveryMemory, node: string): number | undefined {
  const repair = repairs?.find((each) => each.node === node);
  return repair?.steps.some(({ step, state }) => step === "reboot" && state === "done")
    ? repair.rebootAt
    : undefined;
}

export function isOpen({ state }: Repair): boolean {
  return state === "running" || state === "failed";
}

export function isTesting({ maintenance }: RecoveryNode): boolean {
  return maintenance?.validation?.result === null || maintenance?.isTestingLocally === true;
}

/** The node's latest validation, if it started during this repair. */
export function validationOf(repair: Repair, { maintenance }: RecoveryNode): Validation | undefined {
  const validation = maintenance?.validation;
  return validation?.alert === repair.alert && validation.id !== repair.earlierValidation
    ? validation
    : undefined;
}

export function isValidated(repair: Repair, node: RecoveryNode): boolean {
  const validation = validationOf(repair, node);
  return validation?.result?.outcome === "passed" && validation.bootId === node.bootId;
}

/** Whether planned work and validations allow an automatic undrain. A repair requires a pass; other drains only forbid a failure. */
export function mayReturn(drain: Drain, node: RecoveryNode, repairs: readonly Repair[] = []): boolean {
  if (node.hasPlannedWork) return false;
  if (isTesting(node) || node.maintenance?.validation?.result?.outcome === "failed") return false;
  if (drain.repairBoot === undefined) return true;
  const repair = repairs.find(
    (each) => each.node === drain.node && each.alert === drain.alert && isOpen(each),
  );
  if (repair === undefined || !isValidated(repair, node)) return false;
  // A running repair may be about to reboot the node.
  return repair.state === "failed" || isLaterBoot(drain, node.bootId);
}
