import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { ProbeError } from "@ringrift/probe-kit";
import {
  listKernelFolder,
  orProblem,
  type Part,
  parseCount,
  readIfPossible,
  readKernelFile,
} from "@ringrift/probe-kit/internal";

const sectorBytes = 512;
const maxDrives = 128;
/** Disks of a cloud that only look like drives: they are attached and detached at any time. */
const attached = /Elastic Block Store|nvme_card-pd|MSFT NVMe Accelerator/i;

/** Reads the NVMe drives of the host, with their size in bytes; null where it or the state of one could not be read. */
export async function readDrives(
  sysRoot: string,
  readUse: (drive: Part) => Part["use"],
  signal: AbortSignal,
): Promise<readonly Part[]> {
  const root = join(sysRoot, "class/nvme");
  const drives: Part[] = [];
  for (const name of ((await listKernelFolder(root, signal)) ?? []).slice(0, maxDrives)) {
    const drive = await readDrive(join(root, name), name, signal);
    if (drive === null) continue;
    const use = readUse(drive);
    // The state is read last: it changes before the kernel removes the block devices.
    const state = await orProblem(readKernelFile(join(root, name, "state"), signal));
    if (state instanceof ProbeError) drives.push({ ...drive, size: null });
    else if (state?.trim() === "dead") drives.push({ ...drive, use, size: 0 });
    else if (!state?.startsWith("deleting") && isPresent(join(root, name))) drives.push({ ...drive, use });
  }
  return drives;
}

async function readDrive(folder: string, name: string, signal: AbortSignal): Promise<Part | null> {
  const read = async (file: string): Promise<string> =>
    (await readIfPossible(join(folder, file), signal))?.trim() ?? "";
  const [serial, model, transport] = [await read("serial"), await read("model"), await read("transport")];
  const isRemovable = (await read("device/removable")) === "removable";
  if ((transport !== "" && transport !== "pcie") || isRemovable || attached.test(model)) return null;
  const spaces =
    (await listKernelFolder(folder, signal))?.filter((entry) => /^nvme\d+(c\d+)?n\d+$/.test(entry)) ?? [];
  const sectors = await Promise.all(spaces.map(async (space) => parseCount(await read(`${space}/size`))));
  const bytes = sectors.reduce<number>((sum, count) => sum + (count ?? 0), 0) * sectorBytes;
  const size = sectors.includes(null) ? null : bytes || 1;
  return { id: serial || name, place: (await read("address")) || name, name, model, size };
}
