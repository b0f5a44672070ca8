// core: pure

import type { Fault } from "@ringrift/protocol";
import { advise, type Remedy, withRemedy } from "@ringrift/protocol/internal";

/**
 * What the kernel log of this boot says about a file system.
 *
 * - `inherited`: mounted with recorded errors, and no new ones.
 * - `damaged`: had an error, but accepts writes.
 * - `stopped`: refuses writes after an error.
 * - `aborted`: refuses writes, although no error was recorded.
 */
export const fileSystemStates = ["inherited", "damaged", "stopped", "aborted"] as const;
export type FileSystemState = (typeof fileSystemStates)[number];

/** A value that one check provides to the others. */
interface SharedValue<Value> {
  /** Replaced only when its content changes. */
  current: Value;
  /** Brings `current` up to date. Absent if the providing check is not running. Never rejects. */
  refresh?: () => Promise<unknown>;
}

/** Lets the checks of a host report one storage failure as one fault, in whichever order they run. */
export interface SharedStorage {
  /** By block device. Provided by the kernel log. */
  readonly fileSystems: SharedValue<ReadonlyMap<string, FileSystemState>>;
  /** The block devices and PCI addresses that `drive_missing` accounts for. Provided by the hardware inventory. */
  readonly lostDevices: SharedValue<readonly string[]>;
}

export function createSharedStorage(): SharedStorage {
  return { fileSystems: { current: new Map() }, lostDevices: { current: [] } };
}

export const imageAdvice: Remedy = [
  advise.note("This is a loop device, not a node fault."),
  advise.task("Notify the owner of the backing file (losetup -l)."),
];

export const podDriveAdvice: Remedy = [
  advise.note("Only pods use this drive, so other jobs can continue."),
  advise.task("Stop those pods, check the drive (smartctl -a), and repair its file system."),
];

export const lostDriveAdvice: Remedy = [
  advise.note("A missing or failed NVMe drive caused this."),
  advise.task("See the drive_missing alert."),
];

/** Keeps the identity of the fault, so that it replaces an open one without waiting for recovery passes. */
export function asLostDriveNote(fault: Fault): Fault {
  return { ...withRemedy(fault, lostDriveAdvice), severity: "info" };
}
