import { isRequeued } from "@ringrift/presentation/internal";
import { jobText, type RequeueIntent } from "@ringrift/protocol/internal";
import type { QueuedJob } from "@ringrift/scheduler/internal";
import { clusterLimit } from "./decide-requeue.ts";
import { finalStage, intentRecord, isOpen, nextStep, withConfirmedChanges } from "./intent-steps.ts";
import { hasOwnReservation } from "./plan-reservation.ts";
import { isRejected, type RequeueLinks } from "./requeue-links.ts";
import { withdraw } from "./reservations.ts";

/** A request that timed out, or that a dead leader sent, has arrived once Slurm has been responding for this long. */
const inFlightSeconds = 20;
/** A job is read at every tick at first, and then at this interval. */
const slowPoll = { afterSeconds: 90, seconds: 10 } as const;
/** The try after this many failures lets the job start even if the queue is unreadable or an update fails. */
const maxFailures = 3;
/** Each try downloads the whole queue. */
const maxBackoffSeconds = 120;

/** One leader's progress with an open intent. Times are monotonic. */
interface Poll {
  at?: number;
  unchangedSince?: number | undefined;
  /** Tries to update the job that failed although Slurm had just responded to a read. */
  failures: number;
  retryAt?: number;
  /** Whether Slurm accepted the postponement. Undefined until it has been tried. */
  isPostponed?: boolean | undefined;
  /** Whether Slurm accepted the reservation. Undefined until it has been tried. */
  isAttached?: boolean;
}

export function auditSummary({ job, cause }: RequeueIntent): string {
  return `Requeue ${jobText(job)} of ${job.user}: ${cause}`;
}

/** Null if the finished restart changed nothing else that lasts. */
function updateSummary(intent: RequeueIntent): string | null {
  const { job, exclude, keepsNode, readmit = [], after } = intent;
  const changes = [
    ...(exclude === null || keepsNode ? [] : [`excluding ${exclude}`]),
    ...readmit.map((node) => `no longer excluding ${node}`),
    ...(after === undefined ? [] : [`waiting for job ${after}`]),
  ];
  if (isOpen(intent) || changes.length === 0) return null;
  return [`Update ${jobText(job)}`, ...changes].join(", ");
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
        if (last === undefined || !isRequeued(last))
          links.audit(auditSummary(intent), intent.isUnconfirmed ? "unknown" : "succeeded");
        const update = updateSummary(intent);
        if (update !== null) links.audit(update, "succeeded");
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
      await withdraw(links, intent);
      links.audit(auditSummary(intent), step === "unchanged" ? "failed" : "unknown");
    } else if (step === "held") {
      await links.propose("requeue", { ...intent, stage: step, isUnconfirmed: true });
    } else if (step === "wait" || step === "resume") {
      await this.#update(intent, job as QueuedJob, poll).catch((error: unknown) => {
        poll.isPostponed = undefined;
        poll.failures += 1;
        poll.retryAt = links.nowSeconds() + Math.min(maxBackoffSeconds, 2 ** poll.failures);
        throw error;
      });
    } else await this.#finish(intent, step, job);
    return undefined;
  }

  async #update(intent: RequeueIntent, job: QueuedJob, poll: Poll): Promise<void> {
    const links = this.#links;
    const slurm = links.slurm();
    const isLastResort = poll.failures >= maxFailures;
    /** A job that may return to the faulty node is better than one that never starts. */
    const tolerate = (error: unknown): null => {
      if (!isRejected(error) && !isLastResort) throw error;
      links.onError(job.id, error);
      return null;
    };
    const succeeds = (change: () => Promise<void>): Promise<boolean> => {
      links.assertLeader();
      return change().then(
        () => true,
        (error: unknown) => tolerate(error) ?? false,
      );
    };
    poll.isPostponed ??=
      (await succeeds(() => slurm.postpone(job, intent))) || (await succeeds(() => slurm.postpone(job)));
    const { reservation, unreserved } = intent;
    if (reservation !== undefined && unreserved === undefined && !hasOwnReservation(job))
      poll.isAttached ??= await succeeds(() => slurm.attach(job, reservation));
    const waitSeconds = (intent.notBefore ?? 0) - links.wallSeconds();
    if (waitSeconds > 0) poll.retryAt = links.nowSeconds() + Math.min(waitSeconds, slowPoll.seconds);
    if (job.state === "completing" || waitSeconds > 0) return;
    // A script can resubmit itself on SIGTERM, and two jobs must not write one checkpoint.
    const conflict = await slurm.conflict(job, null, intent.at).catch(tolerate);
    const copy = conflict !== null && "job" in conflict ? conflict.job : undefined;
    // The dependency is not optional while the job can be kept from starting.
    const canWait = conflict?.kind === "successor" && poll.isPostponed;
    links.assertLeader();
    if (canWait) await slurm.resume(job, copy);
    const isDelayed = !canWait && !(await succeeds(() => slurm.resume(job)));
    await this.#confirm({ ...intent, isDelayed, ...(canWait ? { after: copy } : { duplicate: copy }) });
  }

  async #confirm(intent: RequeueIntent): Promise<void> {
    const links = this.#links;
    const job = await links.slurm().read(intent.job.id);
    const step = nextStep(intent, job);
    links.assertLeader();
    if (step === "released" || step === "abandoned") return await this.#finish(intent, step, job);
    if (job !== null && step === "resume") await this.#finish(intent, finalStage(job), job);
  }

  async #finish(intent: RequeueIntent, stage: RequeueIntent["stage"], job: QueuedJob | null): Promise<void> {
    await this.#links.propose("requeue", { ...withConfirmedChanges(job, intent), stage });
  }
}
