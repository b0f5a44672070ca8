// core: pure
import type { Drain } from "@ringrift/protocol";
import type { OutOfService } from "@ringrift/protocol/internal";
import type { ScheduledNode } from "../adapter.ts";
import { isManualReason, readReason } from "../drain-mark.ts";
import { unknownJobs } from "../job-count.ts";
import { type Gres, parseGres } from "./gres.ts";

export interface SlurmNode {
  readonly name: string;
  /** The base state and its flags. */
  readonly states: readonly string[];
  readonly configured: Gres;
  readonly used: Gres;
  /** The allocated CPUs, memory and GRES, to detect changes. */
  readonly counters: string;
  /** Advances when the last running job ends or is suspended. */
  readonly lastBusy: string;
  /** The GPUs, CPUs and memory that are drained individually. */
  readonly drainedTres?: string;
  readonly reason: string;
  readonly user: string;
  readonly since: number | null;
  readonly resumesAfter?: ScheduledNode["resumesAfter"];
}

export type SlurmNodes = ReadonlyMap<string, SlurmNode>;

/** Slurm issues a requested reboot within this time, and the clocks can differ. */
const rebootRequestSeconds = 60;

/** Before version 21.08, these flags are suffixes of the base state. */
const suffixFlags: Readonly<Record<string, string>> = {
  "*": "NOT_RESPONDING",
  $: "MAINTENANCE",
  "@": "REBOOT_REQUESTED",
  "^": "REBOOT_ISSUED",
};

/**
 * Parses a line of `scontrol --details --oneliner show nodes`, which unlike sinfo shows all state flags.
 *
 * @param marker Precedes each timestamp, and so marks the end of the reason.
 */
export function parseNode(record: string, marker: string): SlurmNode | null {
  // Its reasons are free text, which must not be read as fields.
  const [tresField = "", drainedTres] = / DrainedTRES=(.*?\))(?= +[A-Z]\w*=|\s*$)/.exec(record) ?? [];
  const line = record.replace(tresField, "");
  const [fields = ""] = line.split(/ (?:Reason|Comment|Extra)=/, 1);
  const field = (key: string): string => new RegExp(`(?:^| )${key}=(\\S*)`).exec(fields)?.[1] ?? "";
  const states = field("State").match(/[A-Z_]+|[*$@^]/g);
  if (!line.startsWith("NodeName=") || states === null) return null;
  const text = line.slice(fields.length);
  const [, reason = "none", user = "", since] =
    new RegExp(`^ Reason=(.*) \\[([^[]*)@${marker}(\\d+)\\]`, "s").exec(text) ??
    /^ Reason=(.*)/.exec(text) ??
    [];
  // `scontrol reboot ASAP` also sets a next state.
  const resumesAfter = /^(?!$|DOWN)/.test(field("NextState"))
    ? "reboot"
    : field("ResumeAfterTime").startsWith(marker) && "timer";
  return {
    ...(resumesAfter && { resumesAfter }),
    ...(drainedTres && { drainedTres }),
    name: field("NodeName"),
    states: states.map((state) => suffixFlags[state] ?? state),
    configured: parseGres(field("Gres")),
    used: parseGres(field("GresUsed")),
    counters: ["CPUAlloc", "AllocMem", "GresUsed"].map(field).join(),
    lastBusy: field("LastBusyTime").replace(marker, ""),
    reason,
    user: user.slice(0, 100),
    since: since === undefined ? null : Number(since),
  };
}

export function hasState({ states }: SlurmNode, ...names: string[]): boolean {
  return names.some((name) => states.includes(name));
}

/** True for an unfamiliar state. A node that is not busy can still have suspended jobs. */
export function isBusy(node: SlurmNode): boolean {
  return hasState(node, "COMPLETING") || !hasState(node, "IDLE", "DOWN", "REBOOT");
}

/** Whether the node's jobs may have changed between two readings. */
export function hasJobActivity(before: SlurmNode | undefined, now: SlurmNode): boolean {
  return (
    before?.counters !== now.counters || before.lastBusy !== now.lastBusy || isBusy(before) !== isBusy(now)
  );
}

export function hasPendingReboot(node: SlurmNode): boolean {
  return hasState(node, "REBOOT", "REBOOT_REQUESTED", "REBOOT_ISSUED");
}

/** After a crash, slurmctld can wait for a boot that is over. A later reboot would have renewed the reason's time. */
export function hasMissedBoot(node: SlurmNode, finishedRebootAt: number | undefined): boolean {
  if (finishedRebootAt === undefined || node.since === null) return false;
  return hasState(node, "REBOOT_ISSUED") && node.since <= finishedRebootAt + rebootRequestSeconds;
}

export function isUnresponsive(node: SlurmNode): boolean {
  return hasState(node, "NOT_RESPONDING") && !hasState(node, "POWERING_UP", "POWERING_DOWN", "POWERED_DOWN");
}

export function acceptsJobs(node: SlurmNode): boolean {
  return (
    hasState(node, "IDLE", "ALLOCATED", "MIXED") &&
    !hasState(node, "DRAIN", "MAINT", "MAINTENANCE", "REBOOT_ISSUED") &&
    downState(node) === null
  );
}

/** POWER_DOWN is only a request, and jobs may still be running. A broken physical node still needs repair when it is off. */
export function isLeaving(node: SlurmNode): boolean {
  return (
    hasState(node, "POWERING_DOWN", "POWERED_DOWN") &&
    (hasState(node, "CLOUD") || !hasState(node, "DOWN", "DRAIN", "FAIL"))
  );
}

/** Describes a node that does not accept jobs. */
export function outOfService(node: SlurmNode): OutOfService {
  const isScheduled = hasState(node, "MAINT", "MAINTENANCE", "FUTURE", "POWER_DOWN", "POWERING_UP");
  const { reason } = readReason(node.reason, "");
  return {
    node: node.name,
    reason:
      (reason !== "none" && reason) ||
      (downState(node) ??
        (hasState(node, "MAINT", "MAINTENANCE") ? "maintenance reservation" : "no reason given")),
    isPlanned: isScheduled || isLeaving(node) || isManualReason(node.reason),
    isRebooting: hasPendingReboot(node),
    isBusy: hasState(node, "ALLOCATED", "MIXED") && !isUnresponsive(node),
    isUnresponsive: isUnresponsive(node) && !hasPendingReboot(node),
  };
}

/** The job count is left unknown. */
export function scheduledNode(node: SlurmNode): ScheduledNode {
  const { name, reason, user, since, resumesAfter } = node;
  const state = downState(node);
  const drain: Drain = { node: name, scheduler: "slurm", ...readReason(reason, user), since, ...unknownJobs };
  if (hasState(node, "DRAIN"))
    return { name, drain, isDown: state !== null, ...(resumesAfter && { resumesAfter }) };
  if (state === null) return { name, drain: null, isDown: false };
  // Before version 23.11.6, a reboot timeout replaces a repair's drain.
  const { repairBoot, ...rest } = drain;
  const down =
    repairBoot !== undefined && state === "down" && reason.includes("reboot timed out")
      ? drain
      : { ...rest, alert: null, reason: reason === "none" ? "" : drain.reason };
  return { name, drain: null, isDown: true, down: { ...down, state } };
}

/** A drained node can stay DOWN after it has booted, so only its other flags count. */
function downState(node: SlurmNode): string | null {
  if (hasState(node, "INVALID_REG", "INVAL")) return "invalid";
  if (hasPendingReboot(node) && !hasState(node, "ALLOCATED", "MIXED")) return "rebooting";
  if (!hasState(node, "DRAIN")) {
    if (hasState(node, "FAIL")) return isBusy(node) ? "failing" : "failed";
    if (hasState(node, "DOWN")) return "down";
    if (hasState(node, "FUTURE")) return "future";
  }
  return isUnresponsive(node) || hasState(node, "UNKNOWN") ? "not responding" : null;
}
