import type { HostParts } from "@ringrift/probe-kit";
import {
  byteText,
  listEntries,
  type MountedDevice,
  type Part,
  readMountedDevices,
  type SharedStorage,
  type ShortPart,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault, faultCatalog } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { shortPath } from "../host/disk-space.ts";
import { isTenants } from "../host/mounts.ts";
import { cardAt, isLent, type Slots } from "./cards.ts";
import { isBtrfsMirror, readDependentDevices, readLostDevices, readPciPort } from "./drive-topology.ts";
import { readDrives } from "./drives.ts";

const maxMounts = 32;

export interface CheckedDrives {
  readonly drives: readonly Part[];
  /** A lost drive has the `use` from when it last worked. A drive that only shrank has none. */
  readonly short: readonly ShortPart[];
  /** A drive was lost while this agent was running, so it is not merely slow to start. */
  readonly sawLoss: boolean;
}

/** Compares the NVMe drives with the baseline, and publishes the devices of the lost ones. */
export function createDriveCheck(
  sysRoot: string,
  parts: HostParts,
  lostDevices: SharedStorage["lostDevices"],
): (mountTable: string, slots: Slots, signal: AbortSignal) => Promise<CheckedDrives> {
  let seen: ReadonlySet<string> = new Set();
  const baselineOf = (drive: Part): Part | undefined =>
    parts.known("drive").find(({ id }) => id === drive.id);

  function readUse(drive: Part, mounted: readonly MountedDevice[]): Part["use"] {
    const isMirror = (name: string): boolean =>
      mounted.some((each) => each.name === name) && isBtrfsMirror(sysRoot, name);
    const devices = readDependentDevices(sysRoot, drive.name).filter((name) => !isMirror(name));
    const mounts = mounted
      .flatMap(({ name, mountPoints }) => (devices.includes(name) ? mountPoints : []))
      .filter((path) => !isTenants(path) && path.length <= 300);
    const before = baselineOf(drive)?.use;
    const unmounted = [...(before?.mounts ?? []), ...(before?.unmounted ?? [])].filter(
      (path) =>
        parts.known("mount").some(({ id }) => id === path) &&
        !mounted.some(({ mountPoints }) => mountPoints.includes(path)),
    );
    return {
      devices,
      mounts: [...new Set(mounts)].slice(0, maxMounts),
      unmounted: unmounted.slice(0, maxMounts),
      port: readPciPort(sysRoot, drive.place),
    };
  }

  return async (mountTable, slots, signal) => {
    const mounted = readMountedDevices(mountTable, sysRoot);
    const drives = await readDrives(sysRoot, (drive) => readUse(drive, mounted), signal);
    const lent = slots.cards.filter(isLent);
    const short = parts
      .update("drive", drives)
      .filter(({ part }) => cardAt(part.place, lent) === undefined)
      .map((drive) => {
        const use = isLost(drive) ? (baselineOf(drive.part) ?? drive.part).use : undefined;
        return { ...drive, part: { ...drive.part, use } };
      });
    const lost = short.filter(isLost);
    const devices = lost.flatMap(({ part }) => readLostDevices(sysRoot, part));
    if (devices.join() !== lostDevices.current.join()) lostDevices.current = devices;
    const lostSinceStart = lost.map(({ part }) => part).filter(({ id }) => seen.has(id));
    const working = drives.filter(({ id }) => !lost.some(({ part }) => part.id === id));
    seen = new Set([...working, ...lostSinceStart].map(({ id }) => id));
    return { drives, short, sawLoss: lostSinceStart.length > 0 };
  };
}

/** Changes when a drive is added or removed. */
export function listControllers(sysRoot: string): string {
  return listEntries(sysRoot, "class/nvme").join();
}

/** Missing, failed, or without any namespace. */
function isLost({ now }: ShortPart): boolean {
  return now === null || now <= 1;
}

export function driveFault({ part: { id, name, place, model, use }, wanted, now }: ShortPart): Fault {
  const problem =
    now === null
      ? `is missing (${byteText(wanted)})`
      : now === 0
        ? "has failed"
        : `shrank from ${byteText(wanted)} to ${byteText(now)}`;
  const summary = `NVMe drive ${name} ${problem}`;
  const evidence = `${model}, serial number ${id}, at ${place}`;
  const mounts = use?.mounts ?? [];
  if (mounts[0] === undefined) return createFault("drive_missing", `drive:${id}`, summary, { evidence });
  return createFault("drive_missing", `drive:${id}`, `${summary}; it held ${shortPath(mounts[0])}`, {
    severity: "critical",
    remedy: [advise.drain(), ...faultCatalog.drive_missing.remedy],
    evidence: `${evidence}; mounted at ${mounts.join(", ")}`,
  });
}
