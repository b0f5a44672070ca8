import { followsInDriver, withStartCauses } from "./gpu-rules/followers.ts";
import { followsInHost } from "./host-rules/followers.ts";
import type { KeptFault } from "./kernel-memory.ts";
import { isBroken } from "./xid-followers.ts";

/** The faults of the host without those that follow from another one, or say less of the same thing. */
export function withoutFollowers(
  hostFaults: readonly KeptFault[],
  gpuFaults: readonly KeptFault[],
): readonly KeptFault[] {
  const brokenGpus = gpuFaults.filter(isBroken);
  const faults = withStartCauses(hostFaults);
  return faults.filter((fault) => {
    // What the IOMMU blocks is the cause of errors of that GPU, and no reset helps.
    if (fault.key.startsWith("iommu_fault/")) return !followsInHost(fault, faults);
    // A lost GPU also has errors of PCIe and of its driver.
    if (brokenGpus.some(({ subject }) => subject === fault.subject)) return false;
    return !followsInDriver(fault, faults, gpuFaults) && !followsInHost(fault, faults, brokenGpus);
  });
}
