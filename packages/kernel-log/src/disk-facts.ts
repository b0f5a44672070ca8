import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { DiskFacts } from "./core/volumes.ts";

/** In the path of a device: iSCSI, Fibre Channel, NVMe over a network, and block devices that are one. */
const remotePath = /\/(?:session\d+|rport-[^/]+|nvme-fabrics|[nr]bd\d+|drbd\d+)(?:\/|$)/;
const cloudModel = /Elastic Block Store|PersistentDisk|nvme_card-pd|BlockVolume|MSFT NVMe Accelerator/;
const ofPod = /\/(?:pods\/[^/]+\/volume|plugins\/kubernetes\.io\/)/;
const maxDepth = 4;

/** Whose disk or partition it is. The kernel answers all of it from memory, also for a disk that hangs. */
export function readDiskFacts(procRoot: string, sysRoot: string, name: string): DiskFacts {
  if (!/^\w[\w-]*$/.test(name)) return {};
  const folder = attempt(() => realpathSync(join(sysRoot, "class/block", name)));
  const isRemote = folder === undefined ? undefined : isRemoteDisk(folder, maxDepth);
  const numbers = folder === undefined ? [] : deviceNumbers(folder, maxDepth);
  // In a pod, only the first process of the host has the mounts of the host.
  const mounts = (read(join(procRoot, "1/mountinfo")) || read(join(procRoot, "self/mountinfo")))
    .split("\n")
    .map((line) => line.split(" "))
    // A disk that is gone has no number any more, and Btrfs gives its mounts another one.
    .filter((fields) => numbers.includes(fields[2] ?? "") || fields.at(-2) === `/dev/${name}`);
  const mountedBy = mounts.every((fields) => ofPod.test(fields[4] ?? "")) ? "pods" : "host";
  return { ...(isRemote === undefined ? {} : { isRemote }), ...(mounts.length === 0 ? {} : { mountedBy }) };
}

/** Of a disk and of those that lie on it, such as an encrypted one. */
function deviceNumbers(folder: string, depth: number): readonly string[] {
  const holders = depth === 0 ? [] : (attempt(() => readdirSync(join(folder, "holders"))) ?? []);
  return [
    read(join(folder, "dev")).trim(),
    ...holders.flatMap((name) => deviceNumbers(join(folder, "holders", name), depth - 1)),
  ].filter((number) => number !== "");
}

/** Undefined for a disk of a hypervisor or of several paths, which may be either. */
function isRemoteDisk(folder: string, depth: number): boolean | undefined {
  const model = read(join(folder, "device/model")) || read(join(folder, "../device/model"));
  if (remotePath.test(folder) || cloudModel.test(model)) return true;
  const below = (attempt(() => readdirSync(join(folder, "slaves"))) ?? []).map((name) => {
    const path = attempt(() => realpathSync(join(folder, "slaves", name)));
    return path === undefined || depth === 0 ? undefined : isRemoteDisk(path, depth - 1);
  });
  if (below.length > 0) return below.includes(false) ? false : below.every(Boolean) || undefined;
  return /\/(?:virtual|virtio\d+|VMBUS[^/]*|vbd-\d+)\//.test(folder) ? undefined : false;
}

function read(path: string): string {
  return attempt(() => readFileSync(path, "utf8")) ?? "";
}

/** The disk may go away between two reads. */
function attempt<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}
