// core: pure

import type { Judgement } from "@ringrift/probe-kit/internal";
import { advise } from "@ringrift/protocol/internal";
import { type DriveHealth, driveFault, parseDriveHealth } from "./drive-health.ts";

const daySeconds = 86_400;
/** A single query can time out under load. */
const lastingFailures = 2;

export interface KnownDrive {
  readonly askedAt: number;
  /** The last that it reported; null if it never did, as behind a RAID controller. */
  readonly health: DriveHealth | null;
  /** When errors came, and how many. */
  readonly errors: readonly { readonly atSeconds: number; readonly count: number }[];
  /** Consecutive queries without health data. Standby is no failure. */
  readonly failures: number;
  /** smartctl or nvme was installed at the last query. */
  readonly hasTool: boolean;
}

/** @param output Of smartctl or nvme; null if neither is installed. */
export function nextKnown(last: KnownDrive | undefined, output: string | null, now: number): KnownDrive {
  const health = parseDriveHealth(output ?? "");
  const hasFailed = health === null && !/Device is in (?:STANDBY|SLEEP)/.test(output ?? "");
  // A drive that replaces another gets its name, but not its errors.
  const before = health === null || health.serial === last?.health?.serial ? last : undefined;
  const recent = (before?.errors ?? []).filter(({ atSeconds }) => now - atSeconds < daySeconds);
  const count = (health?.errors ?? 0) - (before?.health?.errors ?? health?.errors ?? 0);
  return {
    askedAt: now,
    health: health ?? before?.health ?? null,
    errors: count > 0 ? [...recent, { atSeconds: now, count }] : recent,
    failures: hasFailed ? (last?.failures ?? 0) + 1 : 0,
    hasTool: output !== null,
  };
}

/** A drive without current data keeps its last fault, and never counts as healthy. */
export function judgeDrives(names: readonly string[], known: ReadonlyMap<string, KnownDrive>): Judgement {
  const reported = [...known].flatMap(([name, { health, errors, failures }]) =>
    health === null ? [] : { name, health, errors, failures },
  );
  const faults = reported.flatMap(({ name, health, errors }) => {
    const count = errors.reduce((sum, one) => sum + one.count, 0);
    return driveFault(name, health, count) ?? [];
  });
  const current = reported.filter(({ failures }) => failures === 0).map(({ name }) => name);
  const unmonitored = names.filter((name) => !current.includes(name));
  const found = { faults, details: { drives: reported, unmonitored } };
  const silent = reported.filter(({ failures }) => failures >= lastingFailures).map(({ name }) => name);
  if (silent.length > 0)
    return {
      ...found,
      absence: "unknown",
      reason: `${silent.join(", ")} stopped reporting SMART data`,
      remedy: [advise.task("Run smartctl -a on the drive as root, and check the kernel log for I/O errors.")],
    };
  const gap = whyUnmonitored(unmonitored, known);
  if (current.length === 0) return { ...found, absence: "not_applicable", reason: gap };
  const healthy = current.length === 1 ? "1 drive healthy" : `${current.length} drives healthy`;
  return { ...found, reason: unmonitored.length === 0 ? healthy : `${healthy}; ${gap}` };
}

function whyUnmonitored(names: readonly string[], known: ReadonlyMap<string, KnownDrive>): string {
  if (names.length === 0) return "no drives report SMART data (typical in a virtual machine)";
  const withoutTool = names.filter((name) => known.get(name)?.hasTool === false);
  if (withoutTool.length === 0) return `no SMART data from ${names.join(", ")}`;
  const missing = withoutTool.some((name) => name.startsWith("nvme"))
    ? "smartctl and nvme are"
    : "smartctl is";
  return `${missing} not installed; install smartmontools to check the drives`;
}
