import type { KeptFault } from "./kernel-memory.ts";

const nearSeconds = 600;
const busId = /^[0-9a-f]{4,8}:/;
const ofGpuByBus = /^gpu_\w+\/[0-9a-f]{4,8}:/;
const ofDrive = /^io_error\/(?:nvme\d+n|x?[shv]d)/;

/** The faults of the host without those that follow from another one, or say less of the same thing. */
export function withoutFollowers(
  hostFaults: readonly KeptFault[],
  gpuFaults: readonly KeptFault[],
): readonly KeptFault[] {
  const brokenGpus = gpuFaults.filter(({ action }) => action !== "ignore" && action !== "restart_app");
  return hostFaults.filter((fault, index) => {
    const { key, subject } = fault;
    // A lost GPU also has errors of PCIe and of its driver.
    if (brokenGpus.some((gpu) => gpu.subject === subject)) return false;
    const hasOther = (shape: RegExp, among = hostFaults): boolean =>
      among.some((other) => other !== fault && shape.test(other.key) && isNear(other, fault));
    if (/^gpu_(?:driver|reset)\//.test(key) && !busId.test(subject))
      return !(
        brokenGpus.some((gpu) => isNear(gpu, fault)) ||
        hasOther(ofGpuByBus) ||
        (subject === "initialized" && hasOther(/^gpu_(?!client)/))
      );
    if (key.startsWith("gpu_hang/")) return !hasOther(/^gpu_hardware\//);
    if (key.startsWith("filesystem_error/"))
      return !hostFaults.some((other) => other.key === `read_only/${subject}`);
    // What the first one waits for is what the others wait for.
    if (key.startsWith("hung_task/"))
      return !(hasOther(/^network_mount\//) || hasOther(/^hung_task\//, hostFaults.slice(0, index)));
    // A controller, a port or what lies on top, where a drive has a fault too.
    return !(/^io_error\/(?:nvme\d+$|ata|dm-|md)/.test(key) && hasOther(ofDrive));
  });
}

function isNear(a: KeptFault, b: KeptFault): boolean {
  return a.firstAt - b.lastAt <= nearSeconds && b.firstAt - a.lastAt <= nearSeconds;
}
