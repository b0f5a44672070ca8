import { type ProcessState, parseProcessState } from "@ringrift/files/internal";
import { hostTrees, type JobOfPod, withoutTestProcesses } from "@ringrift/probe-kit/internal";
import { createCheckedOwners } from "../output-mode/checked-owners.ts";
import type { OwnedProcess } from "../owners/process-owner.ts";
import { readRecord } from "../owners/process-owners.ts";
import { endedRank, isRank, isSameProcess, type KnownRank, seenRank } from "../ranks/known-rank.ts";
import type { Look } from "../ranks/next-ranks.ts";
import { supersededLaunches } from "../ranks/relaunches.ts";
import { attemptKey, takeEndedRuns } from "../ranks/run-end.ts";

/** Process names of interpreters and launchers. PyTorch renames its processes to `pt_*`. */
export const trainerName = /^(?:python|pt_(?!data)|torchrun|deepspeed|accelerate)|\.py$/;
const batchScript = "slurm_script";
/** A host that starts more processes per second is sampled. */
const maxPidsPerPoll = 1024;
/** A new process may not have executed its program yet, and a busy host may be slow to return its environment. */
const undecidedSeconds = 10;
const maxUndecided = 256;
const maxLaunches = 512;
const ticksPerSecond = 100;

/**
 * The processes of jobs that are starting. Ranks are otherwise found only once nvidia-smi lists them, which misses a
 * job that crashes before or soon after it opens a GPU. These processes are never listed as running.
 */
export interface Launches {
  /** Returns the processes that started since the last call. On an idle host it reads one file. */
  poll(ranks: readonly KnownRank[], now: number, signal: AbortSignal): Promise<readonly KnownRank[]>;
  /** Notices exits, and returns the launches that another one has followed, including their ranks. */
  takeSuperseded(
    ranks: readonly KnownRank[],
    lastWords: Look["lastWords"],
    now: number,
  ): readonly (readonly KnownRank[])[];
  /** Forgets the scripts and launchers that started a recorded launch, so that they do not become part of the next. */
  forgetParents(group: readonly KnownRank[]): void;
  /** Returns the runs whose processes all exited before any became a rank. */
  takeEnded(ranks: readonly KnownRank[], now: number): readonly (readonly KnownRank[])[];
  /** Forgets the processes of a run that has ended, and returns the ranks among them that it lacks. */
  takeMissing(group: readonly KnownRank[]): readonly KnownRank[];
  all(): readonly KnownRank[];
}

export function createLaunches(hostRoot: string, jobOfPod: JobOfPod | undefined): Launches {
  const trees = hostTrees(hostRoot);
  const { procRoot } = trees;
  const owners = createCheckedOwners({ ...trees, jobOfPod });
  const stateOf = (pid: number): ProcessState | null =>
    parseProcessState(readRecord(`${procRoot}/${pid}/stat`));
  const lastPid = (): number => Number(readRecord(`${procRoot}/loadavg`).trim().split(" ").at(-1));
  let seenPid = lastPid();
  let launches: readonly KnownRank[] = [];
  let undecided: readonly (readonly [pid: number, since: number])[] = [];

  /** The PIDs that are new or still undecided, with the time each was first seen. */
  function takePids(now: number): ReadonlyMap<number, number> {
    const pids = new Map(undecided.filter(([, since]) => now - since < undecidedSeconds));
    const last = lastPid();
    // PIDs wrap around.
    const first = Math.max(last < seenPid ? 1 : seenPid + 1, last - maxPidsPerPoll);
    seenPid = last;
    for (let pid = first; pid <= last; pid += 1)
      // Threads have numbers too.
      if (readRecord(`${procRoot}/${pid}/status`).includes(`\nTgid:\t${pid}\n`)) pids.set(pid, now);
    return pids;
  }

  function add(
    { pid, name, parent: parentPid }: ProcessState,
    process: OwnedProcess,
    now: number,
  ): KnownRank | null {
    const isScript = name === batchScript;
    const parent = launches.find(
      (one) => one.pid === parentPid && one.process !== "ended" && one.rank !== null,
    );
    if (parent?.rank === process.rank && parent.world === process.world && parent.meeting === process.meeting)
      return null;
    const bootedAt = now - Number.parseFloat(readRecord(`${procRoot}/uptime`));
    const startedAt = Math.round(bootedAt + process.startTicks / ticksPerSecond);
    const reading = { ...process, pid, startedAt, gpus: [], status: null, waits: null, thread: null };
    const launch = seenRank(
      undefined,
      { ...reading, ...(isScript && { rank: null, world: null }) },
      undefined,
      now,
    );
    // A parent that starts ranks with other numbers is their launcher.
    launches = [...launches.filter((one) => one !== parent), launch].slice(-maxLaunches);
    return launch;
  }

  function noticeExits(lastWords: Look["lastWords"], now: number): void {
    launches = launches.map((one) => {
      if (one.process === "ended" || one.aliveAt >= now) return one;
      const state = stateOf(one.pid);
      if (state?.startTicks === one.startTicks && !/[ZX]/.test(state.letter)) return { ...one, aliveAt: now };
      const status = lastWords(one);
      // A launcher can import ringrift.py too.
      return endedRank(one, status?.progress ? status : null, now);
    });
  }

  return {
    all: () => launches,
    async poll(ranks, now, signal) {
      const pids = takePids(now);
      const states = [...pids.keys()]
        .flatMap((pid) => stateOf(pid) ?? [])
        .filter(({ parent }) => !ranks.some(({ pid }) => pid === parent));
      const named = withoutTestProcesses(
        states.filter(({ name }) => name === batchScript || trainerName.test(name)),
        trees,
      );
      const owned =
        named.length === 0 ? null : await owners.read(new Set(named.map(({ pid }) => pid)), signal);
      const jobProcessOf = ({ pid, name }: ProcessState): OwnedProcess | undefined => {
        const process = owned?.get(pid);
        const isWorker = name !== batchScript && process?.meeting !== undefined;
        return process?.owner.kind !== "unknown" && (isWorker || process?.hasGpuAllocation)
          ? process
          : undefined;
      };
      undecided = states
        .filter((state) => jobProcessOf(state) === undefined)
        .slice(-maxUndecided)
        .map(({ pid }) => [pid, pids.get(pid) ?? now]);
      return named.flatMap((state) => {
        const process = jobProcessOf(state);
        return (process && add(state, process, now)) ?? [];
      });
    },
    takeSuperseded(ranks, lastWords, now) {
      noticeExits(lastWords, now);
      const others = launches.filter((one) => !ranks.some((rank) => isSameProcess(rank, one)));
      const superseded = supersededLaunches([...ranks, ...others]);
      const taken = superseded.flat();
      launches = launches.filter((one) => !taken.some((other) => isSameProcess(one, other)));
      return superseded.map(withoutLaunchers);
    },
    forgetParents(group) {
      const isParent = (one: KnownRank): boolean =>
        group.some((rank) => attemptKey(rank) === attemptKey(one) && one.startTicks <= rank.startTicks);
      launches = launches.filter((one) => !isParent(one));
    },
    takeEnded(ranks, now) {
      noticeExits(() => null, now);
      const replaces = (next: KnownRank, one: KnownRank): boolean =>
        next.rank === one.rank &&
        next.startTicks > one.startTicks &&
        (next.process === "ended" || next.command === one.command) &&
        (next.startedAt ?? 0) >= one.aliveAt - 1 &&
        attemptKey(next) === attemptKey(one);
      launches = launches.filter(
        (one) => one.process !== "ended" || !launches.some((next) => replaces(next, one)),
      );
      const busy = new Set(ranks.map(attemptKey));
      const { ended } = takeEndedRuns(
        launches.filter((one) => !busy.has(attemptKey(one))),
        now,
      );
      launches = launches.filter((one) => !ended.some((group) => group.includes(one)));
      return ended.map(withoutLaunchers);
    },
    takeMissing(group) {
      const keys = new Set(group.map(attemptKey));
      const endedAt = Math.max(...group.map(({ processAt }) => processAt));
      const own = launches.filter((one) => keys.has(attemptKey(one)) && (one.startedAt ?? 0) <= endedAt);
      launches = launches.filter((one) => !own.includes(one));
      return own.filter(
        (one) =>
          one.process === "ended" &&
          one.meeting !== undefined &&
          group.some(({ meeting, world }) => meeting === one.meeting && world === one.world) &&
          !group.some((rank) => rank.rank === one.rank || isSameProcess(rank, one)),
      );
    },
  };
}

function withoutLaunchers(group: readonly KnownRank[]): readonly KnownRank[] {
  const ranks = group.filter((one) => one.rank !== null || isRank(one));
  return ranks.length > 0 ? ranks : group;
}
