import { imageAdvice, lostDriveAdvice, type MountedDevice } from "@ringrift/probe-kit/internal";
import { remedyText } from "@ringrift/protocol/internal";
import type { KeptFault } from "./kernel-memory.ts";

const ofFileSystem = /^(?:read_only|filesystem_error)\//;
const ofDevice = /^(?:io_error|lost_completion|array_failed|slot_down|pcie_(?:lost|uncorrected|corrected))\//;

/** Whether the loss of a drive can cause this fault. */
export function mayConcernStorage({ key }: KeptFault): boolean {
  return ofFileSystem.test(key) || ofDevice.test(key);
}

/**
 * Adds the mount point, and reduces the effects of a lost drive to notes. Both are saved with the fault, so that
 * unmounting the file system, or replacing the drive, raises no new alert. Returns the same object if nothing changes.
 */
export function withStorageContext(
  fault: KeptFault,
  mounted: readonly MountedDevice[],
  lostDevices: readonly string[],
): KeptFault {
  if (!mayConcernStorage(fault)) return fault;
  const device = ofFileSystem.test(fault.key)
    ? mounted.find(({ name }) => name === fault.subject)
    : undefined;
  const mountPoint = device?.mountPoints[0]?.slice(0, 300) ?? fault.mountPoint;
  const named = mountPoint === fault.mountPoint ? fault : { ...fault, mountPoint };
  if (fault.severity === "info") return named;
  if (lostDevices.includes(fault.subject))
    return { ...named, severity: "info", advice: remedyText(lostDriveAdvice) };
  return device?.isImage ? { ...named, severity: "info", advice: remedyText(imageAdvice) } : named;
}
