import { jobKey, type RunningJob, type RunningJobs } from "@ringrift/jobs";
import {
  findJob,
  isHung,
  JobPlacements,
  type JobSpeeds,
  liveParts,
  ReportedJobs,
} from "@ringrift/jobs/internal";
import type { JobOwner, JobRow, NodeHealth, NodeRun, OpenFault } from "@ringrift/protocol";
import { type EndedAttempt, isOpen, type JobFacts, type TrackedJob } from "./core/attempt.ts";
import { withOutcome, withRestartCount } from "./core/job-row.ts";
import { stepAttempts, untracked } from "./core/step-attempts.ts";
import type { StoredJob } from "./history/job-records.ts";
import type { RecordCache } from "./record-cache.ts";

export interface NodeLookup {
  all(): readonly NodeHealth[];
  /** Much cheaper than `all`. */
  reports(): Iterable<Pick<NodeHealth, "id" | "runs" | "endedJobs">>;
  get(id: string): NodeHealth | null;
  /** The nodes that report these job IDs, in natural order. */
  ofJobs(ids: readonly string[]): readonly NodeHealth[];
}

interface SnapshotSources extends Pick<JobFacts, "now" | "aheadSeconds"> {
  readonly nodes: NodeLookup;
  /** Absent on an agent, which knows only its own part of a job. */
  readonly cache: RecordCache | undefined;
  readonly speeds: JobSpeeds;
  readonly crashLoops: ReadonlyMap<string, unknown>;
  requeueOf(job: JobOwner): JobFacts["requeue"];
}

/** All jobs at one moment. A job is evaluated when it is read, from its own nodes. */
export class JobSnapshot {
  readonly sources: SnapshotSources;
  readonly #nodesByJob = new Map<string, readonly NodeHealth[]>();
  readonly #faults = new Map<string, readonly OpenFault[]>();
  /** All jobs are read over several turns, so their facts may be older than the tracked state. */
  #isReadOnly = false;

  constructor(sources: SnapshotSources) {
    this.sources = sources;
  }

  /** The jobs whose ranks are known, with their keys. @param ids Only the jobs with these IDs. */
  all(ids?: readonly string[]): Generator<[key: string, job: RunningJob]> {
    const { nodes, now } = this.sources;
    const reported = new ReportedJobs(ids ? nodes.ofJobs(ids) : nodes.all(), now, ids && new Set(ids));
    this.#isReadOnly = ids === undefined;
    return this.#entries(reported, reported.keys());
  }

  /** The jobs that have a matching run, by key. */
  running(matches: (run: NodeRun) => boolean): ReadonlyMap<string, RunningJob> {
    const { nodes, now } = this.sources;
    const runs = [...nodes.reports()].flatMap((node) => node.runs.filter(matches));
    const reported = new ReportedJobs(nodes.ofJobs([...new Set(runs.map(({ id }) => id))]), now);
    return new Map(this.#entries(reported, new Set(runs.map((run) => jobKey(run, "")))));
  }

  /** The running jobs that can have a fault. */
  atRisk(nodes: readonly NodeHealth[] = this.sources.nodes.all()): readonly RunningJob[] {
    const { now, speeds } = this.sources;
    const reported = new ReportedJobs(nodes, now);
    return reported
      .keysAtRisk((key) => speeds.hasCause(key))
      .flatMap((key) => this.#evaluate(reported, key) ?? []);
  }

  /** The running jobs of these nodes, which must include all nodes of the jobs that are read. */
  runningOn(nodes: readonly NodeHealth[]): RunningJobs {
    const reported = new ReportedJobs(nodes, this.sources.now);
    const jobs = new Map<string, RunningJob | undefined>();
    return { get: (key) => (jobs.has(key) ? jobs : jobs.set(key, this.#evaluate(reported, key))).get(key) };
  }

  /** @param judged The running jobs that include this one, if the caller has them. */
  job(owner: JobOwner, judged?: RunningJobs): TrackedJob & { readonly facts: JobFacts } {
    const cached = this.sources.cache?.use(jobKey(owner, ""));
    const facts = this.factsOf(owner, cached?.records ?? [], judged);
    const tracked = stepAttempts(cached?.tracked ?? untracked, facts);
    if (cached !== undefined && !this.#isReadOnly) cached.tracked = tracked;
    return { ...tracked, facts };
  }

  /** The attempts behind records from the history. It does not begin to track the job. */
  endedAttempts(owner: JobOwner, records: readonly StoredJob[]): readonly EndedAttempt[] {
    const tracked = this.sources.cache?.jobs.get(jobKey(owner, ""))?.tracked ?? untracked;
    return stepAttempts(tracked, this.factsOf(owner, records)).ended;
  }

  factsOf(owner: JobOwner, records: readonly StoredJob[], judged?: RunningJobs): JobFacts {
    const { now, aheadSeconds, speeds, requeueOf, cache } = this.sources;
    const key = jobKey(owner, "");
    const reported = judged ? undefined : new ReportedJobs(this.#nodesOf(owner), now).get(key);
    const running = judged?.get(key) ?? (reported && speeds.addTo(key, reported, now));
    const parts = this.#partsOf(owner);
    return {
      owner,
      records,
      parts,
      running,
      faultsOf: this.faultsOf,
      requeue: { ...requeueOf(owner), declinedId: cache?.jobs.get(key)?.declinedId },
      now,
      aheadSeconds,
    };
  }

  /** The attempts that have failed since this time, newest first. Call it regularly: older ones appear after a scan. */
  failures(since: number): readonly EndedAttempt[] {
    const { cache } = this.sources;
    const isWanted = ({ job }: StoredJob): boolean => job.failed === true && job.endedAt >= since;
    cache?.requestFailures(since);
    return [...(cache?.jobs.values() ?? [])]
      .flatMap((cached) => {
        const { usedAt, records } = cached;
        const job = records.find(isWanted)?.job;
        const attempts = job === undefined ? [] : this.job(job).ended;
        // Otherwise every failure of the period would stay in memory.
        cached.usedAt = usedAt;
        return attempts.filter(({ record }) => isWanted(record));
      })
      .sort((a, b) => b.record.job.endedAt - a.record.job.endedAt);
  }

  readonly faultsOf = (node: string): readonly OpenFault[] => {
    if (!this.#faults.has(node)) this.#faults.set(node, this.sources.nodes.get(node)?.faults ?? []);
    return this.#faults.get(node) ?? [];
  };

  /** Whether the record's attempt is still listed as running. */
  readonly isOpen = (record: StoredJob): boolean =>
    isOpen(record, { ...this.sources, parts: this.#partsOf(record.job) });

  /** The rows of the jobs on these nodes, the worst first. Each is completed when it is read. */
  list(
    nodes: readonly NodeHealth[],
    ids?: ReadonlySet<string>,
  ): { readonly jobs: Generator<JobRow>; readonly unknownNodes: readonly string[] } {
    const { now, aheadSeconds } = this.sources;
    const placements = new JobPlacements(nodes, now, now + aheadSeconds, ids);
    this.#isReadOnly = true;
    return {
      jobs: this.#rows(placements, new ReportedJobs(nodes, now, ids)),
      unknownNodes: placements.unknownNodes,
    };
  }

  /** The rows of the jobs with these IDs. */
  rowsOf(ids: readonly string[]): Generator<JobRow> {
    return this.list(this.sources.nodes.ofJobs(ids), new Set(ids)).jobs;
  }

  /** Finds a job by its name. @param ids The jobs that may have the name. */
  find(
    name: string,
    ids: readonly string[],
  ): {
    readonly row: JobRow;
    readonly job: RunningJob | undefined;
    readonly nodes: readonly NodeHealth[];
  } | null {
    const { now, aheadSeconds } = this.sources;
    const nodes = this.sources.nodes.ofJobs(ids);
    const placements = new JobPlacements(nodes, now, now + aheadSeconds, new Set(ids));
    const running = this.runningOn(nodes);
    for (let jobs = placements.jobs; ; ) {
      const found = findJob(jobs, running, name);
      if (found === undefined) return null;
      this.#nodesByJob.set(found.id, nodes);
      const row = this.#withAttempts(placements.rowOf(found, running), running);
      if (row !== null) return { row, nodes, job: running.get(jobKey(row, row.nodes[0]?.node ?? "")) };
      jobs = jobs.filter((job) => job !== found);
    }
  }

  *#entries(reported: ReportedJobs, keys: Iterable<string>): Generator<[string, RunningJob]> {
    for (const key of keys) {
      const job = this.#evaluate(reported, key);
      if (job !== undefined) yield [key, job];
    }
  }

  *#rows(placements: JobPlacements, reported: ReportedJobs): Generator<JobRow> {
    for (const placed of placements.jobs) {
      const job = this.#evaluate(reported, jobKey(placed, placed.nodes[0]?.node ?? ""));
      const running = { get: () => job };
      const row = this.#withAttempts(placements.rowOf(placed, running), running);
      if (row !== null) yield row;
    }
  }

  #withAttempts(row: JobRow, running: RunningJobs): JobRow | null {
    const key = jobKey(row, "");
    const records = this.sources.cache?.jobs.get(key)?.records ?? [];
    const last = records.at(-1);
    if (last === undefined) return row;
    if (row.endedAt !== null) return withOutcome(row, row.endedAt, records);
    const { live } = this.job(row, running);
    const counted = live === undefined ? row : withRestartCount(row, live, last);
    const isCrashLooping = counted.restarts && this.sources.crashLoops.has(key);
    return isCrashLooping ? { ...counted, isCrashLooping } : counted;
  }

  /** Adds the job's speed, verdict and restart decision. */
  #evaluate(reported: ReportedJobs, key: string): RunningJob | undefined {
    const { cache, speeds, now, requeueOf } = this.sources;
    const found = reported.get(key);
    if (found === undefined) return undefined;
    const job = speeds.addTo(key, found, now);
    const { owner, judged } = job;
    const hasState = isHung(judged) || cache?.jobs.get(key)?.tracked || requeueOf(owner).records.length > 0;
    return (hasState && owner.kind !== "unknown" && this.job(owner, { get: () => job }).live?.running) || job;
  }

  #partsOf(job: JobOwner): JobFacts["parts"] {
    return liveParts(this.#nodesOf(job)).filter(
      ({ owner }) => owner.kind === job.kind && owner.id === job.id,
    );
  }

  #nodesOf({ id }: JobOwner): readonly NodeHealth[] {
    if (!this.#nodesByJob.has(id)) this.#nodesByJob.set(id, this.sources.nodes.ofJobs([id]));
    return this.#nodesByJob.get(id) ?? [];
  }
}
