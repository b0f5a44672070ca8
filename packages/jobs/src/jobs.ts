// core: pure

import type {
  EndedJob,
  JobList,
  JobOwner,
  JobProgress,
  JobRow,
  NodeHealth,
  NodeJob,
  OpenFault,
} from "@ringrift/protocol";
import {
  cachedByIdentity,
  faultSeverities,
  type JobNode,
  jobOwnerOf,
  joinGpuFaults,
} from "@ringrift/protocol/internal";
import { jobKey } from "./job-key.ts";
import { isKnown, isSame, jobsByNode } from "./live-parts.ts";
import { ReportedJobs, type RunningJob, type RunningJobs } from "./running-jobs.ts";

/** The nodes of a Slurm job start their ranks within this time. */
const launchSeconds = 20;
/** The GPU check can notice the end of an attempt after a requeue has started the next one. */
const endLagSeconds = 120;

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

/** A job's processes rarely change, and reading those of all jobs is slow. */
const totalsOf = cachedByIdentity((processes: NodeJob["processes"]) => ({
  command: processes[0]?.command,
  usedGpus: new Set(processes.map(({ gpu }) => gpu)).size,
  memoryBytes: sum(processes.map(({ memoryBytes }) => memoryBytes)),
}));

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
