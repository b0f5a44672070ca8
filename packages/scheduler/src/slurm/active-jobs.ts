import type { PollOptions } from "../adapter.ts";
import { bulkPauseSeconds, queryEach } from "../query-pacing.ts";
import type { SlurmCall } from "./commands.ts";
import { type JobList, possiblyMoved, suspendedJobs } from "./job-list.ts";
import { jobsByNode, type SlurmJob } from "./job-records.ts";
import { hasJobActivity, type SlurmNodes } from "./node.ts";
import { areJobsHidden } from "./privacy.ts";
import { readGres, readJobStates, readJobs, readMajorVersion } from "./queries.ts";
import { singleQueriesWithin } from "./rate-limit.ts";

/** Above this number of jobs, one bulk query replaces the individual ones. */
const maxSingleQueries = { first: 10, later: 100 } as const;
const concurrency = 4;
/** Without `--only-job-state`, the queue is downloaded this often while no node changes. */
const quietSeconds = 60;
/** One job per poll is read again at this age, because a rename or an exact swap of nodes changes no counter. */
const recheckSeconds = 600;

type Jobs = Map<string, SlurmJob & { readonly readAt: number }>;

interface Snapshot extends JobList {
  readonly at: number;
  readonly jobs: Jobs;
  /** Null if Slurm cannot list them. */
  readonly states: ReadonlyMap<string, string> | null;
}

export interface ActiveJobsOptions extends PollOptions {
  /** Whether to read the GPUs of each job. */
  readonly readsAllocations: boolean;
}

/** Keeps the list of active jobs up to date without downloading the queue, which blocks Slurm's scheduling. */
export class ActiveJobs {
  readonly #call: SlurmCall;
  readonly #options: ActiveJobsOptions;
  #latest: Snapshot | null = null;
  #pending: Promise<JobList> | null = null;
  #bulkAfter = Number.NEGATIVE_INFINITY;
  /** Why `#latest` is out of date. It is thrown until the next attempt. */
  #error: unknown = null;

  constructor(call: SlurmCall, options: ActiveJobsOptions) {
    this.#call = call;
    this.#options = options;
  }

  get latest(): JobList | null {
    return this.#latest;
  }

  /** Whether a refresh normally avoids downloading the queue. */
  isIncremental(): boolean {
    return this.#latest?.states != null;
  }

  ageSeconds(): number {
    return this.#options.nowSeconds() - (this.#latest?.at ?? Number.NEGATIVE_INFINITY);
  }

  /** Returns the previous list if a bulk query is needed but not yet allowed. @throws SchedulerError */
  refresh(nodes: SlurmNodes): Promise<JobList> {
    this.#pending ??= this.#read(nodes)
      .then(
        (snapshot) => {
          if (snapshot !== null) [this.#latest, this.#error] = [snapshot, null];
          if (this.#latest === null || this.#error !== null) throw this.#error;
          return this.#latest;
        },
        (error: unknown) => {
          this.#error = error;
          throw error;
        },
      )
      .finally(() => {
        this.#pending = null;
      });
    return this.#pending;
  }

  /** Null keeps the previous list. */
  async #read(nodes: SlurmNodes): Promise<Snapshot | null> {
    const { nowSeconds, intervalSeconds } = this.#options;
    const before = this.#latest;
    const at = nowSeconds();
    const states = await readJobStates(this.#call);
    let jobs = states && (await this.#readChanges(states, nodes));
    if (jobs === null) {
      const isQuiet =
        states === null &&
        this.#error === null &&
        this.ageSeconds() < quietSeconds &&
        ![...nodes.values()].some((node) => hasJobActivity(before?.nodes.get(node.name), node));
      if (intervalSeconds > 0 && (isQuiet || at < this.#bulkAfter)) return null;
      jobs = await this.#readAll(nodes);
    }
    const mayHideSuspended =
      states === null ? await areJobsHidden(this.#call) : suspendedJobs(states).some((id) => !jobs.has(id));
    return { at, nodes, jobs, states, byNode: jobsByNode(jobs.values()), mayHideSuspended };
  }

  /** Null if too many jobs have changed. */
  async #readChanges(states: ReadonlyMap<string, string>, nodes: SlurmNodes): Promise<Jobs | null> {
    const before = this.#latest;
    const changed = [...states.keys()].filter(
      (id) => states.get(id) !== (before?.jobs.get(id)?.state ?? before?.states?.get(id)),
    );
    if (changed.length > this.#maxSingleQueries()) return null;
    const jobs: Jobs = new Map([...(before?.jobs ?? [])].filter(([id]) => states.has(id)));
    await this.#update(jobs, changed, nodes);
    const moved = before === null ? new Set<string>() : possiblyMoved(before, nodes, jobs.values());
    if (moved.size > this.#maxSingleQueries()) return null;
    // `#update` appends, so the first job is the one that was read longest ago.
    const [oldest] = jobs.values();
    if (oldest !== undefined && this.#options.nowSeconds() - oldest.readAt >= recheckSeconds)
      moved.add(oldest.owner.id);
    await this.#update(jobs, [...moved], nodes);
    return jobs;
  }

  async #update(jobs: Jobs, ids: readonly string[], nodes: SlurmNodes): Promise<void> {
    if (ids.length === 0) return;
    const version = await readMajorVersion(this.#call);
    const found = await queryEach(ids, concurrency, (id) => readJobs(this.#call, version, id));
    for (const id of ids) jobs.delete(id);
    for (const [id, job] of await this.#withGres(found.flat(), nodes)) jobs.set(id, job);
  }

  async #readAll(nodes: SlurmNodes): Promise<Jobs> {
    const version = await readMajorVersion(this.#call);
    return await this.#withGres(await this.#bulk(() => readJobs(this.#call, version)), nodes);
  }

  async #withGres(jobs: readonly SlurmJob[], nodes: SlurmNodes): Promise<Jobs> {
    const { readsAllocations, nowSeconds } = this.#options;
    const gres = new Map(jobs.map((job) => [job.owner.id, this.#knownGres(job)]));
    const missing = (): SlurmJob[] =>
      jobs.filter(
        (job) =>
          readsAllocations &&
          gres.get(job.owner.id) === undefined &&
          job.state !== "COMPLETING" &&
          job.nodes.some((name) => nodes.get(name)?.configured.devices !== 0),
      );
    if (missing().length > this.#maxSingleQueries())
      for (const entry of await this.#bulk(() => readGres(this.#call, missing()))) gres.set(...entry);
    // This includes jobs that another job's name or comment has made ambiguous in the bulk output.
    const rest = missing().slice(0, singleQueriesWithin(this.#call.budget?.limit, maxSingleQueries.later));
    for (const entry of (await queryEach(rest, concurrency, (job) => readGres(this.#call, [job]))).flat())
      gres.set(...entry);
    const readAt = nowSeconds();
    return new Map(jobs.map((job) => [job.owner.id, { ...job, gres: gres.get(job.owner.id), readAt }]));
  }

  #knownGres({ owner, submitTime, nodes }: SlurmJob): SlurmJob["gres"] {
    const known = this.#latest?.jobs.get(owner.id);
    return known?.submitTime === submitTime && known.nodes.join() === nodes.join() ? known.gres : undefined;
  }

  /** A failed query also delays the next one: it may have overloaded the controller. */
  async #bulk<T>(query: () => Promise<T>): Promise<T> {
    const { nowSeconds } = this.#options;
    const start = nowSeconds();
    return await query().finally(() => {
      this.#bulkAfter = Math.max(this.#bulkAfter, start + bulkPauseSeconds(nowSeconds() - start));
    });
  }

  #maxSingleQueries(): number {
    const unlimited = maxSingleQueries[this.#latest === null ? "first" : "later"];
    return singleQueriesWithin(this.#call.budget?.limit, unlimited);
  }
}
