// core: pure

import { fieldsOf, type Judgement } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, shellWord } from "@ringrift/protocol/internal";

/** A RAID array of Linux as /proc/mdstat shows it. */
export interface RaidArray {
  readonly name: string;
  /** `broken`: data cannot be read. `container` holds other arrays and is never active itself. */
  readonly state: "active" | "inactive" | "broken" | "container";
  /** Empty for an inactive one. */
  readonly level: string;
  /** Drives that it should have, and those in use; null where it has no spare copy, as RAID 0. */
  readonly drives: { readonly wanted: number; readonly used: number } | null;
  readonly failed: readonly string[];
  /** "recovery 8.5%", while it restores a copy. A check of its data is none. */
  readonly rebuild: string | null;
}

export function parseArrays(text: string): readonly RaidArray[] {
  // Each array has a line that begins with its name, and indented ones.
  return text.split(/\n(?=\S)/).flatMap((block): RaidArray[] => {
    const [, name, state, rest = ""] = /^(md\S*) : (active|inactive|broken)\b(.*)/.exec(block) ?? [];
    if (name === undefined) return [];
    const members = fieldsOf(rest);
    const [, wanted, used] = /\[(\d+)\/(\d+)\]/.exec(block) ?? [];
    const [, operation, done] = /\b(recovery|reshape|resync)\s*=\s*([\d.]+%|\w+)/.exec(block) ?? [];
    return [
      {
        name,
        state: /super external:[a-z]/.test(block) ? "container" : (state as "active"),
        level: members.find((word) => /^[a-z][a-z0-9]*$/.test(word)) ?? "",
        drives: wanted === undefined ? null : { wanted: Number(wanted), used: Number(used) },
        failed: members.flatMap((word) => /^(.+)\[\d+\].*\(F\)/.exec(word)?.[1] ?? []),
        rebuild: operation === "recovery" ? `${done}` : null,
      },
    ];
  });
}

/** How many drives an array can lose before its data is gone. Of RAID 10 it depends on which. */
const spareCopies: Readonly<Record<string, number>> = { raid4: 1, raid5: 1, raid6: 2 };

/** A ZFS pool with its state as `zpool status` names it. */
export interface ZfsPool {
  readonly name: string;
  readonly state: string;
}

/**
 * @param accepted How many drives each array had when an operator called it right, by its name.
 * @param worked Names of the arrays that this host has seen active.
 */
export function judgeArrays(
  arrays: readonly RaidArray[],
  pools: readonly ZfsPool[],
  accepted: ReadonlyMap<string, number> = new Map(),
  worked: ReadonlySet<string> = new Set(),
): Judgement {
  const count = arrays.filter(({ state }) => state !== "container").length + pools.length;
  if (count === 0)
    return { faults: [], absence: "not_applicable", reason: "no RAID arrays or ZFS pools found" };
  return {
    faults: [
      ...arrays.flatMap((array) =>
        arrayFault(array, accepted.get(array.name) ?? null, worked.has(array.name)),
      ),
      ...pools.flatMap(poolFault),
    ],
    reason: count === 1 ? "1 array healthy" : `${count} arrays healthy`,
    details: { arrays: arrays.map((array) => ({ ...array })), pools: pools.map((pool) => ({ ...pool })) },
  };
}

function arrayFault(array: RaidArray, accepted: number | null, hasWorked: boolean): Fault[] {
  const { name, state, level, drives, failed } = array;
  const subject = `array:${name}`;
  const names = failed.join(", ");
  const evidence = failed.length === 0 ? {} : { evidence: `Failed: ${names}` };
  if (state === "container") return [];
  if (state === "inactive") {
    // Drives that come from another host often bring an array that nobody starts.
    const severity = hasWorked ? "critical" : "info";
    const remedy = [
      advise.task(
        `Run: mdadm --detail /dev/${shellWord(name)}; mdadm --assemble --scan. Drives may be missing.`,
      ),
    ];
    return [
      createFault("array_degraded", subject, `RAID array ${name} is inactive`, {
        severity,
        remedy,
        ...evidence,
      }),
    ];
  }
  const { wanted = 0, used = 0 } = drives ?? {};
  const missing = wanted - used;
  // Without copies, one drive is enough.
  const isLost = drives === null ? failed.length > 0 : used === 0 || missing > (spareCopies[level] ?? wanted);
  if (state === "broken" || isLost) {
    const summary = `RAID array ${name} has lost too many drives and is unreadable`;
    const remedy = [
      advise.drain(),
      advise.service("Check the drive cables and controller before writing to any of the drives."),
    ];
    return [
      createFault("array_degraded", subject, summary, {
        severity: "critical",
        remedy,
        ...evidence,
      }),
    ];
  }
  if (missing > 0 && (accepted === null || used < accepted)) return [degradedFault(array, used, wanted)];
  if (failed.length === 0) return [];
  const summary = `RAID array ${name} replaced a failed drive with a spare: ${names}`;
  return [
    createFault("array_degraded", subject, summary, { remedy: [advise.task(`Replace drive ${names}.`)] }),
  ];
}

function degradedFault({ name, failed, rebuild }: RaidArray, used: number, wanted: number): Fault {
  const summary = `RAID array ${name} is degraded (${used} of ${wanted} drives)`;
  const evidence = failed.length === 0 ? {} : { evidence: `Failed: ${failed.join(", ")}` };
  if (rebuild === null) {
    const remedy = [
      advise.task("Replace the drive soon: another failure could cause data loss."),
      advise.accept(`${name} is intentionally degraded`),
    ];
    return createFault("array_degraded", `array:${name}`, summary, {
      remedy,
      ...evidence,
    });
  }
  return createFault(
    "array_degraded",
    `array:${name}`,
    `${summary} and rebuilding${rebuild.endsWith("%") ? ` (${rebuild} done)` : ""}`,
    {
      // Without a failed drive, somebody has put in a new one, or the array is new.
      severity: failed.length === 0 ? "info" : "warning",
      remedy: [advise.task("Wait for the rebuild to finish, then replace the failed drives.")],
      ...evidence,
    },
  );
}

function poolFault({ name, state }: ZfsPool): Fault[] {
  if (state === "ONLINE") return [];
  const isDegraded = state === "DEGRADED";
  const summary = isDegraded
    ? `ZFS pool ${name} is degraded`
    : `ZFS pool ${name} is unavailable (state ${state})`;
  return [
    createFault("array_degraded", `array:${name}`, summary, {
      severity: isDegraded ? "warning" : "critical",
      remedy: isDegraded
        ? [advise.task(`Run: zpool status ${shellWord(name)}. Replace the failed drive.`)]
        : [
            advise.task(
              `Run: zpool status ${shellWord(name)}. Reconnect the drives, then run: zpool clear ${shellWord(name)}`,
            ),
          ],
    }),
  ];
}
