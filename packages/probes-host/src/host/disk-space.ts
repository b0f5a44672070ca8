// core: pure

import {
  asLostDriveNote,
  byteText,
  imageAdvice,
  type Judgement,
  type Measure,
  noResult,
  percent,
  podDriveAdvice,
  withEvidence,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, shellWord, withRemedy } from "@ringrift/protocol/internal";
import { joinSharedSpace } from "../storage/shared-space.ts";
import type { CheckedMount, MountAnswer, Space } from "./checked-mount.ts";
import { isInMemory, isTenants } from "./mounts.ts";

interface SpaceLimit {
  readonly ratio: number;
  readonly bytes: number;
}

/** Limits of free space. A big disk at 9 % has room for days, so share and amount must be low. */
export const low: SpaceLimit = { ratio: 0.1, bytes: 20 * 1024 ** 3 };
export const nearlyFull: SpaceLimit = { ratio: 0.03, bytes: 2 * 1024 ** 3 };
export const lowInodeRatio = 0.05;
/** Time in which a person can still free space. */
export const soonSeconds = 4 * 3600;

/** A busy disk may take seconds for an answer. One that takes this long is broken. */
export const hungSeconds = 30;
const lookAgainSeconds = 15;

/** Whether an answer that is missing says something of the disk yet. */
function isLate(answer: MountAnswer): boolean {
  return answer.kind === "hung" && (answer.isFirstLook || answer.afterSeconds < hungSeconds);
}

/** How soon to check again, since a busy disk looks like a broken one; undefined for no need. */
export function nextLookSeconds(checked: readonly CheckedMount[]): number | undefined {
  return checked.some(({ answer }) => isLate(answer)) ? lookAgainSeconds : undefined;
}

/** Judges every mount on its own. `skipped`: mounts beyond the limit, which were not read. */
export function judgeDisks(
  checked: readonly CheckedMount[],
  skipped = 0,
  lostDevices: readonly string[] = [],
): Judgement {
  if (checked.length === 0)
    return { faults: [], absence: "not_applicable", reason: "no block-device file systems are mounted" };
  return {
    faults: joinSharedSpace(checked).flatMap((one) =>
      lostDevices.includes(one.device?.name ?? "")
        ? faultsOf(one).map(asLostDriveNote)
        : faultsOf(one).map((fault) => asTenantFault(fault, one) ?? byUse(fault, one)),
    ),
    reason: `${checked.length} ${checked.length === 1 ? "file system has" : "file systems have"} enough free space`,
    details: {
      skipped,
      mounts: checked.map(({ mount, answer }) => ({
        ...mount,
        ...(answer.kind === "space" ? { room: roomOf(answer.space) } : {}),
      })),
    },
    // Pages and rules take each of these readings for a disk.
    measures: checked.filter(({ mount }) => !isInMemory(mount)).flatMap(measuresOf),
  };
}

function isUsedUp({ availableBytes, inodes }: Space): boolean {
  return availableBytes < 1024 ** 2 || inodes?.free === 0;
}

/** A pod's volume or a user's image is no reason to drain the node. Null for a fault of the node. */
function asTenantFault(fault: Fault, { mount, device, pool }: CheckedMount): Fault | null {
  const isError = fault.kind.startsWith("filesystem_");
  if (pool !== undefined || !isTenants(mount.mountPoint))
    return isError && device?.isImage ? { ...withRemedy(fault, imageAdvice), severity: "info" } : null;
  const evidence = mount.mountPoint;
  // The drive may be the node's own, and the next pod gets it too.
  if (isError && fault.severity === "critical" && /^\/dev\/(?:nvme|md)/.test(mount.device))
    return { ...withRemedy(fault, podDriveAdvice), severity: "warning", evidence };
  const remedy = [
    advise.note("The volume belongs to a single pod or container."),
    advise.task("Notify its owner; the node needs no action."),
  ];
  return { ...withRemedy(fault, remedy), severity: "info", evidence };
}

/** How urgent a fault is, and what helps, depends on who uses the file system. */
function byUse(fault: Fault, { mount, answer }: CheckedMount): Fault {
  const { mountPoint } = mount;
  if (fault.kind !== "disk_full" && fault.kind !== "inodes_low") return fault;
  if (/^\/(?:boot|efi)(?:\/|$)/.test(mountPoint))
    return {
      ...withRemedy(fault, [
        advise.task("Remove old kernels. Jobs are not affected, but the next kernel update will fail."),
      ]),
      severity: "warning",
    };
  if (!isInMemory(mount)) return fault;
  if (mountPoint !== "/dev/shm") {
    const remedy = [
      advise.note("This file system is memory-backed."),
      advise.task(`Find large directories with: du -xh --max-depth=2 ${shellWord(mountPoint)}`),
    ];
    // Services need little room to start a job, and none in /tmp.
    const stopsJobs = !mountPoint.endsWith("/tmp") && answer.kind === "space" && isUsedUp(answer.space);
    return { ...withRemedy(fault, remedy), severity: stopsJobs ? fault.severity : "warning" };
  }
  // The job that fills it may be running well.
  const remedy = [
    advise.note("NCCL and data loaders in new jobs will fail without shared memory."),
    advise.task(
      "Delete files in /dev/shm that were left by finished jobs and are no longer open (fuser -v /dev/shm/*).",
    ),
  ];
  return { ...withRemedy(fault, remedy), severity: "warning" };
}

function isStopped({ mount, answer, errors }: CheckedMount): boolean {
  return mount.kernelReadOnly || answer.kind === "broken" || errors?.state === "stopped";
}

/** Whether the mount has a problem that the loss of its drive would explain. */
export function hasFailed(checked: CheckedMount): boolean {
  return isStopped(checked) || checked.errors !== undefined || checked.answer.kind !== "space";
}

function faultsOf(checked: CheckedMount): Fault[] {
  const { mount, answer, errors, pool } = checked;
  const subject = `mount:${mount.mountPoint}`;
  const name = pool === undefined ? shortPath(mount.mountPoint) : `ZFS pool ${pool}`;
  if (!isStopped(checked))
    return [...errorFaults(checked, subject, name), ...usageFaults(checked, subject, name)];
  const isShutDown = answer.kind === "broken" && !mount.kernelReadOnly;
  const problem = isShutDown
    ? "was shut down and returns only I/O errors"
    : "is read-only after a disk error";
  const fault = createFault("filesystem_read_only", subject, `${name} ${problem}`);
  return [errors === undefined ? fault : withEvidence(fault, errors.evidence)];
}

function errorFaults({ mount, errors }: CheckedMount, subject: string, name: string): Fault[] {
  if (errors === undefined) return [];
  const { state, evidence } = errors;
  if (state === "unreadable")
    return [withEvidence(noResult(subject, `Failed to read the error count of ${name}`), evidence)];
  const path = shellWord(mount.mountPoint);
  const remedy = [
    advise.task(`Run: btrfs scrub start -B ${path}.`),
    advise.note(`If all errors are corrected, reset the counters: btrfs device stats -z ${path}`),
  ];
  // Btrfs also counts the blocks that it has repaired from another copy.
  const more = { evidence, ...(mount.fileSystem === "btrfs" && { severity: "warning" as const, remedy }) };
  if (state === "damaged")
    return [createFault("filesystem_damaged", subject, `The file system on ${name} is corrupted`, more)];
  const summary = `${name} has file system errors ${state === "inherited" ? "from before this boot" : "on record"}`;
  return [createFault("filesystem_needs_check", subject, summary, more)];
}

function usageFaults(
  { mount, answer, fullInSeconds = null }: CheckedMount,
  subject: string,
  name: string,
): Fault[] {
  if (answer.kind === "hung") {
    const summary = `${name} has not responded for ${answer.afterSeconds} s`;
    if (!isLate(answer)) return [createFault("disk_hung", subject, summary)];
    const remedy = [
      advise.task(`Run: timeout -s KILL ${hungSeconds} df ${shellWord(mount.mountPoint)}.`),
      advise.note("If it times out, the disk is hung rather than busy."),
    ];
    return [{ ...noResult(subject, `${summary} and may be busy`, remedy), severity: "info" }];
  }
  if (answer.kind === "notAsked") {
    const summary = `Free space on ${name} is unknown because other file systems are hung`;
    return [{ ...noResult(subject, summary), severity: "info" }];
  }
  if (answer.kind === "failed")
    return [noResult(subject, `Failed to read free space on ${name}: ${answer.reason}`, seeMounts)];
  if (mount.readOnly || answer.kind === "broken") return [];
  const { space } = answer;
  // One in memory may have no limit.
  if (space.totalBytes <= 0) return isInMemory(mount) ? [] : [noResult(subject, `${name} reports no size`)];
  // ZFS makes inodes of free space, so they never run out alone.
  const inodes = mount.fileSystem === "zfs" ? [] : inodeFaults(space, subject, name);
  const faults = [...spaceFaults(space, subject, name), ...inodes];
  if (faults.length > 0 || fullInSeconds === null || fullInSeconds >= soonSeconds) return faults;
  const hours = (fullInSeconds / 3600).toFixed(1);
  return [createFault("disk_filling", subject, `${name} will be full in about ${hours} h: ${roomOf(space)}`)];
}

export function spaceFaults(space: Space, subject: string, name: string): Fault[] {
  const isBelow = ({ ratio, bytes }: SpaceLimit): boolean =>
    space.availableBytes / space.totalBytes < ratio && space.availableBytes < bytes;
  if (!isBelow(low)) return [];
  const severity = isBelow(nearlyFull) ? "critical" : "warning";
  const state = space.availableBytes === 0 ? "is full" : "is almost full";
  return [createFault("disk_full", subject, `${name} ${state}: ${roomOf(space)}`, { severity })];
}

export function inodeFaults({ inodes }: Space, subject: string, name: string): Fault[] {
  if (inodes === null || inodes.free / inodes.total >= lowInodeRatio) return [];
  const severity = inodes.free === 0 ? "critical" : "warning";
  const summary = `${name} has ${inodes.free} of ${inodes.total} inodes left`;
  return [createFault("inodes_low", subject, summary, { severity })];
}

/** "4.4 GiB of 252.0 GiB free (1.7%)". */
function roomOf({ availableBytes, totalBytes }: Space): string {
  if (availableBytes === 0) return `0 of ${byteText(totalBytes)} free`;
  return `${byteText(availableBytes)} of ${byteText(totalBytes)} free (${percent(availableBytes / totalBytes)})`;
}

const seeMounts = [
  advise.task(
    "Run `df` on the node. A containerized agent sees new mounts only if the host's / is mounted with rslave.",
    "df",
  ),
];

const maxPathLength = 32;

/** The end of a long path: it says more than the beginning, and the numbers must fit beside it. */
export function shortPath(path: string): string {
  return path.length <= maxPathLength ? path : `…${path.slice(1 - maxPathLength)}`;
}

function measuresOf(checked: CheckedMount): Measure[] {
  const { mount, answer, errors, fullInSeconds = null } = checked;
  const readOnly = mount.readOnly || isStopped(checked) ? 1 : errors?.state === "unreadable" ? null : 0;
  const labels = { mount: mount.mountPoint, device: mount.device };
  const space = answer.kind === "space" ? answer.space : null;
  const noInodes = space !== null && space.inodes === null ? { absence: "not_applicable" as const } : {};
  return [
    { name: "filesystem_size_bytes", labels, value: space?.totalBytes ?? null },
    { name: "filesystem_available_bytes", labels, value: space?.availableBytes ?? null },
    { name: "filesystem_inodes", labels, value: space?.inodes?.total ?? null, ...noInodes },
    { name: "filesystem_inodes_free", labels, value: space?.inodes?.free ?? null, ...noInodes },
    { name: "filesystem_full_in_seconds", labels, value: fullInSeconds, absence: "not_applicable" },
    { name: "filesystem_read_only", labels, value: readOnly },
  ];
}
