// core: pure

import { byteText, type Judgement, type Measure, noResult, percent } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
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
export function judgeDisks(checked: readonly CheckedMount[], skipped = 0): Judgement {
  if (checked.length === 0)
    return { faults: [], absence: "not_applicable", reason: "no block-device file systems are mounted" };
  return {
    faults: joinSharedSpace(checked).flatMap((one) => faultsOf(one).map((fault) => byUse(fault, one))),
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

/** How urgent a fault is, and what helps, depends on who uses the file system. */
function byUse(fault: Fault, { mount, answer, pool }: CheckedMount): Fault {
  const { mountPoint } = mount;
  if (pool === undefined && isTenants(mountPoint)) {
    // The drive may be the node's own, and the next pod gets it too.
    if (fault.kind === "filesystem_read_only" && /^\/dev\/(?:nvme|md)/.test(mount.device))
      return { ...fault, severity: "warning", evidence: mountPoint };
    const action =
      "The volume belongs to a single pod or container. Notify its owner; the node needs no action.";
    return { ...fault, severity: "info", action, evidence: mountPoint };
  }
  if (fault.kind !== "disk_full" && fault.kind !== "inodes_low") return fault;
  if (/^\/(?:boot|efi)(?:\/|$)/.test(mountPoint))
    return {
      ...fault,
      severity: "warning",
      action: "Remove old kernels. Jobs are not affected, but the next kernel update will fail.",
    };
  if (!isInMemory(mount)) return fault;
  if (mountPoint !== "/dev/shm") {
    const action = `This file system is memory-backed. Find large directories with: du -xh --max-depth=2 ${shellWord(mountPoint)}`;
    // Services need little room to start a job, and none in /tmp.
    const stopsJobs = !mountPoint.endsWith("/tmp") && answer.kind === "space" && isUsedUp(answer.space);
    return { ...fault, action, severity: stopsJobs ? fault.severity : "warning" };
  }
  // The job that fills it may be running well.
  const action =
    "NCCL and data loaders in new jobs will fail without shared memory. Delete files in /dev/shm that were left by finished jobs and are no longer open (fuser -v /dev/shm/*).";
  return { ...fault, severity: "warning", action };
}

function faultsOf({ mount, answer, fullInSeconds = null, pool }: CheckedMount): Fault[] {
  const subject = `mount:${mount.mountPoint}`;
  const name = pool === undefined ? shortPath(mount.mountPoint) : `ZFS pool ${pool}`;
  if (mount.kernelReadOnly)
    return [createFault("filesystem_read_only", subject, `${name} is read-only after a disk error`)];
  if (answer.kind === "broken")
    return [
      createFault("filesystem_read_only", subject, `${name} was shut down and returns only I/O errors`),
    ];
  if (answer.kind === "hung") {
    const summary = `${name} has not responded for ${answer.afterSeconds} s`;
    if (!isLate(answer)) return [createFault("disk_hung", subject, summary)];
    const action = `Run: timeout -s KILL ${hungSeconds} df ${shellWord(mount.mountPoint)}. If it times out, the disk is hung rather than busy.`;
    return [{ ...noResult(subject, `${summary} and may be busy`, action), severity: "info" }];
  }
  if (answer.kind === "notAsked") {
    const summary = `Free space on ${name} is unknown because other file systems are hung`;
    return [{ ...noResult(subject, summary), severity: "info" }];
  }
  if (answer.kind === "failed")
    return [noResult(subject, `Failed to read free space on ${name}: ${answer.reason}`, seeMounts)];
  if (mount.readOnly) return [];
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

const seeMounts =
  "Run `df` on the node. A containerized agent sees new mounts only if the host's / is mounted with rslave.";

const maxPathLength = 32;

/** The end of a long path: it says more than the beginning, and the numbers must fit beside it. */
export function shortPath(path: string): string {
  return path.length <= maxPathLength ? path : `…${path.slice(1 - maxPathLength)}`;
}

function measuresOf({ mount, answer, fullInSeconds = null }: CheckedMount): Measure[] {
  const labels = { mount: mount.mountPoint, device: mount.device };
  const space = answer.kind === "space" ? answer.space : null;
  const noInodes = space !== null && space.inodes === null ? { absence: "not_applicable" as const } : {};
  return [
    { name: "filesystem_size_bytes", labels, value: space?.totalBytes ?? null },
    { name: "filesystem_available_bytes", labels, value: space?.availableBytes ?? null },
    { name: "filesystem_inodes", labels, value: space?.inodes?.total ?? null, ...noInodes },
    { name: "filesystem_inodes_free", labels, value: space?.inodes?.free ?? null, ...noInodes },
    { name: "filesystem_full_in_seconds", labels, value: fullInSeconds, absence: "not_applicable" },
    { name: "filesystem_read_only", labels, value: mount.readOnly ? 1 : 0 },
  ];
}
