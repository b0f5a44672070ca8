import { readlinkSync } from "node:fs";
import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { followLinks, type HostTrees, listKernelFolder } from "@ringrift/probe-kit/internal";

export type UnitRoots = Pick<HostTrees, "etcRoot" | "runRoot" | "hostRoot">;

/** Tells which of some units systemd starts at boot. */
export function createEnabledUnits(
  units: readonly string[],
  { etcRoot, runRoot, hostRoot }: UnitRoots,
): (signal: AbortSignal) => Promise<readonly string[]> {
  const own = join(etcRoot, "systemd/system");
  const folders = [
    ...["multi-user", "default", "sysinit"].map((target) => join(own, `${target}.target.wants`)),
    // Systems whose /etc is made at boot, such as Bottlerocket and Flatcar, enable their units here.
    ...[runRoot, join(etcRoot, "../usr/lib")].map((root) =>
      join(root, "systemd/system/multi-user.target.wants"),
    ),
  ].map((folder) => followLinks(hostRoot, folder));

  /** An enabled unit is a link to the unit's file, which is gone with its package. */
  const leadsToFile = (link: string): boolean => isPresent(followLinks(hostRoot, link));

  return async (signal) => {
    const enabled = new Set<string>();
    for (const folder of folders)
      for (const name of (await listKernelFolder(folder, signal).catch(() => null)) ?? [])
        if (units.includes(name) && leadsToFile(join(folder, name))) enabled.add(name);
    return units.filter((name) => enabled.has(name));
  };
}

/** Somebody has forbidden systemd to start the unit, as a package that the GPU operator replaces. */
export function isMasked(unit: string, { etcRoot, hostRoot }: UnitRoots): boolean {
  try {
    return readlinkSync(join(followLinks(hostRoot, join(etcRoot, "systemd/system")), unit)) === "/dev/null";
  } catch {
    return false;
  }
}
