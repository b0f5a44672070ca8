// core: pure
import type { FileSystemState } from "@ringrift/probe-kit/internal";

/** The errors of a file system that its mount options do not show. */
export interface RecordedErrors {
  /** `stopped` and `damaged` happened in this boot. `undated` errors may have. */
  readonly state: "stopped" | "damaged" | "inherited" | "undated" | "unreadable";
  readonly evidence: string;
}

/** The counter in an ext4 superblock, which only fsck resets. Times are Unix seconds, or null if unknown. */
export interface Ext4Errors {
  readonly count: number;
  readonly lastErrorAt: number | null;
  /** The PID of the journal thread, which changes with each mount. */
  readonly journal: string;
  readonly mountedAt: number | null;
  readonly bootedAt: number | null;
  readonly now: number;
}

export type ErrorPeriod = "this_mount" | "this_boot" | "earlier_boot" | "unknown";

export interface DatedErrors extends Pick<Ext4Errors, "count" | "journal"> {
  readonly period: ErrorPeriod;
}

/** The boot time and the error time are both truncated to seconds. */
const roundingSeconds = 2;
/** A hardware clock in local time is off by less than this. */
const maxSkewSeconds = 86_400;

/** When the last error happened. Its timestamp is the last resort, because the clock can step. */
export function errorPeriod(
  errors: Ext4Errors,
  before: DatedErrors | undefined,
  logged: FileSystemState | undefined,
): ErrorPeriod {
  const isSameMount = before?.journal === errors.journal;
  if (isSameMount && errors.count > before.count) return "this_mount";
  if (before?.count === errors.count && before.period !== "unknown")
    return before.period === "this_mount" && !isSameMount ? "this_boot" : before.period;
  const { lastErrorAt, mountedAt, bootedAt, now } = errors;
  if (lastErrorAt === null || bootedAt === null) return "unknown";
  if (lastErrorAt < bootedAt + (logged === "inherited" ? maxSkewSeconds : 0)) return "earlier_boot";
  if (lastErrorAt > now + roundingSeconds) return "earlier_boot";
  return mountedAt !== null && lastErrorAt < mountedAt - roundingSeconds ? "this_boot" : "this_mount";
}

/** @param stopsOnError Mounted read-write with errors=remount-ro. An aborted journal stops any mount. */
export function ext4State(
  period: ErrorPeriod,
  logged: FileSystemState | undefined,
  stopsOnError: boolean,
): RecordedErrors["state"] {
  if (logged === "stopped" || logged === "aborted") return "stopped";
  if (logged === "damaged" || period === "this_boot") return "damaged";
  if (period === "this_mount") return stopsOnError ? "stopped" : "damaged";
  return period === "earlier_boot" ? "inherited" : "undated";
}
