import { jobText, type RequeueIntent } from "@ringrift/protocol/internal";
import type { QueuedJob } from "@ringrift/scheduler/internal";
import { isOpen } from "./intent-steps.ts";
import { mayBeHeldByReservation, needsReservation, unreservedTexts } from "./plan-reservation.ts";
import { isRejected, type RequeueLinks } from "./requeue-links.ts";

const pollSeconds = { least: 4, most: 30 } as const;

/** Creates the intent's reservation, if it has one. If it throws, the reservation may exist. */
export async function reserve(
  links: RequeueLinks,
  intent: RequeueIntent,
  job: QueuedJob,
  faulty: string | null,
): Promise<RequeueIntent> {
  if (intent.reservation === undefined) return intent;
  links.assertLeader();
  try {
    const refusal = await links.slurm().reserve(job, intent.reservation, faulty);
    if (refusal !== null) return { ...intent, unreserved: unreservedTexts[refusal] };
    links.audit(`Reserve nodes for ${jobText(intent.job)} as ${intent.reservation}`, "succeeded");
    return intent;
  } catch (error) {
    if (!isRejected(error)) throw error;
    links.onError(job.id, error);
    return { ...intent, unreserved: error.message.slice(0, 200).replace(/\.$/, "") };
  }
}

/** Withdraws an intent that requeued nothing. Its reservation ends first, because only the intent has the name. */
export async function withdraw(links: RequeueLinks, intent: RequeueIntent): Promise<void> {
  await endReservation(links, intent);
  await links.propose("end_requeue", intent);
}

async function endReservation(links: RequeueLinks, intent: RequeueIntent): Promise<void> {
  const { reservation } = intent;
  if (reservation !== undefined) await change(links, intent, () => links.slurm().endReservation(reservation));
}

/** If Slurm rejects it, the reservation still expires. */
async function change(
  links: RequeueLinks,
  { job }: RequeueIntent,
  request: () => Promise<void>,
): Promise<void> {
  links.assertLeader();
  try {
    await request();
  } catch (error) {
    if (!isRejected(error)) throw error;
    links.onError(job.id, error);
  }
}

/** Ends the reservation of a finished restart once its job has started or no longer waits, so that no node stays idle. */
export class ReservationCleanup {
  readonly #links: RequeueLinks;
  /** By reservation. Infinite once it has ended. */
  #readAt = new Map<string, number>();

  constructor(links: RequeueLinks) {
    this.#links = links;
  }

  async tick(): Promise<void> {
    const links = this.#links;
    const before = this.#readAt;
    this.#readAt = new Map();
    for (const intent of links.intents()) {
      const { reservation: name, job, at } = intent;
      const age = links.wallSeconds() - at;
      if (name === undefined || isOpen(intent)) continue;
      const readAt = before.get(name) ?? Number.NEGATIVE_INFINITY;
      this.#readAt.set(name, readAt);
      if (links.nowSeconds() < readAt) continue;
      const interval = Math.min(pollSeconds.most, Math.max(pollSeconds.least, age / 10));
      this.#readAt.set(name, links.nowSeconds() + interval);
      try {
        if (await this.#endIfUnused(intent)) this.#readAt.set(name, Number.POSITIVE_INFINITY);
      } catch (error) {
        links.onError(job.id, error);
      }
    }
  }

  async #endIfUnused(intent: RequeueIntent): Promise<boolean> {
    const links = this.#links;
    const job = await links.slurm().read(intent.job.id);
    if (needsReservation(intent, job)) return false;
    if (job !== null && mayBeHeldByReservation(intent, job))
      await change(links, intent, () => links.slurm().attach(job, null));
    await endReservation(links, intent);
    return true;
  }
}
