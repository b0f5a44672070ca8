import { readlinkSync } from "node:fs";
import { join } from "node:path";
import type { Fault } from "@ringrift/protocol";
import type { Check, Started } from "../check.ts";
import { listKernelFolder, readIfPossible } from "../kernel-file.ts";
import { createProgramRunner } from "../program-run.ts";
import { type DriveHealth, driveFault, parseDriveHealth } from "./drive-health.ts";

const askEverySeconds = 3600;
const daySeconds = 86_400;
/** The first run asks all, and stops beginning new questions after this time. */
const mostSeconds = 15;
const timeoutMs = 10_000;

interface KnownDrive {
  readonly askedAt: number;
  /** Null where it said nothing, as one that sleeps or that a RAID controller hides. */
  readonly health: DriveHealth | null;
  /** When errors came, and how many. */
  readonly errors: readonly { readonly atSeconds: number; readonly count: number }[];
}

export interface DriveHealthOptions {
  readonly hostRoot: string;
  readonly sysRoot: string;
  readonly nowSeconds: () => number;
  /** Only root may ask drives. */
  readonly isRoot?: boolean;
  /** Replaced by tests. */
  readonly programs?: { readonly smartctl: string; readonly nvme: string };
}

export const driveHealthCheck: Check<DriveHealthOptions> = {
  name: "drive-health",
  title: "Health of drives",
  reads: "smartctl, or nvme, for each drive of the host once an hour: what the drive says of itself",
  intervalSeconds: 120,
  keepsInterval: true,
  timeoutSeconds: 30,
  startsProgram: true,
  cost: "20 ms a drive and hour, in the program",
  faults: ["drive_failing"],
  readings: [],
  start,
};

function start(options: DriveHealthOptions): Started {
  const { hostRoot, sysRoot, nowSeconds, isRoot = process.getuid?.() === 0 } = options;
  const { smartctl, nvme } = options.programs ?? { smartctl: "smartctl", nvme: "nvme" };
  const askAny = createProgramRunner({ program: smartctl, timeoutMs, nowSeconds });
  const askNvme = createProgramRunner({ program: nvme, timeoutMs, nowSeconds });
  let known: ReadonlyMap<string, KnownDrive> = new Map();

  /** What the drive says; undefined where no program is there to ask it. */
  async function ask(name: string, signal: AbortSignal): Promise<DriveHealth | null | undefined> {
    const device = join(hostRoot, "dev", name);
    // smartctl finds the type of a drive only by a path that begins with /dev/.
    const type = hostRoot === "/" ? [] : ["-d", name.startsWith("nvme") ? "nvme" : "sat,auto"];
    // A SAS drive has its error counters in this log.
    const log = name.startsWith("nvme") ? [] : ["-l", "error"];
    // A disk that sleeps is not woken. Whatever the exit code says stands in the JSON as well.
    const run = await askAny(
      ["--json=c", "-n", "standby", "-i", "-H", ...log, "-A", ...type, device],
      signal,
    );
    if (run.kind === "exited") return parseDriveHealth(run.stdout);
    if (run.kind !== "missing") return null;
    if (!name.startsWith("nvme")) return undefined;
    const own = await askNvme(["smart-log", device, "-o", "json"], signal);
    return own.kind === "missing" ? undefined : own.kind === "exited" ? parseDriveHealth(own.stdout) : null;
  }

  return {
    async check(signal) {
      const none = (reason: string) => ({
        judgement: { faults: [], absence: "not_applicable" as const, reason },
      });
      if (!isRoot) return none("only root may ask drives for their health");
      const names = await listDrives(sysRoot, signal);
      const next = new Map([...known].filter(([name]) => names.includes(name)));
      const startedAt = nowSeconds();
      const isFirst = known.size === 0;
      for (const name of names) {
        const before = next.get(name);
        if (before !== undefined && startedAt - before.askedAt < askEverySeconds) continue;
        const health = await ask(name, signal);
        if (health === undefined) continue;
        next.set(name, nextKnown(before, health, nowSeconds()));
        // One a run, so that later ones are spread over the hour.
        if (!isFirst || nowSeconds() - startedAt > mostSeconds) break;
      }
      known = next;
      const told = [...next].flatMap(([name, { health, errors }]) =>
        health === null ? [] : { name, health, errors },
      );
      if (told.length === 0) return none(whyNoneTells(names, next));
      const faults = told.flatMap(({ name, health, errors }): Fault[] => {
        const count = errors.reduce((sum, one) => sum + one.count, 0);
        return [driveFault(name, health, count) ?? []].flat();
      });
      const reason = told.length === 1 ? "1 drive is well" : `${told.length} drives are well`;
      return { judgement: { faults, reason, details: { drives: told } } };
    },
  };
}

/** A drive is known once a program has asked it, and the first run asks all that it can. */
function whyNoneTells(names: readonly string[], known: ReadonlyMap<string, KnownDrive>): string {
  if (names.length === 0 || known.size > 0) return "no drive tells its health here, as in a virtual machine";
  const missing = names.some((name) => name.startsWith("nvme")) ? "smartctl and nvme are" : "smartctl is";
  return `${missing} not installed; install smartmontools to check the drives`;
}

function nextKnown(last: KnownDrive | undefined, health: DriveHealth | null, now: number): KnownDrive {
  // A drive that replaces another gets its name, but not its errors.
  const before = health === null || health.serial === last?.health?.serial ? last : undefined;
  const recent = (before?.errors ?? []).filter(({ atSeconds }) => now - atSeconds < daySeconds);
  const count = (health?.errors ?? 0) - (before?.health?.errors ?? health?.errors ?? 0);
  return {
    askedAt: now,
    // One that sleeps now is as it was.
    health: health ?? before?.health ?? null,
    errors: count > 0 ? [...recent, { atSeconds: now, count }] : recent,
  };
}

/** Drives that are built in: no USB, no iSCSI, and none of a virtual machine. */
async function listDrives(sysRoot: string, signal: AbortSignal): Promise<readonly string[]> {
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
