// core: pure
import type { FaultKind } from "@ringrift/protocol";
import { catalogEntry, type JobHang, type JobOutcome, type LinkedFault } from "@ringrift/protocol/internal";
import type { Diagnosis } from "../core/judge/diagnosis.ts";
import { ruleOf } from "../core/rules/catalog.ts";
import { faultRole, faultWindowSeconds, isFresh, kernelDelaySeconds } from "./fault-role.ts";

const noSpace = ["disk_full", "checkpoint_write", "ephemeral_storage"];
const brokenDisk = ["io_error", "checkpoint_write", "unreadable_file", "container_path"];
const noGpu = ["gpu_unavailable", "gpu_oom_at_start", "container_gpu", "container_hook", "driver_too_old"];
const brokenDriver = [...noGpu, "gpu_lost", "driver_mismatch"];
const brokenPort = [
  "ib_port_error",
  "ib_retry_exceeded",
  "ib_connect_failed",
  "efa_unreachable",
  "libfabric_unreachable",
  "no_route",
  "name_resolution",
];

/** The log rules that each fault can trigger for as long as it lasts. */
const symptoms: ReadonlyMap<string, readonly string[]> = new Map<FaultKind, readonly string[]>([
  ["disk_full", noSpace],
  ["inodes_low", noSpace],
  ["filesystem_read_only", brokenDisk],
  ["filesystem_damaged", brokenDisk],
  ["disk_hung", brokenDisk],
  ["drive_missing", brokenDisk],
  ["volume_disconnected", brokenDisk],
  ["network_mount_down", ["stale_file_handle", "mount_lost", "io_error", "checkpoint_write"]],
  ["gpu_driver_failed", brokenDriver],
  ["gpu_driver_hung", brokenDriver],
  ["nvlink_fabric_error", ["fabric_manager", "nvls_fabric", "nvlink_error", ...noGpu]],
  ["port_down", brokenPort],
  ["port_flapping", brokenPort],
  ["port_hung", brokenPort],
]);

/** The kernel logs these as they happen, whereas a check can find a fault long after it began. */
const loggedKinds: ReadonlySet<string> = new Set<FaultKind>(["hardware_error", "kernel_fault"]);
/** Exceptions that a failing mount raises in healthy code. */
const fileErrors: readonly (string | undefined)[] = ["OSError", "FileNotFoundError", "PermissionError"];
/** A mount that hangs takes several checks to be reported. */
const hangDelaySeconds = 180;

export interface Symptoms {
  readonly log: Diagnosis;
  readonly hang: JobHang | undefined;
  readonly isDistributed: boolean;
  /** The node of the first failing rank, if known. */
  readonly origin: string | null;
}

/** Whether a fault of the whole node can still fail jobs long after it began. */
export function canFailLaterJobs({ kind }: Pick<LinkedFault, "kind">): boolean {
  return symptoms.has(kind);
}

/** Whether a fault of the whole node fits both the time and the symptoms of a failure. */
export function fitsFailure(fault: LinkedFault, part: JobOutcome, failure: Symptoms): boolean {
  const { log, hang, origin } = failure;
  const role = faultRole(fault);
  const delaySeconds = hang
    ? hangDelaySeconds
    : loggedKinds.has(fault.kind)
      ? kernelDelaySeconds
      : faultWindowSeconds;
  if (fault.at > part.firstExitAt + delaySeconds) return false;
  // A broken port also fails the ranks at the other end.
  if (role === "storage" && (origin ?? part.nodeId) !== part.nodeId) return false;
  const [lead] = log.deciding;
  const rule = (lead && ruleOf(lead)?.id) ?? "";
  if (rule === "gpu_occupied") return false;
  const isNew = isFresh(fault, part);
  const rules = symptoms.get(fault.kind);
  // A disk that has long been almost full is not the one that ran out of space.
  if (!isNew && rules === noSpace && fault.severity !== "critical") return false;
  if (rules?.includes(rule)) return true;
  if (hang && isUnexplainedBy(failure) && catalogEntry(fault.kind)?.blocks === "storage")
    return isNew || hang.stalled?.state === "io_wait";
  return isNew && coincides(fault, failure);
}

function isUnexplainedBy({ log, hang }: Symptoms): boolean {
  return log.verdict === "unknown" || (hang !== undefined && log.verdict === "scheduler");
}

/** A fault that began with the failure needs less specific symptoms. */
function coincides(fault: LinkedFault, failure: Symptoms): boolean {
  const { log, hang, isDistributed } = failure;
  const [lead] = log.deciding;
  const role = faultRole(fault);
  const isUnexplained = isUnexplainedBy(failure);
  if (role === "storage")
    return (
      symptoms.get(fault.kind) !== noSpace &&
      (isUnexplained || log.verdict === "job") &&
      fileErrors.includes(lead?.exception)
    );
  if (role !== "network") return isUnexplained || log.verdict === "node";
  const hasWaited = hang
    ? hang.stalled?.state !== "running"
    : lead !== undefined && ruleOf(lead)?.role === "consequence";
  return log.verdict === "network" || (isUnexplained && isDistributed && hasWaited);
}
