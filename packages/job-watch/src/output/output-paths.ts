import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type ProcessState, parseProcessState } from "@ringrift/files/internal";
import { followLinks, hostTrees } from "@ringrift/probe-kit/internal";
import { trainerName } from "../ends/launches.ts";
import { createProcessOwners, readRecord } from "../owners/process-owners.ts";
import { isSameRun, type KnownRank } from "../ranks/known-rank.ts";
import { listProcesses } from "../ranks/status-files.ts";
import { descriptorsIn } from "./descriptors.ts";
import { type JobUser, readJobUser, rootUser } from "./job-user.ts";

/** A path that currently leads to a file with a rank's output. */
export interface OutputPath {
  readonly path: string;
  /**
   * Whose file it is. `container`: the log of a container without a launcher. `relay`: it may hold other ranks' output.
   * `srun`: also that of other nodes. `steps`: also that of other trainings in the same Slurm job.
   */
  readonly via: "rank" | "relay" | "container" | "srun" | "steps";
  /** How many seconds before the rank its launcher started. */
  readonly leadSeconds: number;
  /** The rank's user, even if another user's process writes the file. A runtime's log of the container belongs to root. */
  readonly user: JobUser;
}

const maxLaunchers = 3;
/** srun forks a helper with the same name. */
const processesPerSrun = 2;
const verlNames = { worker: "ray::WorkerDict", trainers: ["ray::TaskRunner", "ray::main_task"] };
const ticksPerSecond = 100;
/** The ranks of a job start together, and need only one pass over all processes. */
const relaysFreshMs = 1000;
/** A shell loop can start a short script every second. */
const relaysFreshForScriptsMs = 15_000;

/** Finds where a rank's output ends up. It reads only procfs and the runtime's log directory, which never block. */
export function createOutputPaths(
  hostRoot: string,
): (rank: KnownRank, signal: AbortSignal) => Promise<readonly OutputPath[]> {
  const trees = hostTrees(hostRoot);
  const { procRoot } = trees;
  const owners = createProcessOwners(trees);
  const stateOf = (pid: number): ProcessState | null =>
    parseProcessState(readRecord(`${procRoot}/${pid}/stat`));
  let relays = {
    at: Number.NEGATIVE_INFINITY,
    tee: [] as number[],
    srun: [] as number[],
    verl: [] as number[],
  };

  const { descriptorsOf, targetOf, writeFlagsOf } = descriptorsIn(procRoot);

  const filesOf = (pid: number, fds: readonly (number | string)[]): readonly string[] =>
    fds.flatMap((fd) => (writeFlagsOf(pid, fd) === null ? [] : `${procRoot}/${pid}/fd/${fd}`));

  function launchersOf({
    pid,
    meeting,
    startTicks,
  }: KnownRank): readonly { pid: number; leadSeconds: number }[] {
    const found = [];
    let state = meeting === undefined ? null : stateOf(pid);
    while (state !== null && found.length < maxLaunchers) {
      state = stateOf(state.parent);
      if (state === null || !trainerName.test(state.name)) break;
      found.push({ pid: state.pid, leadSeconds: (startTicks - state.startTicks) / ticksPerSecond });
      // Above torchrun or DeepSpeed, a Python process may run other jobs too.
      if (!state.name.startsWith("python")) break;
    }
    return found;
  }

  function findRelays({ meeting, gpus, status }: KnownRank): typeof relays {
    const isScript = meeting === undefined && gpus.length === 0 && status === null;
    if (performance.now() - relays.at < (isScript ? relaysFreshForScriptsMs : relaysFreshMs)) return relays;
    relays = { at: performance.now(), tee: [], srun: [], verl: [] };
    for (const pid of listProcesses(procRoot)) {
      const name = readRecord(`${procRoot}/${pid}/comm`).trim();
      if (name === "tee" || name === "srun") relays[name].push(pid);
      if (verlNames.trainers.includes(name)) relays.verl.push(pid);
    }
    return relays;
  }

  /** verl prints its steps in a Ray process without a GPU, which is a sibling of the workers. */
  function verlOutput(rank: KnownRank): readonly string[] {
    const own = stateOf(rank.pid);
    if (own?.name !== verlNames.worker) return [];
    const trainers = findRelays(rank).verl.filter((pid) => stateOf(pid)?.parent === own.parent);
    return trainers.length === 1 ? trainers.flatMap((pid) => filesOf(pid, [1])) : [];
  }

  /** Pipes are never read, since that would take output away from the job. */
  async function behindPipes(
    rank: KnownRank,
    writers: readonly number[],
    signal: AbortSignal,
  ): Promise<readonly [via: OutputPath["via"], paths: readonly string[]]> {
    const pipesOf = (pids: readonly number[]): readonly string[] =>
      pids
        .flatMap((pid) => [targetOf(pid, 1), targetOf(pid, 2)])
        .filter((target) => target.startsWith("pipe:"));
    const teed = (pipes: readonly string[]): readonly string[] =>
      findRelays(rank).tee.flatMap((pid) =>
        pipes.includes(targetOf(pid, 0)) ? filesOf(pid, descriptorsOf(pid)) : [],
      );
    const pipes = pipesOf(writers);
    if (pipes.length === 0) return ["relay", []];
    if (rank.owner.kind !== "slurm") return ["relay", teed(pipes)];
    // slurmstepd forwards a task's output to srun, which runs on the batch node and opens `--output` itself.
    const owned = await owners.read(new Set(findRelays(rank).srun), signal);
    const sruns = [...owned].flatMap(([pid, process]) => (isSameRun(process, rank) ? pid : []));
    const isAlone = rank.isWhole === true || rank.world === 1;
    return [
      sruns.length === 0 ? "relay" : isAlone && sruns.length > processesPerSrun ? "steps" : "srun",
      [...teed([...pipes, ...pipesOf(sruns)]), ...sruns.flatMap((pid) => filesOf(pid, descriptorsOf(pid)))],
    ];
  }

  return async (rank, signal) => {
    const { pid } = rank;
    const owner = readJobUser(procRoot, rank);
    const isAlive = owner !== null;
    const launchers = isAlive ? launchersOf(rank) : [];
    const writers = isAlive ? [pid, ...launchers.map((launcher) => launcher.pid)] : [];
    const leadSeconds = launchers.at(-1)?.leadSeconds ?? 0;
    const relayed = launchers.flatMap((launcher) => filesOf(launcher.pid, [1, 2]));
    const piped = await behindPipes(rank, writers, signal);
    const paths = (via: OutputPath["via"], list: readonly string[], user = owner): readonly OutputPath[] =>
      user === null ? [] : list.map((path) => ({ path, via, leadSeconds, user }));
    return [
      ...paths("rank", isAlive ? filesOf(pid, [1, 2]) : []),
      ...paths("relay", relayed),
      ...paths("relay", isAlive ? verlOutput(rank) : []),
      ...paths(...piped),
      ...paths(
        isAlive && launchers.length === 0 ? "container" : "relay",
        await containerLog(hostRoot, rank),
        rootUser,
      ),
    ];
  };
}

/** The file to which the kubelet's runtime or Docker copies a container's output. */
async function containerLog(
  hostRoot: string,
  { owner, containerId: id }: KnownRank,
): Promise<readonly string[]> {
  const onHost = (path: string): string => followLinks(hostRoot, join(hostRoot, path));
  if (id === undefined) return [];
  if (owner.kind === "container") return [onHost(`var/lib/docker/containers/${id}/${id}-json.log`)];
  if (owner.kind !== "kubernetes") return [];
  const names = await readdir(onHost("var/log/containers")).catch(() => []);
  return names
    .filter((name) => name.endsWith(`-${id}.log`))
    .map((name) => onHost(`var/log/containers/${name}`));
}
