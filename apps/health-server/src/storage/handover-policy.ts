// core: pure
import type { StorageReport } from "@ringrift/protocol/internal";

/** Longer than the evidence of a peer stays valid, so that a disk that fills up for all servers moves nothing. */
const failingSeconds = 30;
const freshSeconds = 5;
/** An announced handover happens within this time, or not at all. */
const announcedSeconds = 15;
/** How long it waits for a notification or repair step in progress. */
const busySeconds = 6;
const cooldownSeconds = 600 + announcedSeconds;

export interface Handover {
  /** Increases with each handover of the cluster. */
  readonly id: number;
  readonly to: string;
  readonly at: number;
}

export interface HandoverFacts {
  readonly isLeader: boolean;
  readonly isFailing: boolean;
  readonly canVote: boolean;
  readonly isBusy: boolean;
  /** The other connected servers, and those of them that the election accepts as a successor. */
  readonly peers: readonly string[];
  readonly eligible: readonly string[];
  /** The votes that a successor needs. Null with etcd, where any server wins unless it stands aside. */
  readonly votesNeeded: number | null;
}

/**
 * Decides when a leader that cannot store hands over. It first announces the handover in its report, and proceeds once
 * its peers repeat it in theirs. The next leader therefore knows when the last one was.
 */
export class HandoverPolicy {
  latest: Handover | null;
  readonly #reports = new Map<string, StorageReport & { readonly at: number }>();
  #failingSince: number | null = null;
  #announced: Handover | null = null;

  constructor(latest: Handover | null) {
    this.latest = latest;
  }

  /** Returns the successor if the report announces a handover. */
  receive(peer: string, report: StorageReport, now: number): string | null {
    this.#reports.set(peer, { ...report, at: now });
    const { handover } = report;
    if (handover === null || handover.id <= (this.latest?.id ?? 0)) return null;
    this.latest = { id: handover.id, to: handover.to, at: now - handover.ageSeconds };
    return handover.ageSeconds < announcedSeconds ? handover.to : null;
  }

  /** Returns the server to hand over to now. Call it every second. */
  step(facts: HandoverFacts, now: number): string | null {
    for (const [peer, { at }] of this.#reports) if (now - at > freshSeconds) this.#reports.delete(peer);
    this.#failingSince = facts.isLeader && facts.isFailing ? (this.#failingSince ?? now) : null;
    if (now - (this.#failingSince ?? now) < failingSeconds) return null;
    const successors = this.#successors(facts);
    const [first] = successors;
    if (first !== undefined && (this.latest === null || now - this.latest.at >= cooldownSeconds)) {
      this.latest = { id: (this.latest?.id ?? 0) + 1, to: first, at: now };
      this.#announced = this.latest;
    }
    if (this.#announced === null) return null;
    const { id, to, at } = this.#announced;
    if (now - at > announcedSeconds || !successors.includes(to)) return null;
    const informed = facts.votesNeeded === null ? facts.peers : [to];
    if (informed.some((peer) => this.#reports.get(peer)?.handover?.id !== id)) return null;
    if (facts.isBusy && now - at < busySeconds) return null;
    this.#announced = null;
    return to;
  }

  #successors({ peers, eligible, votesNeeded, canVote }: HandoverFacts): readonly string[] {
    const reports = peers.map((peer) => this.#reports.get(peer));
    // A vote must be saved. Without enough of them, stepping down would leave no leader at all.
    const votes = Number(canVote) + reports.filter((report) => report?.canVote).length;
    const wouldWin = votesNeeded === null ? !reports.includes(undefined) : votes >= votesNeeded;
    return wouldWin ? eligible.filter((peer) => isReady(this.#reports.get(peer))) : [];
  }
}

function isReady(report: StorageReport | undefined): boolean {
  return report?.canStore === true && report.canVote;
}
