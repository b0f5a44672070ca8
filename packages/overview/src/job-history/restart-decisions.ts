import type { RunningJob } from "@ringrift/jobs";
import { isAboutAttempt } from "@ringrift/presentation/internal";
import type { PastJob } from "@ringrift/protocol";
import {
  failureWindowSeconds,
  isSameTime,
  type RequeuePolicy,
  type RequeueRecord,
} from "@ringrift/protocol/internal";
import type { RequeueRecords } from "./requeue-records.ts";

interface DecisionSources {
  readonly records: RequeueRecords;
  mode(): RequeuePolicy["mode"] | undefined;
  nowSeconds(): number;
  wallSeconds(): number;
}

/** The decisions about automatic restarts, without announcements that no longer hold. */
export class RestartDecisions {
  readonly records: RequeueRecords;
  readonly #sources: DecisionSources;

  constructor(sources: DecisionSources) {
    this.records = sources.records;
    this.#sources = sources;
  }

  /** Oldest first. @param running Undefined unless the job's ranks are running. */
  ofJob(id: string, running: RunningJob | undefined): readonly RequeueRecord[] {
    const { mode, nowSeconds, wallSeconds } = this.#sources;
    return this.records.of(id).filter(({ state, at, since }) => {
      if (state !== "scheduled" && state !== "waiting") return true;
      if (mode() !== "act") return false;
      if (running === undefined) return state === "waiting" && wallSeconds() - at < failureWindowSeconds;
      const stuckSince = (running.judged.since ?? 0) + wallSeconds() - nowSeconds();
      return running.judged.motion === "stuck" && isSameTime(stuckSince, since);
    });
  }

  ofEnded(job: PastJob): RequeueRecord | undefined {
    if (job.kind !== "slurm") return undefined;
    return this.ofJob(job.id, undefined).findLast((record) => isAboutAttempt(record, job));
  }

  addTo(job: RunningJob): RunningJob {
    if (job.owner.kind !== "slurm") return job;
    const { nowSeconds, wallSeconds } = this.#sources;
    const attempt = {
      startedAt: (job.run.startedAt ?? nowSeconds()) + wallSeconds() - nowSeconds(),
      endedAt: null,
    };
    const decision = this.ofJob(job.owner.id, job).findLast((record) => isAboutAttempt(record, attempt));
    return decision === undefined ? job : { ...job, decision };
  }
}
