import { jobText, RingRiftError } from "@ringrift/protocol";
import { isRequeued, type RequeueIntent } from "@ringrift/protocol/internal";
import type { QueuedJob } from "@ringrift/scheduler/internal";
import { clusterLimit } from "./decide-requeue.ts";
import { intentRecord, isOpen, nextStep } from "./intent-steps.ts";
import type { RequeueLinks } from "./requeue-links.ts";

/** A request that timed out, or that a dead leader sent, has arrived once Slurm has been responding for this long. */
const inFlightSeconds = 20;
/** After a longer read, the server may have been suspended, and the hold may no longer be ours. */
const maxReadSeconds = 30;
/** A job is read at every tick at first, and then at this interval. */
const slowPoll = { afterSeconds: 90, seconds: 10 } as const;
/** The try after this many failures releases the job even if the queue is unreadable or the exclusion fails. */
const maxPrepareFailures = 3;
/** Each try downloads the whole queue. */
const maxBackoffSeconds = 120;

/** One leader's progress with an open intent. Times are monotonic. */
interface Poll {
  at?: number;
  unchangedSince?: number | undefined;
  /** Tries to release the job that failed although Slurm had just responded to a read. */
  failures: number;
  retryAt?: number;
}

export function isRejected(error: unknown): error is RingRiftError {
  return error instanceof RingRiftError && error.code === "JOB_CHANGE_REJECTED";
}

export function auditSummary({ job, cause }: RequeueIntent): string {
  return `Requeue ${jobText(job)} of ${job.user}: ${cause}`;
}

/** Finishes the restarts that this or an earlier leader began, regardless of the policy and the pause. */
export class OpenRequeues {
  readonly #links: RequeueLinks;
  #polls = new Map<string, Poll>();

  constructor(links: RequeueLinks) {
    this.#links = links;
  }

  async advance(): Promise<void> {
    const links = this.#links;
    const before = this.#polls;
    this.#polls = new Map();
    for (const intent of links.intents().filter(isOpen)) {
      const key = `${intent.job.id} ${intent.at}`;
      const poll = before.get(key) ?? { failures: 0 };
      this.#polls.set(key, poll);
      const isSlow = links.wallSeconds() - intent.at > slowPoll.afterSeconds;
      if (isSlow && links.nowSeconds() - (poll.at ?? Number.NEGATIVE_INFINITY) < slowPoll.seconds) continue;
      if (poll.retryAt !== undefined && links.nowSeconds() < poll.retryAt) continue;
      poll.at = links.nowSeconds();
      poll.unchangedSince = await this.#step(intent, poll).catch(
        (error: unknown) => void links.onError(intent.job.id, error),
      );
    }
  }

  /** Derives events and audit entries from the replicated stages, so that a leader's death loses none. */
  async report(): Promise<void> {
    const links = this.#links;
    for (const intent of links.intents()) {
      const record = intentRecord(intent, links.wallSeconds());
      if (record === null) continue;
      const last = links
        .records(intent.job.id)
        .find((each) => each.attempt === intent.attempt && each.since === intent.since);
      if (last?.state !== record.state) {
        links.assertLeader();
        if (last === undefined || !isRequeued(last)) links.audit(auditSummary(intent), "succeeded");
        if (record.state === "released")
          links.audit(
            `Release ${jobText(intent.job)}${record.exclude ? `, excluding ${record.exclude}` : ""}`,
            "succeeded",
          );
        links.record(record);
      } else if (!isOpen(intent) && Math.abs(record.at - intent.at) > clusterLimit.seconds)
        await links.propose("end_requeue", intent);
    }
  }

  /** @returns Since when a planned job has been unchanged. */
  async #step(intent: RequeueIntent, poll: Poll): Promise<number | undefined> {
    const links = this.#links;
    const { unchangedSince } = poll;
    const readAt = links.nowSeconds();
    const job = await links.slurm().read(intent.job.id);
    const step = nextStep(intent, job);
    links.assertLeader();
    if (step === "unchanged" && readAt - (unchangedSince ?? readAt) < inFlightSeconds)
      return unchangedSince ?? links.nowSeconds();
    if (step === "unchanged" || step === "superseded") {
      await links.propose("end_requeue", intent);
      links.audit(auditSummary(intent), step === "unchanged" ? "failed" : "unknown");
    } else if (step === "release") {
      await this.#release(intent, job as QueuedJob, poll.failures >= maxPrepareFailures).catch(
        (error: unknown) => {
          poll.failures += 1;
          poll.retryAt = links.nowSeconds() + Math.min(maxBackoffSeconds, 2 ** poll.failures);
          throw error;
        },
      );
    } else if (step !== "wait") await this.#setStage(intent, step, job);
    return undefined;
  }

  async #release(intent: RequeueIntent, held: QueuedJob, isLastResort: boolean): Promise<void> {
    const links = this.#links;
    const slurm = links.slurm();
    const after = await this.#prepare(intent, held, isLastResort);
    const readAt = links.nowSeconds();
    const job = await slurm.read(held.id);
    if (links.nowSeconds() - readAt > maxReadSeconds) return;
    if (job === null || nextStep(intent, job) !== "release") return;
    links.assertLeader();
    await slurm.release(job);
    await this.#setStage({ ...intent, after }, "released", job);
  }

  /** A script can resubmit itself on SIGTERM, and two jobs must not write one checkpoint. @returns That copy. */
  async #prepare(intent: RequeueIntent, held: QueuedJob, isLastResort: boolean): Promise<string | undefined> {
    const links = this.#links;
    const conflict = await links
      .slurm()
      .conflict(held, null, intent.at)
      .catch((error: unknown) => {
        // A queue that is too large to download must not keep the job held.
        if (!isLastResort) throw error;
        links.onError(held.id, error);
        return null;
      });
    const after = conflict?.kind === "successor" ? conflict.job : undefined;
    try {
      await links.slurm().prepare(held, intent.exclude, after);
    } catch (error) {
      // A job that may return to the faulty node is better than one that never starts.
      if (!isRejected(error) && !isLastResort) throw error;
      links.onError(held.id, error);
      // The dependency is not optional. If this fails too, the job stays held.
      if (after !== undefined) await links.slurm().prepare(held, null, after);
    }
    return after;
  }

  #setStage(intent: RequeueIntent, stage: RequeueIntent["stage"], job: QueuedJob | null): Promise<unknown> {
    const keepsNode =
      stage !== "held" && intent.exclude !== null && !job?.excludedNodes.includes(intent.exclude);
    return this.#links.propose("requeue", { ...intent, stage, ...(keepsNode && { keepsNode }) });
  }
}
