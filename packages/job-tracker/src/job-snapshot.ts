import { composeJobs, jobKey, type RunningJob, runningJobs } from "@ringrift/jobs";
import { isHung, type JobSpeeds, jobsAtRisk, liveParts } from "@ringrift/jobs/internal";
import type { JobList, JobOwner, JobRow, NodeHealth, NodeRun, OpenFault } from "@ringrift/protocol";
import { type EndedAttempt, isOpen, type JobFacts, type TrackedJob } from "./core/attempt.ts";
import { withOutcome, withRestartCount } from "./core/job-row.ts";
import { stepAttempts, untracked } from "./core/step-attempts.ts";
import type { StoredJob } from "./history/job-records.ts";
import type { RecordCache } from "./record-cache.ts";

interface SnapshotSources extends Pick<JobFacts, "now" | "aheadSeconds"> {
  readonly nodes: readonly NodeHealth[];
  /** Absent on an agent, which knows only its own part of a job. */
  readonly cache: RecordCache | undefined;
  readonly speeds: JobSpeeds;
  readonly crashLoops: ReadonlyMap<string, unknown>;
  requeueOf(job: JobOwner): JobFacts["requeue"];
}

type Judged = ReadonlyMap<string, RunningJob>;

/** All jobs at one moment. Evaluating every job is expensive in a large cluster, so each is evaluated when it is read. */
export class JobSnapshot {
  readonly sources: SnapshotSources;
  #nodesByJobId: Map<string, Set<NodeHealth>> | undefined;
  #faults: ReadonlyMap<string, readonly OpenFault[]> | undefined;

  constructor(sources: SnapshotSources) {
    this.sources = sources;
  }

  /** The jobs whose ranks are known, by key. @param matches Selects the jobs that have such a run. */
  running(matches?: (run: NodeRun) => boolean): Judged {
    const { nodes, now } = this.sources;
    if (matches === undefined) return this.#tracked(runningJobs(nodes, now));
    const runs = nodes.flatMap((node) => node.runs.filter(matches));
    const keys = new Set(runs.map((run) => jobKey(run, "")));
    const judged = runningJobs(new Set(runs.flatMap((run) => this.#nodesOf(run))), now);
    return this.#tracked(new Map([...judged].filter(([key]) => keys.has(key))));
  }

  /** The running jobs that can have a fault. */
  atRisk(): readonly RunningJob[] {
    const { nodes, now, speeds } = this.sources;
    return [...this.#tracked(jobsAtRisk(nodes, now, (key) => speeds.hasCause(key))).values()];
  }

  /** @param judged The running jobs that include this one, if the caller has them. */
  job(owner: JobOwner, judged?: Judged): TrackedJob & { readonly facts: JobFacts } {
    const cached = this.sources.cache?.use(jobKey(owner, ""));
    const facts = this.factsOf(owner, cached?.records ?? [], judged);
    const tracked = stepAttempts(cached?.tracked ?? untracked, facts);
    if (cached !== undefined) cached.tracked = tracked;
    return { ...tracked, facts };
  }

  /** The attempts behind records from the history. It does not begin to track the job. */
  endedAttempts(owner: JobOwner, records: readonly StoredJob[]): readonly EndedAttempt[] {
    const tracked = this.sources.cache?.jobs.get(jobKey(owner, ""))?.tracked ?? untracked;
    return stepAttempts(tracked, this.factsOf(owner, records)).ended;
  }

  factsOf(owner: JobOwner, records: readonly StoredJob[], judged?: Judged): JobFacts {
    const { now, aheadSeconds, speeds, requeueOf, cache } = this.sources;
    const key = jobKey(owner, "");
    const running = (judged ?? speeds.addTo(runningJobs(this.#nodesOf(owner), now), now)).get(key);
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
    this.#faults ??= new Map(this.sources.nodes.map(({ id, faults }) => [id, faults]));
    return this.#faults.get(node) ?? [];
  };

  /** Whether the record's attempt is still listed as running. */
  readonly isOpen = (record: StoredJob): boolean =>
    isOpen(record, { ...this.sources, parts: this.#partsOf(record.job) });

  /** @param nodes Limits the list to the jobs on these nodes. */
  list(running: Judged = this.running(), nodes: readonly NodeHealth[] = this.sources.nodes): JobList {
    const { now, aheadSeconds } = this.sources;
    const list = composeJobs(nodes, now, now + aheadSeconds, running);
    return { ...list, jobs: list.jobs.flatMap((row) => this.#withAttempts(row, running) ?? []) };
  }

  #withAttempts(row: JobRow, running: Judged): JobRow | null {
    const key = jobKey(row, "");
    const records = this.sources.cache?.jobs.get(key)?.records ?? [];
    const last = records.at(-1);
    if (last === undefined) return row;
    if (row.endedAt !== null) return withOutcome(row, row.endedAt, records);
    const { live } = this.job(row, running.has(key) ? running : undefined);
    const counted = live === undefined ? row : withRestartCount(row, live, last);
    const isCrashLooping = counted.restarts && this.sources.crashLoops.has(key);
    return isCrashLooping ? { ...counted, isCrashLooping } : counted;
  }

  /** Adds speeds, verdicts and restart decisions. */
  #tracked(jobs: Judged): Judged {
    const { cache, speeds, now, requeueOf } = this.sources;
    const judged = speeds.addTo(jobs, now);
    const tracked = new Map(judged);
    for (const [key, { owner, judged: run }] of judged) {
      const hasState = isHung(run) || cache?.jobs.get(key)?.tracked || requeueOf(owner).records.length > 0;
      const running =
        hasState && owner.kind !== "unknown" ? this.job(owner, judged).live?.running : undefined;
      if (running !== undefined) tracked.set(key, running);
    }
    return tracked;
  }

  #partsOf(job: JobOwner): JobFacts["parts"] {
    return liveParts(this.#nodesOf(job)).filter(
      ({ owner }) => owner.kind === job.kind && owner.id === job.id,
    );
  }

  #nodesOf({ id }: JobOwner): readonly NodeHealth[] {
    if (this.#nodesByJobId === undefined) {
      const index = new Map<string, Set<NodeHealth>>();
      for (const node of this.sources.nodes)
        for (const job of [...node.runs, ...(node.endedRuns ?? []), ...(node.jobs ?? [])])
          index.set(job.id, (index.get(job.id) ?? new Set<NodeHealth>()).add(node));
      this.#nodesByJobId = index;
    }
    return [...(this.#nodesByJobId.get(id) ?? [])];
  }
}
