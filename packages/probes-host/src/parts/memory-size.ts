import { join } from "node:path";
import type { HostParts } from "@ringrift/probe-kit";
import { byteText, requireKernelFile } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { createDeviceMemoryReader } from "../host/device-memory.ts";
import { type MemoryRoots, parseMemoryInfo } from "../host/usable-memory.ts";

/** No memory module is smaller. Less is what the kernel keeps for itself, which changes with its version. */
const leastMemoryLost = 2 * 1024 ** 3;
/** Marks a size without the memory of GPUs. Older agents count that in, and save no place. */
const place = "host";

interface CheckedMemory {
  readonly size: number | null;
  readonly faults: readonly Fault[];
}

/** Compares the host's own memory with what it was. That of GPUs comes and goes with their driver. */
export function createMemoryCheck(
  { procRoot, sysRoot }: MemoryRoots,
  parts: HostParts,
): (signal: AbortSignal) => Promise<CheckedMemory> {
  const readDevices = createDeviceMemoryReader(sysRoot);
  return async (signal) => {
    const all = parseMemoryInfo(await requireKernelFile(join(procRoot, "meminfo"), signal)).get("MemTotal");
    const { totalBytes: ofGpus } = await readDevices(all, signal);
    const size = all === undefined ? null : all > ofGpus ? all - ofGpus : all;
    const seen = [{ id: "memory", place, name: "memory", model: "", size }];
    const faults = parts
      .update("memory", seen, (known) => ofGpus > 0 && known.place !== place)
      .filter(({ wanted, now }) => wanted - (now ?? 0) >= leastMemoryLost)
      .map(({ wanted, now }) => {
        const summary = `Total memory dropped from ${byteText(wanted)} to ${byteText(now ?? 0)}`;
        return createFault("memory_missing", "node", summary);
      });
    return { size, faults };
  };
}
