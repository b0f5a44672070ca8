import { readlinkSync } from "node:fs";
import { join } from "node:path";
import { createProgramRunner, listKernelFolder, readIfPossible } from "@ringrift/probe-kit/internal";

export interface DriveQueryOptions {
  readonly hostRoot: string;
  readonly nowSeconds: () => number;
  /** Replaced by tests. */
  readonly programs?: { readonly smartctl: string; readonly nvme: string };
}

/** Returns the output of smartctl or nvme for a drive: empty if the query failed, null if neither is installed. Needs root. */
export type QueryDrive = (name: string, signal: AbortSignal) => Promise<string | null>;

export function createDriveQuery({ hostRoot, nowSeconds, programs }: DriveQueryOptions): QueryDrive {
  const limits = { timeoutMs: 10_000, maxOutputBytes: 256 * 1024, nowSeconds };
  const smartctl = createProgramRunner({ program: programs?.smartctl ?? "smartctl", ...limits });
  const nvme = createProgramRunner({ program: programs?.nvme ?? "nvme", ...limits });
  return async (name, signal) => {
    const [device, isNvme] = [join(hostRoot, "dev", name), name.startsWith("nvme")];
    // smartctl finds the type of a drive only by a path that begins with /dev/.
    const type = hostRoot === "/" ? [] : ["-d", isNvme ? "nvme" : "sat,auto"];
    // A SAS drive has its error counters in this log.
    const log = isNvme ? [] : ["-l", "error"];
    // A disk in standby is not woken. The JSON repeats everything that the exit code says.
    let run = await smartctl(
      ["--json=c", "-n", "standby", "-i", "-H", ...log, "-A", ...type, device],
      signal,
    );
    if (run.kind === "missing" && isNvme) run = await nvme(["smart-log", device, "-o", "json"], signal);
    if (run.kind === "missing") return null;
    return run.kind === "exited" ? run.stdout : "";
  };
}

/** Drives that are built in: no USB, no iSCSI, and none of a virtual machine. */
export async function listDrives(sysRoot: string, signal: AbortSignal): Promise<readonly string[]> {
  const folder = join(sysRoot, "class/block");
  const names = (await listKernelFolder(folder, signal)) ?? [];
  const drives = new Set<string>();
  for (const name of names) {
    const [, controller] = /^(nvme\d+)n\d+$/.exec(name) ?? [];
    if (controller === undefined && !/^sd[a-z]+$/.test(name)) continue;
    const isRemovable = (await readIfPossible(join(folder, name, "removable"), signal))?.trim() === "1";
    if (!isRemovable && !/\/(?:usb|session)\d/.test(linkTarget(join(folder, name))))
      drives.add(controller ?? name);
  }
  return [...drives];
}

function linkTarget(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}
