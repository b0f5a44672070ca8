import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type ProcessState, parseProcessState } from "@ringrift/files/internal";
import { followLinks, type JobOfPod, readKernelFile, readKernelRecord } from "@ringrift/probe-kit/internal";
import { plainText } from "@ringrift/protocol/internal";
import { containerClaimant, containerIdOfCgroup, seesHostFromContainer } from "./cgroup-owner.ts";
import { commandName, isNotebook } from "./command-name.ts";
import { containerSources, hostSources } from "./identity-sources.ts";
import { isInNamedPod, joinPods } from "./joined-pods.ts";
import { createMemoryTextReader, type MemoryTextReader } from "./memory-text.ts";
import { type Candidate, createOwnerVerifier, type VerifyOwners } from "./owner-verifier.ts";
import {
  type HostNames,
  type OwnedProcess,
  ownerOfProcess,
  parsePodNames,
  parseUserNames,
  unclaimedOwner,
} from "./process-owner.ts";
import { parseRankEnvironment, parseRasSettings } from "./rank-environment.ts";
import { parseSlurmEnvironment } from "./slurm-environment.ts";
import { findSlurmStep } from "./slurm-step.ts";

export interface ProcessOwnersOptions {
  /** Where procfs lies. */
  readonly procRoot: string;
  /** Where the host's configuration lies. */
  readonly etcRoot: string;
  /** Where the kubelet keeps the logs of the host's pods. */
  readonly podLogsRoot: string;
  /** Below which the host's files lie; `/`, the host itself or a container without them, unless given. */
  readonly hostRoot?: string;
  /** With it, the pods of one run have one owner. Without it, each pod is its own. */
  readonly jobOfPod?: JobOfPod | undefined;
}

export interface ProcessOwners {
  /** Those of the processes that run and are visible here. */
  read(pids: ReadonlySet<number>, signal: AbortSignal): Promise<ReadonlyMap<number, OwnedProcess>>;
}

/** A process that was not known before. */
interface NewProcess extends ProcessState {
  readonly status: string;
  readonly cgroup: string;
}

/** Shared, because each reader of an agent sees only some of a job's processes. */
const verifyOnHost: VerifyOwners = createOwnerVerifier(hostSources, isAliveIn("/proc"));

function isAliveIn(procRoot: string): (pid: number, startTicks: number) => boolean {
  return (pid, startTicks) =>
    parseProcessState(readRecord(`${procRoot}/${pid}/stat`))?.startTicks === startTicks;
}

/** Finds whose work processes are. Each is read once: nobody else can own it while it runs. */
export function createProcessOwners(
  options: ProcessOwnersOptions,
  memory: MemoryTextReader = createMemoryTextReader(),
): ProcessOwners {
  const { procRoot, jobOfPod } = options;
  const verify =
    procRoot === "/proc" ? verifyOnHost : createOwnerVerifier(containerSources, isAliveIn(procRoot));
  let known: ReadonlyMap<number, Candidate> = new Map();

  function liveState(pid: number): ReturnType<typeof parseProcessState> {
    const state = parseProcessState(readRecord(`${procRoot}/${pid}/stat`));
    return state === null || state.letter === "Z" || state.letter === "X" ? null : state;
  }

  /** The owner, and whether it is settled: a hung process may tell more later. */
  async function readOwners(
    processes: readonly NewProcess[],
    signal: AbortSignal,
  ): Promise<readonly (Candidate & { readonly isSettled: boolean })[]> {
    const names = await readNames(options, processes, signal);
    const inMemory = (pid: number) => [`${procRoot}/${pid}/cmdline`, `${procRoot}/${pid}/environ`] as const;
    const statusOf = (pid: number): string => readRecord(`${procRoot}/${pid}/status`);
    const steps = processes.map(({ status }) => findSlurmStep(status, statusOf));
    const titles = steps.map((pid) => (pid === null ? "" : inMemory(pid)[0]));
    const texts = await memory.read([
      ...processes.flatMap(({ pid }) => inMemory(pid)),
      ...new Set(titles.filter((path) => path !== "")),
    ]);
    return processes.map(({ pid, name, letter, startTicks, status, cgroup }, index) => {
      const [commandLine, environment = null] = inMemory(pid).map((path) => texts.get(path));
      const step = texts.get(titles[index] ?? "") ?? "";
      const owner = ownerOfProcess({ status, cgroup, environment, step }, names);
      const uid = /^Uid:\s+(\d+)/m.exec(status)?.[1];
      const command = commandName(commandLine ?? "") || plainText(name);
      const rank = parseRankEnvironment(environment ?? "");
      const containerId = containerIdOfCgroup(cgroup);
      const slurm = owner.kind === "slurm" ? parseSlurmEnvironment(environment ?? "") : null;
      return {
        pid,
        process: {
          owner,
          command,
          startTicks,
          letter,
          ...rank,
          ...parseRasSettings(environment ?? "", status),
          ...(uid !== undefined && { uid: Number(uid) }),
          ...(containerId !== undefined && { containerId }),
          ...(slurm?.hasGpus && { hasGpuAllocation: true }),
          ...(slurm?.jobId === owner.id && { appendsOutput: slurm.appendsOutput === true }),
          ...(isNotebook(commandLine ?? "") && { isInteractive: true }),
        },
        unclaimed: unclaimedOwner(owner, { status, cgroup, environment, step }, names),
        claimant: containerClaimant(owner, cgroup),
        // The UID of a pod or container is chosen by its image.
        needsName:
          !names.isElsewhere && ["slurm", "user"].includes(owner.kind) && /^\d+$/.test(owner.user ?? ""),
        isSettled: environment !== null,
      };
    });
  }

  return {
    async read(pids, signal) {
      const settled = new Map<number, Candidate>();
      const fresh: NewProcess[] = [];
      for (const pid of pids) {
        const state = liveState(pid);
        if (state === null) continue;
        const before = known.get(pid);
        if (before?.process.startTicks === state.startTicks) {
          if (before.process.letter !== state.letter)
            before.process = { ...before.process, letter: state.letter };
          settled.set(pid, before);
        } else {
          const status = readRecord(`${procRoot}/${pid}/status`);
          fresh.push({ ...state, status, cgroup: readRecord(`${procRoot}/${pid}/cgroup`) });
        }
      }
      const read = fresh.length === 0 ? [] : await readOwners(fresh, signal);
      // One that ended meanwhile had no environment any more, and would seem to belong to no job.
      const found = read.filter(({ pid }) => liveState(pid) !== null);
      for (const one of found) if (one.isSettled) settled.set(one.pid, one);
      known = settled;
      const all = await verify([...settled.values(), ...found.filter(({ isSettled }) => !isSettled)]);
      return jobOfPod === undefined ? all : joinPods(all, await jobsOfPods([...all.values()], jobOfPod));
    },
  };
}

async function jobsOfPods(
  processes: readonly OwnedProcess[],
  jobOfPod: JobOfPod,
): Promise<ReadonlyMap<string, string | null>> {
  const pods = processes.filter(isInNamedPod).map(({ owner }) => owner);
  return new Map(await Promise.all(pods.map(async (pod) => [pod.id, await jobOfPod(pod)] as const)));
}

/** Empty where the file is not there, or hidden from this user. */
export function readRecord(path: string): string {
  try {
    return readKernelRecord(path) ?? "";
  } catch {
    return "";
  }
}

async function readNames(
  { procRoot, etcRoot, podLogsRoot, hostRoot = "/" }: ProcessOwnersOptions,
  processes: readonly NewProcess[],
  signal: AbortSignal,
): Promise<HostNames & { readonly isElsewhere: boolean }> {
  const [own, first] = ["self", "1"].map((pid) => readRecord(`${procRoot}/${pid}/cgroup`));
  const isElsewhere = hostRoot === "/" && seesHostFromContainer(own ?? "", first ?? "");
  const list = isElsewhere ? `${procRoot}/1/root/etc/passwd` : followLinks(hostRoot, join(etcRoot, "passwd"));
  const users = await readKernelFile(list, signal).catch(() => null);
  const hasPods = processes.some(({ cgroup }) => cgroup.includes("pod"));
  const pods = hasPods ? await readdir(podLogsRoot).catch(() => []) : [];
  return { users: parseUserNames(users ?? "root::0"), pods: parsePodNames(pods), isElsewhere };
}
