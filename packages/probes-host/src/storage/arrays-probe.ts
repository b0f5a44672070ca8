import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import {
  asLostDriveNote,
  type Check,
  createSharedStorage,
  type Host,
  listKernelFolder,
  readIfPossible,
  readWaitingFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { judgeArrays, parseArrays, type RaidArray, type ZfsPool } from "./arrays.ts";

type ArraysNeeds = Pick<Host, "procRoot" | "parts"> & Partial<Pick<Host, "storage">>;

export const arraysCheck: Check<ArraysNeeds> = {
  name: "arrays",
  title: "RAID arrays and ZFS pools",
  reads: "/proc/mdstat and /proc/spl/kstat/zfs/*/state: array and pool state",
  intervalSeconds: 60,
  keepsInterval: true,
  timeoutSeconds: 5,
  cost: "under 0.1 ms (0.3 ms with ZFS)",
  comparesParts: true,
  faults: ["array_degraded"],
  readings: [],
  start,
};

function start({ procRoot, parts, storage = createSharedStorage() }: ArraysNeeds): Started {
  const { lostDevices } = storage;
  const pools = join(procRoot, "spl/kstat/zfs");

  async function readPools(signal: AbortSignal): Promise<readonly ZfsPool[]> {
    const found: ZfsPool[] = [];
    // A pool is a folder among files. Its state answers also while the pool hangs, unlike the program zpool.
    for (const name of (await listKernelFolder(pools, signal)) ?? []) {
      const state = await readIfPossible(join(pools, name, "state"), signal);
      if (state !== null) found.push({ name, state: state.trim() });
    }
    return found;
  }

  return {
    async check(signal) {
      const mdstat = join(procRoot, "mdstat");
      // It may wait for an array that is being changed, so a thread reads it. Most hosts have none.
      const text = isPresent(mdstat) ? await readWaitingFile(mdstat, signal) : null;
      const arrays = parseArrays(text ?? "");
      parts.update("array", arrays.map(toPart));
      const known = parts.known("array");
      const accepted = new Map(known.filter((part) => part.accepted).map(({ id, size }) => [id, size]));
      const worked = new Set(known.filter(({ size }) => size > 0).map(({ id }) => id));
      const judgement = judgeArrays(arrays, await readPools(signal), accepted, worked);
      if (judgement.faults.length > 0) await lostDevices.refresh?.();
      const lost = lostDevices.current.map((name) => `array:${name}`);
      const faults = judgement.faults.map((fault) =>
        lost.includes(fault.subject) ? asLostDriveNote(fault) : fault,
      );
      return { judgement: { ...judgement, faults } };
    },
  };
}

function toPart({ name, state, drives }: RaidArray) {
  const size = state === "active" ? (drives?.used ?? 1) : 0;
  return { id: name, place: name, name, model: "", size };
}
