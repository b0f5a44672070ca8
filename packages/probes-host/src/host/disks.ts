import { stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { hasCode } from "@ringrift/files/internal";
import {
  type Check,
  type Clock,
  createSharedStorage,
  type MountedDevice,
  type MountPlaces,
  readIfPossible,
  reading,
  readMountedDevices,
  readMountTable,
  type SharedStorage,
  type Started,
} from "@ringrift/probe-kit/internal";
import { type CatalogedReading, errorText } from "@ringrift/protocol/internal";
import { createErrorReader } from "../storage/error-reader.ts";
import { withoutNetworkFolders } from "../storage/network-file-systems.ts";
import type { CheckedMount, MountAnswer, Space } from "./checked-mount.ts";
import { hasFailed, judgeDisks, nextLookSeconds } from "./disk-space.ts";
import { remember, type SpaceHistory, secondsUntilFull } from "./fill-rate.ts";
import { isInMemory, type Mount, parseMounts, withSeenElsewhere } from "./mounts.ts";

/** Reads the space of the file system at a path. */
type ReadSpace = (path: string) => Promise<Space>;

const mountTimeoutMs = 2000;
/** Calls that hang hold threads of Node's pool of four, so no new mount is asked while this many hang. */
const maxHungCalls = 2;
const logTimeoutMs = 5000;
const maxMounts = 200;

/** A call that has not come back, with the answer that it will give. */
interface OpenCall {
  readonly since: number;
  readonly answer: Promise<MountAnswer>;
}

/** Asks one mount after another; one that hangs is not asked again, but its call is waited for once more. */
export function mountAsker(
  readSpace: ReadSpace,
  nowSeconds: () => number,
  freeThread: () => Promise<unknown> = needThread,
): (mount: Mount) => Promise<CheckedMount> {
  const openCalls = new Map<string, OpenCall>();
  function call(mountPoint: string): OpenCall {
    const answer = readSpace(mountPoint)
      .then<MountAnswer, MountAnswer>(
        (space) => ({ kind: "space", space }),
        (error: unknown) =>
          hasCode(error, ["EIO"]) ? { kind: "broken" } : { kind: "failed", reason: errorText(error) },
      )
      .finally(() => openCalls.delete(mountPoint));
    const opened = { since: nowSeconds(), answer };
    openCalls.set(mountPoint, opened);
    return opened;
  }
  return async (mount) => {
    const before = openCalls.get(mount.mountPoint);
    if (before === undefined && openCalls.size >= maxHungCalls)
      return { mount, answer: { kind: "notAsked" } };
    const { since, answer } = before ?? call(mount.mountPoint);
    const inTime = await within(answer, mountTimeoutMs);
    if (inTime !== null) return { mount, answer: inTime };
    // Where other calls hold all threads, those of disks do not even begin.
    if (before !== undefined && (await within(freeThread(), mountTimeoutMs)) === null)
      return { mount, answer: { kind: "failed", reason: "the agent is overloaded" } };
    const afterSeconds = Math.max(0, Math.round(nowSeconds() - since));
    return { mount, answer: { kind: "hung", afterSeconds, isFirstLook: before === undefined } };
  };
}

/** What a promise gives; null where that takes longer. */
export async function within<T>(promise: Promise<T>, ms: number): Promise<T | null> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeUp = new Promise<null>((resolve) => {
    timer = setTimeout(() => resolve(null), ms);
  });
  try {
    return await Promise.race([promise, timeUp]);
  } finally {
    clearTimeout(timer);
  }
}

let waitsForThread: Promise<true> | null = null;

/** Resolves once a thread was free for a call that needs no disk. One at a time, or they would pile up. */
function needThread(): Promise<true> {
  const done = (): true => {
    waitsForThread = null;
    return true;
  };
  waitsForThread ??= stat("/proc").then(done, done);
  return waitsForThread;
}

async function readSpaceOf(path: string): Promise<Space> {
  // XFS tells its space as if nothing had happened after it shut down, and shows so in no option. But it gives no file any more.
  await stat(path);
  const stats = await statfs(path);
  return {
    totalBytes: stats.blocks * stats.bsize,
    availableBytes: stats.bavail * stats.bsize,
    inodes: stats.files > 0 ? { total: stats.files, free: stats.ffree } : null,
  };
}

export function ofMount(name: string, meaning: string): CatalogedReading {
  return reading(`filesystem_${name}`, meaning, "device", "mount");
}

/** Network file systems have these too. */
export const spaceReadings: readonly CatalogedReading[] = [
  ofMount("size_bytes", "file system size"),
  ofMount("available_bytes", "file system space available to non-root users"),
];

interface DisksNeeds extends MountPlaces, Clock {
  readonly sysRoot?: string;
  readonly storage?: SharedStorage;
  readonly readSpace?: ReadSpace;
}

export const disksCheck: Check<DisksNeeds> = {
  name: "disks",
  title: "Disks",
  reads:
    "/proc/self/mountinfo, and statfs on each block-device file system, /dev/shm, /run and /tmp: free space, inodes and read-only state; /sys/fs/ext4 and /sys/fs/btrfs: recorded errors",
  intervalSeconds: 60,
  timeoutSeconds: 20,
  cost: "0.1 ms, plus 0.1 ms per mount in a worker thread",
  notes: "[File system errors](drive-health.md#file-system-errors) remain faults until they are repaired.",
  // By then several looks have found the same call open, and the agent's threads free.
  isSaidOutright: ({ kind }) => kind === "disk_hung",
  faults: [
    "disk_full",
    "disk_filling",
    "inodes_low",
    "filesystem_read_only",
    "filesystem_damaged",
    "filesystem_needs_check",
    "disk_hung",
  ],
  readings: [
    ...spaceReadings,
    ofMount("inodes", "total inodes in the file system"),
    ofMount("inodes_free", "free inodes in the file system"),
    ofMount("read_only", "1 if the file system is read-only"),
    ofMount("full_in_seconds", "projected time until the file system is full at the current growth rate"),
  ],
  start,
};

function start(places: DisksNeeds): Started {
  const { nowSeconds, readSpace = readSpaceOf, sysRoot = join(places.procRoot, "../sys") } = places;
  const { fileSystems, lostDevices } = places.storage ?? createSharedStorage();
  let judged = { states: fileSystems.current, lost: lostDevices.current };
  const errors = createErrorReader({
    ...places,
    sysRoot,
    loggedState: (name) => fileSystems.current.get(name),
  });
  const ask = mountAsker((mountPoint) => readSpace(join(places.hostRoot, mountPoint)), nowSeconds);
  let mountText = "";
  let mounts: readonly Mount[] = [];
  let histories: ReadonlyMap<string, SpaceHistory> = new Map();
  /** The answer with its forecast; a mount that gives no answer keeps its past. */
  function forecast({ mount, answer }: CheckedMount, kept: Map<string, SpaceHistory>): CheckedMount {
    // Jobs fill these within seconds, and empty them again.
    if (isInMemory(mount)) return { mount, answer };
    const past = histories.get(mount.device) ?? [];
    const history =
      answer.kind === "space"
        ? remember(past, { atSeconds: nowSeconds(), availableBytes: answer.space.availableBytes })
        : past;
    kept.set(mount.device, history);
    return { mount, answer, fullInSeconds: mount.readOnly ? null : secondsUntilFull(history) };
  }
  async function withErrors(
    checked: CheckedMount,
    devices: readonly MountedDevice[],
    signal: AbortSignal,
  ): Promise<CheckedMount> {
    const { mount } = checked;
    const device = devices.find(
      ({ mountPoints, sources }) => mountPoints.includes(mount.mountPoint) && sources.includes(mount.device),
    );
    return device === undefined
      ? checked
      : { ...checked, device, errors: await errors.read(mount, device, signal) };
  }
  return {
    isOutdated: () => judged.states !== fileSystems.current || judged.lost !== lostDevices.current,
    async check(signal) {
      if (fileSystems.refresh !== undefined) await within(fileSystems.refresh(), logTimeoutMs);
      judged = { states: fileSystems.current, lost: lostDevices.current };
      const own = await readMountTable(places, signal);
      const first = (await readIfPossible(join(places.procRoot, "1/mountinfo"), signal)) ?? "";
      const text = own + first;
      if (text !== mountText)
        mounts = withSeenElsewhere(parseMounts(withoutNetworkFolders(own)), parseMounts(first));
      mountText = text;
      const devices = readMountedDevices(own, sysRoot);
      errors.keepOnly(devices);
      const checked: CheckedMount[] = [];
      const kept = new Map<string, SpaceHistory>();
      for (const mount of mounts.slice(0, maxMounts)) {
        signal.throwIfAborted();
        checked.push(await withErrors(forecast(await ask(mount), kept), devices, signal));
      }
      histories = kept;
      if (checked.some(hasFailed)) await lostDevices.refresh?.();
      return {
        judgement: judgeDisks(checked, mounts.length - checked.length, lostDevices.current),
        lookAgainSeconds: nextLookSeconds(checked),
      };
    },
  };
}
