import { type GpuRoster, startCauses } from "@ringrift/probes-gpu/internal";
import type { Fault } from "@ringrift/protocol";
import { remedyText } from "@ringrift/protocol/internal";
import { minute, unnamed } from "../fault-rule.ts";
import { slotPower } from "../host-rules/network-cards.ts";
import type { KeptFault } from "../kernel-memory.ts";
import { reportedHostFault } from "../reported-fault.ts";
import { savedCause } from "../saved-cause.ts";
import { withStartCauses } from "./followers.ts";
import { ofHostLibraries } from "./nvidia-modules.ts";

/** True for a fault that a driver finds anew when it is loaded again. */
export function isOfStart({ key }: KeptFault): boolean {
  return /^gpu_(?:driver|start|unsupported|taken|module|reset|lost|links|fabric|held)\//.test(key);
}

/** True for a refusal that names no GPU. A driver that loads after it has other GPUs to run. */
export function isOfNoGpu({ key, reason }: KeptFault): boolean {
  return key === `gpu_unsupported/${unnamed}` && reason.startsWith("NVRM");
}

/** True for a failed start that names no GPU, once nvidia-smi lists GPUs and no named one is left that failed. */
export function isOverWithoutName(fault: KeptFault, all: readonly KeptFault[], roster: GpuRoster): boolean {
  if (!/^gpu_(?:driver|start|unsupported)\/[^:]*$/.test(fault.key) || !fault.reason.startsWith("NVRM"))
    return false;
  return roster.hasAnyAnswered(fault.lastAt) && !all.some(({ key }) => /^gpu_driver\/.*:/.test(key));
}

/** True for a reset that a line asked for, while nvidia-smi says that none is needed. */
export function needsNoReset(fault: KeptFault, roster: GpuRoster, nowSeconds: number): boolean {
  const ever = { ...fault, lastAt: Number.NEGATIVE_INFINITY };
  return fault.key.startsWith("gpu_reset/") && isOverByRoster(ever, roster, nowSeconds);
}

/** True for a fault of which nvidia-smi shows, well after its last line, that it is over. */
export function isOverByRoster(
  { key, subject, severity, lastAt }: KeptFault,
  roster: GpuRoster,
  nowSeconds: number,
): boolean {
  // Each start of nvidia-smi may write the line again, of a GPU that runs without its firmware.
  if (key.startsWith("gpu_start/") && severity === "warning")
    return roster.hasAnswered(subject, lastAt - 6 * minute);
  if (/^(?:gpu_(?:driver|start|unsupported)|pcie_lost)\//.test(key))
    return roster.hasAnswered(subject, lastAt);
  if (!/^gpu_(?:reset|lost)\//.test(key)) return false;
  return subject.includes(":")
    ? roster.isAtPeace(subject, lastAt, nowSeconds)
    : roster.areAllAtPeace(lastAt, nowSeconds);
}

/** The fault with what nvidia-smi knows better than its line. */
export function besideRoster(fault: KeptFault, roster: GpuRoster): KeptFault {
  // The key determines the cause: an earlier version may have saved the fault with different wording.
  if (fault.key.startsWith("gpu_unsupported/"))
    return roster.withWorkingTwin.includes(fault.subject)
      ? { ...fault, ...savedCause(startCauses.unlikeItsTwin), severity: "critical" }
      : { ...fault, ...savedCause(startCauses.unsupported) };
  // Earlier releases saved it as a warning.
  if (fault.key.startsWith("card_power/"))
    return { ...fault, severity: "info", advice: remedyText(slotPower) };
  return roster.hasWrongLibraries ? ofHostLibraries(fault) : fault;
}

/** The GPUs of which the log says why their driver does not use them. */
export function refusedGpus(faults: readonly KeptFault[], roster: GpuRoster): readonly Fault[] {
  return withStartCauses(faults)
    .filter(
      ({ key, severity }) =>
        key.startsWith("gpu_unsupported/") || (key.startsWith("gpu_start/") && severity === "critical"),
    )
    .map((fault) => reportedHostFault(besideRoster(fault, roster)))
    .filter(({ subject }) => subject !== "node");
}
