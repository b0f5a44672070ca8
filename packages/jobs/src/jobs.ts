// core: pure

import type {
  EndedJob,
  JobList,
  JobOwner,
  JobProgress,
  JobRow,
  NodeHealth,
  NodeJob,
  NodeRun,
  OpenFault,
} from "@ringrift/protocol";
import {
  cachedByIdentity,
  faultSeverities,
  isSameFault,
  type JobNode,
  jobOwnerOf,
  jobText,
  joinGpuFaults,
} from "@ringrift/protocol/internal";
import { jobKey } from "./job-key.ts";
import { requeuedRuns } from "./requeued-runs.ts";
import { ReportedJobs, type RunningJob, type RunningJobs } from "./running-jobs.ts";

/** What a silent node said last counts for so long: people ask which jobs ran on it. */
export const silentNodeSeconds = 3600;

/** The nodes of a Slurm job start their ranks within this time. */
const launchSeconds = 20;
/** The GPU check can notice the end of an attempt after a requeue has started the next one. */
const endLagSeconds = 120;
/** A check can find a fault this long after the job that it ended. */
const faultLagSeconds = 90;

/** One job's part on one node, with what the whole job is made of. */
interface Part {
  readonly owner: JobOwner;
  readonly command: string;
  readonly startedAt: number | null;
  readonly on: JobNode;
  readonly end?: Pick<EndedJob, "ranks" | "failed">;
}

/** A job's row without the fields that require an evaluation of its ranks. */
export interface PlacedJob extends Omit<JobRow, "progress"> {}

/** The jobs on these nodes, the worst first. */
export class JobPlacements {
  readonly jobs: readonly PlacedJob[];
  readonly unknownNodes: readonly string[];
  readonly #parts = new Map<PlacedJob, { readonly key: string; readonly parts: readonly Part[] }>();
  readonly #aheadSeconds: number;

  /** @param ids Only the jobs with these IDs. */
  constructor(
    nodes: readonly NodeHealth[],
    nowSeconds: number,
    wallSeconds: number,
    ids?: ReadonlySet<string>,
  ) {
    const isWanted = (id: string): boolean => ids?.has(id) ?? true;
    const agents = jobsByNode(nodes);
    const byJob = new Map<string, Part[]>();
    for (const [node, jobs] of agents)
      for (const part of partsOn(node, jobs, nowSeconds, wallSeconds, isWanted)) {
        const key = jobKey(part.owner, node.id);
        if (byJob.get(key)?.push(part) === undefined) byJob.set(key, [part]);
      }
    this.#aheadSeconds = wallSeconds - nowSeconds;
    for (const [key, all] of byJob) {
      const parts = ofLastAttempt(all, this.#aheadSeconds);
      this.#parts.set(joined(parts), { key, parts });
    }
    this.jobs = [...this.#parts.keys()].sort((a, b) => urgencyOf(b) - urgencyOf(a) || b.gpus - a.gpus);
    this.unknownNodes = [...agents.keys()].filter((node) => !isKnown(node)).map(({ id }) => id);
  }

  /** Completes one of `jobs`. */
  rowOf(job: PlacedJob, running: RunningJobs): JobRow {
    const { key = "", parts = [] } = this.#parts.get(job) ?? {};
    const run = running.get(key);
    return Object.assign(job, exits(parts, run), { progress: progressOf(run, this.#aheadSeconds) });
  }
}

/**
 * Every job with its nodes and their faults, the worst first.
 *
 * @param wallSeconds The clock of the returned timestamps; by default that of the nodes' records.
 * @param running The evaluated jobs, if the caller has them.
 */
export function composeJobs(
  nodes: readonly NodeHealth[],
  nowSeconds: number,
  wallSeconds: number = nowSeconds,
  running: RunningJobs = new ReportedJobs(nodes, nowSeconds),
): JobList {
  const placements = new JobPlacements(nodes, nowSeconds, wallSeconds);
  const jobs = placements.jobs.map((job) => placements.rowOf(job, running));
  return { schema: "ringrift.jobs/1", jobs, unknownNodes: placements.unknownNodes, timestamp: wallSeconds };
}

export const mostHitJobs = 8;

/**
 * The jobs whose ranks exited when an open fault of the node began, and those that ran when it stopped
 * responding. The node cannot know whether a job has ended on its other nodes.
 */
export function hitJobs(node: NodeHealth): readonly string[] {
  // A job that starts again keeps its number, and may end each time that a fault comes back.
  const texts = interruptedJobs(node).map(
    ({ job, isLost, ranks }) => `${jobText(job)} ${isLost ? "was running on it" : lostRanksText(ranks)}`,
  );
  return [...new Set(texts)].slice(0, mostHitJobs);
}

/** An old saved record has no count. */
function lostRanksText(ranks = 0): string {
  return ranks === 0 ? "lost ranks" : `lost ${ranks} ${ranks === 1 ? "rank" : "ranks"}`;
}

/** The jobs that ended with one of the node's open faults, or were running when it went down. */
export function interruptedJobs(
  node: NodeHealth,
): readonly { readonly job: JobOwner; readonly isLost: boolean; readonly ranks?: number | undefined }[] {
  const { faults, endedJobs, link, state, jobs } = node;
  if (endedJobs.length === 0 && link !== "down") return [];
  // A fault that began after the job had ended is a recurrence.
  const isOpen = ({ fault, endedAt }: EndedJob): boolean =>
    faults.some((open) => isSameFault(open, fault) && earliestOnset(open, node) <= endedAt + faultLagSeconds);
  const lost = link === "down" && state === "offline" && isKnown(node) ? (jobs ?? []) : [];
  return [
    ...endedJobs.filter(isOpen).map((job) => ({ job, isLost: false, ranks: job.ranks })),
    ...lost.filter(({ kind }) => kind !== "unknown").map((job) => ({ job, isLost: true })),
  ];
}

/** Faults have only an age. The node's last check dates its last report, on the clock of `endedAt`. */
function earliestOnset({ ageSeconds }: OpenFault, { checks, reportAgeSeconds }: NodeHealth): number {
  return Math.max(...checks.map(({ observedAt }) => observedAt)) + (reportAgeSeconds ?? 0) - ageSeconds;
}

function isKnown(node: NodeHealth): boolean {
  return node.jobs !== null && isRecent(node);
}

/** Whether the jobs in the node's last report are still listed. */
export function isRecent({ link, reportAgeSeconds }: NodeHealth): boolean {
  return link !== "left" && (reportAgeSeconds ?? 0) <= silentNodeSeconds;
}

/** A job that is running on a node, or was when the node stopped responding. */
export interface LivePart {
  readonly owner: JobOwner;
  readonly node: string;
  readonly startedAt: number | null;
  readonly meeting: string | undefined;
}

/** The parts of all jobs that count as running. */
export function liveParts(nodes: readonly NodeHealth[]): readonly LivePart[] {
  return [...jobsByNode(nodes)].flatMap(([node, jobs]) =>
    jobs.map((job) => ({
      owner: job,
      node: node.id,
      startedAt: job.startedAt,
      meeting: node.runs.find(isSame(job))?.meeting,
    })),
  );
}

function isSame({ kind, id, user }: JobOwner): (other: JobOwner) => boolean {
  return (other) => other.kind === kind && (kind === "unknown" ? other.user === user : other.id === id);
}

/** The running jobs of each agent. A job is over once its ranks have exited on every node that still responds. */
function jobsByNode(nodes: readonly NodeHealth[]): ReadonlyMap<NodeHealth, readonly NodeJob[]> {
  const agents = nodes.filter((node) => node.role === "agent" && node.retired === null);
  const all = new Map(agents.map((node) => [node, jobsOn(node)]));
  const down = agents.filter((node) => node.link === "down" && all.get(node)?.length);
  if (down.length === 0) return all;
  const responding = agents.filter(({ link }) => link !== "down");
  const lost = new Set(down.flatMap((node) => all.get(node) ?? []).map(({ id }) => id));
  const running = new Set<string>();
  for (const node of responding)
    for (const job of all.get(node) ?? []) if (lost.has(job.id)) running.add(jobKey(job, ""));
  const ended = Map.groupBy(
    responding.flatMap(({ endedRuns = [] }) => endedRuns),
    (run) => jobKey(run, ""),
  );
  const isOver = (job: NodeJob): boolean =>
    job.kind !== "user" &&
    !running.has(jobKey(job, "")) &&
    (ended.get(jobKey(job, "")) ?? []).some(({ ranks }) =>
      ranks.some(({ processAt }) => processAt > (job.startedAt ?? Infinity)),
    );
  const requeued = new Set([...requeuedRuns(agents)].map((run) => jobKey(run, "")));
  for (const node of down)
    all.set(
      node,
      (all.get(node) ?? []).filter((job) => !isOver(job) && !requeued.has(jobKey(job, ""))),
    );
  return all;
}

function jobsOn(node: NodeHealth): readonly NodeJob[] {
  const onGpus = isKnown(node) ? (node.jobs ?? []) : [];
  // Training on the CPU holds no GPU, and its ranks report themselves.
  const others = isRecent(node) ? node.runs.filter((run) => !onGpus.some(isSame(run))).map(asNodeJob) : [];
  return [...onGpus.map((job) => withCurrentStart(job, node.runs)), ...others];
}

/** After a restart, the GPU check still lists the previous processes for a while. */
function withCurrentStart(job: NodeJob, runs: readonly NodeRun[]): NodeJob {
  const run = runs.find(({ kind, id }) => kind === job.kind && id === job.id);
  const isRestarted = run?.ranks.every(({ pid }) => pid > 0 && !job.processes.some((one) => one.pid === pid));
  return isRestarted && (run?.startedAt ?? 0) > (job.startedAt ?? Infinity)
    ? { ...job, startedAt: run?.startedAt ?? null }
    : job;
}

function partsOn(
  node: NodeHealth,
  running: readonly NodeJob[],
  nowSeconds: number,
  wallSeconds: number,
  isWanted: (id: string) => boolean,
): readonly Part[] {
  // A job may have come back to the node under its old number.
  const ended = node.endedJobs.filter((job) => isWanted(job.id) && !running.some(isSame(job)));
  return [
    ...running.filter(({ id }) => isWanted(id)).map((job) => runningPart(node, job)),
    ...ended.map((job) => endedPart(node, job, nowSeconds, wallSeconds)),
  ];
}

/** Without the ends of earlier attempts, where the job has been restarted on other nodes. */
function ofLastAttempt(parts: readonly Part[], aheadSeconds: number): readonly Part[] {
  const endOf = ({ on }: Part): number => on.endedAt ?? Infinity;
  // The parts that are still running, or else those that ended last.
  const lastEnd = Math.max(...parts.map(endOf));
  const starts = parts
    .filter((part) => endOf(part) === lastEnd)
    .map(({ startedAt }) => startedAt ?? -Infinity);
  const startedAt = Math.min(lastEnd, Math.min(...starts) + aheadSeconds);
  const isRequeued = (part: Part): boolean =>
    part.owner.kind === "slurm" &&
    (part.startedAt ?? Infinity) + launchSeconds < Math.min(...starts) &&
    endOf(part) < startedAt + endLagSeconds;
  return parts.filter((part) => endOf(part) >= startedAt && !isRequeued(part));
}

function exits(parts: readonly Part[], job: RunningJob | undefined): Pick<JobRow, "failed" | "exitedRanks"> {
  const ends = parts.flatMap(({ end }) => end ?? []);
  if (ends.length === parts.length) return ends.some(({ failed }) => failed) ? { failed: true } : {};
  if (job === undefined || !job.run.isOneRun || job.judged.ranks === 0) return {};
  const exitedRanks = Math.max(
    job.run.ranks.filter(({ process, rank }) => process === "ended" && rank !== null).length,
    ends.reduce((sum, { ranks = 0 }) => sum + ranks, 0),
  );
  return exitedRanks === 0 ? {} : { exitedRanks };
}

const noProcesses: NodeJob["processes"] = [];

function asNodeJob(run: NodeRun): NodeJob & { readonly command: string } {
  const { startedAt, command } = run;
  return { ...jobOwnerOf(run), startedAt, command, processes: noProcesses, omittedProcesses: 0 };
}

/** False for the fault of a stage that other jobs of the node report, or none. */
export function concernsJob(
  { subject }: Pick<OpenFault, "subject">,
  job: JobOwner,
  { stages }: Pick<NodeHealth, "stages">,
): boolean {
  if (!subject.startsWith("stage:")) return true;
  const jobs = stages.find(({ stage }) => subject === `stage:${stage}`)?.jobs ?? [];
  return jobs.some(({ kind, id }) => kind === job.kind && id === job.id);
}

/** Of equally severe faults, the one that the job feels most: a daemon beside it comes last. */
function worstForJobs(faults: readonly OpenFault[]): OpenFault | undefined {
  const [worst] = faults;
  return (
    faults.find(({ severity, subject }) => severity === worst?.severity && !subject.startsWith("daemon:")) ??
    worst
  );
}

interface ProcessTotals {
  readonly command: string | undefined;
  readonly usedGpus: number;
  readonly memoryBytes: number | null;
}

/** A job's processes rarely change, and reading those of all jobs is slow. */
const totalsOf = cachedByIdentity(
  (processes: NodeJob["processes"]): ProcessTotals => ({
    command: processes[0]?.command,
    usedGpus: new Set(processes.map(({ gpu }) => gpu)).size,
    memoryBytes: sum(processes.map(({ memoryBytes }) => memoryBytes)),
  }),
);

function runningPart(node: NodeHealth, job: NodeJob & { readonly command?: string }): Part {
  const { id, gpus } = node;
  const { command, usedGpus, memoryBytes } = totalsOf(job.processes);
  const faults = node.faults.filter((fault) => concernsJob(fault, job, node));
  const worst = faults.length === 0 ? undefined : worstForJobs(joinGpuFaults(faults, gpus?.length ?? null));
  return {
    owner: jobOwnerOf(job),
    command: command ?? job.command ?? "",
    startedAt: job.startedAt,
    on: {
      node: id,
      gpus: usedGpus,
      memoryBytes,
      endedAt: null,
      fault:
        worst === undefined || worst.severity === "info"
          ? null
          : { severity: worst.severity, summary: worst.summary, ageSeconds: worst.ageSeconds },
    },
  };
}

function endedPart({ id }: NodeHealth, job: EndedJob, nowSeconds: number, wallSeconds: number): Part {
  const { startedAt, endedAt, gpus, fault } = job;
  const ageSeconds = Math.max(0, Math.round(nowSeconds - endedAt));
  return {
    owner: jobOwnerOf(job),
    command: "",
    startedAt,
    end: job,
    on: {
      node: id,
      gpus,
      memoryBytes: null,
      endedAt: endedAt + wallSeconds - nowSeconds,
      fault: { severity: fault.severity, summary: fault.summary, ageSeconds },
    },
  };
}

/** With the times that people are shown. */
export function progressOf(job: RunningJob | undefined, aheadSeconds: number): JobProgress | null {
  if (job === undefined) return null;
  const {
    evidence: _,
    invalidLossSince: __,
    validCheckpoint: ___,
    unconfirmedLoss = null,
    rasSuspect = null,
    since,
    stepAt,
    checkpoint,
    log,
    speed,
    ...rest
  } = job.judged;
  const shown = (at: number | null): number | null => (at === null ? null : Math.round(at + aheadSeconds));
  return {
    ...rest,
    ...(unconfirmedLoss !== null && { loss: unconfirmedLoss, isLossUnconfirmed: true }),
    heldUpBy: rest.heldUpBy ?? rasSuspect,
    since: shown(since),
    stepAt: shown(stepAt),
    ...(log && { log: { ...log, lossAt: shown(log.lossAt) } }),
    ...(speed && { speed: { ...speed, slowSince: shown(speed.slowSince) } }),
    checkpoint: checkpoint && { ...checkpoint, at: Math.round(checkpoint.at + aheadSeconds) },
  };
}

function joined(parts: readonly Part[]): PlacedJob {
  const owners = parts.map(({ owner }) => owner);
  const nodes = parts.map(({ on }) => on).sort((a, b) => rankOf(b) - rankOf(a));
  const running = nodes.filter(({ endedAt }) => endedAt === null);
  const starts = parts.flatMap(({ startedAt }) => startedAt ?? []);
  const [first = { kind: "unknown", id: "", name: "", user: null } as const] = owners;
  return Object.assign(jobOwnerOf(owners.find(({ name }) => name !== "") ?? first), {
    command: parts.find(({ command }) => command !== "")?.command ?? "",
    startedAt: starts.length === 0 ? null : Math.min(...starts),
    endedAt: running.length > 0 ? null : Math.max(...nodes.map(({ endedAt }) => endedAt ?? 0)),
    gpus: (running.length > 0 ? running : nodes).reduce((total, { gpus }) => total + gpus, 0),
    memoryBytes: running.length === 0 ? null : sum(running.map(({ memoryBytes }) => memoryBytes)),
    nodes,
  });
}

/** Null as soon as one of them is unknown: less than the truth would look like the truth. */
function sum(values: readonly (number | null)[]): number | null {
  return values.reduce<number | null>(
    (total, value) => (total === null || value === null ? null : total + value),
    0,
  );
}

/** By the severity of the fault; where the job has ended with one, before where it still runs. */
function rankOf({ fault, endedAt }: JobNode): number {
  return fault === null ? 0 : 2 * (faultSeverities.indexOf(fault.severity) + 1) + (endedAt === null ? 0 : 1);
}

/** Higher for a job whose worst fault is more severe, and 0 without one. */
export function urgencyOf({ nodes: [worst] }: PlacedJob): number {
  return worst === undefined ? 0 : rankOf(worst);
}
