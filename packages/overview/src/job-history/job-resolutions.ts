import { jobKey, type RunningJob } from "@ringrift/jobs";
import { type JobOwner, jobOfSubject } from "@ringrift/protocol";
import type { RequeueIntent, Resolution } from "@ringrift/protocol/internal";
import type { StoredJob } from "./job-records.ts";
import { type JobProblem, jobResolution } from "./job-resolution.ts";

/** An agent records the end of a job well within this time. */
const evidenceSeconds = 40;
const refreshSeconds = 3;
/** A problem that is not looked up for this long has recurred or is closed. */
const expirySeconds = 15;

export interface ResolutionSources {
  running(job: JobOwner): RunningJob | undefined;
  /** Newest first. */
  attempts(job: JobOwner, since: number): Promise<readonly StoredJob[]>;
  requeues(): readonly RequeueIntent[];
  nowSeconds(): number;
  wallSeconds(): number;
}

interface Lookup {
  /** Undefined until the history has responded. */
  attempts?: readonly StoredJob[];
  refreshAt: number;
  usedAt: number;
  resolution?: Resolution["resolution"];
  unchangedSince: number;
}

/** Resolves job problems from the job history, which it reads in the background so that evaluations never wait. */
export class JobResolutions {
  readonly #sources: ResolutionSources;
  /** Least recently used first. */
  readonly #lookups = new Map<string, Lookup>();

  constructor(sources: ResolutionSources) {
    this.#sources = sources;
  }

  /** Call it every few seconds while the problem is not detected. Null while it waits for evidence. */
  of(problem: JobProblem): Resolution | null {
    const named = jobOfSubject(problem.subject);
    if (named === null)
      return { resolution: "removed", resolutionReason: "The workload cannot be identified." };
    const job = { ...named, user: null };
    const key = jobKey(job, "");
    const now = this.#sources.nowSeconds();
    const lookup = this.#lookup(problem, now);
    // A crash loop begins at the rounded end of an attempt.
    const since = problem.since - (problem.kind === "job_crash_loop" ? 2 : 0);
    if (now >= lookup.refreshAt) void this.#refresh(lookup, job, since);
    const { isProvisional, ...result } = jobResolution(problem, {
      running: this.#sources.running(job),
      // Another job can have this job's ID as its name.
      attempts: lookup.attempts?.filter((attempt) => jobKey(attempt.job, "") === key) ?? [],
      isRequeued: this.#sources
        .requeues()
        .some(({ job, stage, at }) => jobKey(job, "") === key && stage !== "planned" && at >= since),
      now,
      wallSeconds: this.#sources.wallSeconds(),
    });
    if (result.resolution !== lookup.resolution) lookup.unchangedSince = now;
    lookup.resolution = result.resolution;
    return isProvisional && now - lookup.unchangedSince < evidenceSeconds ? null : result;
  }

  #lookup({ kind, subject, since }: JobProblem, now: number): Lookup {
    for (const [key, { usedAt }] of this.#lookups) {
      if (now - usedAt <= expirySeconds) break;
      this.#lookups.delete(key);
    }
    const key = `${kind} ${since} ${subject}`;
    const lookup = this.#lookups.get(key) ?? { refreshAt: now, usedAt: now, unchangedSince: now };
    lookup.usedAt = now;
    this.#lookups.delete(key);
    this.#lookups.set(key, lookup);
    return lookup;
  }

  async #refresh(lookup: Lookup, job: JobOwner, since: number): Promise<void> {
    lookup.refreshAt = Number.POSITIVE_INFINITY;
    // The store reports its own problem.
    lookup.attempts = await this.#sources.attempts(job, since).catch(() => lookup.attempts ?? []);
    lookup.refreshAt = this.#sources.nowSeconds() + refreshSeconds;
  }
}
