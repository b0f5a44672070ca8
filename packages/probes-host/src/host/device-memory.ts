import { join } from "node:path";
import { listKernelFolder, readIfPossible } from "@ringrift/probe-kit/internal";

/** What the kernel counts as memory of the host, though it is that of GPUs. */
export interface DeviceMemory {
  readonly totalBytes: number;
  readonly availableBytes: number;
}

const noDeviceMemory: DeviceMemory = { totalBytes: 0, availableBytes: 0 };

/** What MemAvailable is made of. A NUMA node has no such line of its own. */
const availableFields = ["MemFree", "Active(file)", "Inactive(file)", "SReclaimable"];

function bytesOf(text: string, fields: readonly string[]): number {
  return [...text.matchAll(/^Node \d+ (\S+):\s+(\d+) kB/gm)]
    .filter(([, name = ""]) => fields.includes(name))
    .reduce((sum, [, , digits]) => sum + Number(digits) * 1024, 0);
}

/**
 * Reads the memory of GPUs that shows as NUMA nodes without CPUs, as on GH200, GB200 and POWER9. The reader takes MemTotal: the nodes
 * change only when that does.
 */
export function createDeviceMemoryReader(
  sysRoot: string,
): (totalBytes: number | undefined, signal: AbortSignal) => Promise<DeviceMemory> {
  let known: { readonly totalBytes: number | undefined; readonly files: readonly string[] } | null = null;
  return async (totalBytes, signal) => {
    if (known === null || known.totalBytes !== totalBytes)
      known = { totalBytes, files: await findDeviceNodes(sysRoot, signal) };
    if (known.files.length === 0) return noDeviceMemory;
    const text = (await Promise.all(known.files.map((file) => readIfPossible(file, signal)))).join("\n");
    return { totalBytes: bytesOf(text, ["MemTotal"]), availableBytes: bytesOf(text, availableFields) };
  };
}

/** The file `meminfo` of each node that has the memory of a GPU. */
async function findDeviceNodes(sysRoot: string, signal: AbortSignal): Promise<readonly string[]> {
  const list = async (path: string): Promise<readonly string[]> =>
    (await listKernelFolder(path, signal).catch(() => null)) ?? [];
  const read = async (...path: string[]): Promise<string | undefined> =>
    (await readIfPossible(join(...path), signal))?.trim();
  // CXL and persistent memory have no CPUs either, but every program can use them. They come by way of a DAX device.
  const dax = join(sysRoot, "bus/dax/devices");
  const expanders = await Promise.all(
    (await list(dax)).map(async (name) => `node${await read(dax, name, "target_node")}`),
  );
  const root = join(sysRoot, "devices/system/node");
  const files: string[] = [];
  for (const node of await list(root)) {
    if (expanders.includes(node) || (await read(root, node, "cpulist")) !== "") continue;
    if (bytesOf((await read(root, node, "meminfo")) ?? "", ["MemTotal"]) === 0) continue;
    // CPUs that are offline leave the list, but keep their links.
    if ((await list(join(root, node))).some((name) => /^cpu\d+$/.test(name))) continue;
    files.push(join(root, node, "meminfo"));
  }
  return files;
}
