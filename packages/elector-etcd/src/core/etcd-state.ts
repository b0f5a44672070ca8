import type { ServerList } from "@ringrift/protocol";
import { type EtcdTiming, leaseMs } from "./etcd-timing.ts";

// What one server knows about etcd, and who leads by that at an instant.

/** The leader's key as etcd has it. */
export interface LeaderKey {
  readonly voter: string;
  /** Id of the lease that it is bound to. */
  readonly lease: string;
  /** etcd's revision at which this leadership began: the term of its epoch. */
  readonly createRevision: number;
}

/** What a write puts into the agreed key. */
export interface Writing {
  /** Unique, so that a server recognizes its own write. */
  readonly id: string;
  readonly value: string;
}

/** The agreed key as a read returned it. */
export interface AgreedKey {
  readonly modRevision: number;
  /** `unread`: the read did not ask for the value. `unreadable`: no server wrote it. */
  readonly stored: Writing | "unread" | "unreadable";
}

/** What the servers agreed on, as it was read last. */
export interface Held {
  readonly value: string;
  readonly generation: number;
  /** Of the key; 0 when there was none. */
  readonly modRevision: number;
  /** Its revision in etcd: that of the key, or of the read that found no key any more; 0 before the first. */
  readonly revision: number;
}

/** All keys at one revision. */
export interface Snapshot {
  readonly revision: number;
  readonly leader: LeaderKey | null;
  /** `modRevision` guards the next write; null while the key does not exist. */
  readonly generation: { readonly value: number; readonly modRevision: number } | null;
  readonly agreed: AgreedKey | null;
  /** `list` is null if no server wrote the key. */
  readonly servers?: { readonly list: ServerList | null; readonly modRevision: number } | undefined;
  readonly etcdId?: string | undefined;
}

export type EtcdCall = "read" | "grant" | "keep" | "campaign" | "generation" | "agree";

interface Lease {
  readonly id: string;
  readonly ttlMs: number;
  /** When the request was sent that renewed it; etcd counts from a later moment. */
  keptAt: number;
}

/** The state of one server; only `step` changes it. */
export interface EtcdElection {
  readonly self: string;
  /** The servers that may lead. One that is not among them only reads. */
  voters: readonly string[];
  readonly timing: EtcdTiming;
  generation: number;
  /** The highest create_revision that was seen in this generation. */
  term: number;
  latest: Snapshot | null;
  /** When `latest` was taken in. */
  latestAt: number;
  agreed: Held;
  /** The revisions of etcd start lower than before, so epochs would repeat. A higher generation prevents that. */
  historyLost: boolean;
  lease: Lease | null;
  /** Send time of the newest read that a majority of etcd answered. */
  answeredAt: number;
  failure: string | null;
  resigned: boolean;
  readonly pending: Set<EtcdCall>;
  readDueAt: number;
  keepDueAt: number;
  retryAt: number;
}

export function createEtcdElection(
  options: Pick<EtcdElection, "self" | "voters" | "timing" | "generation" | "term">,
  now: number,
): EtcdElection {
  return {
    ...options,
    latest: null,
    latestAt: Number.NEGATIVE_INFINITY,
    agreed: { value: "", generation: 0, modRevision: 0, revision: 0 },
    historyLost: false,
    lease: null,
    answeredAt: Number.NEGATIVE_INFINITY,
    failure: null,
    resigned: false,
    pending: new Set(),
    readDueAt: now,
    keepDueAt: now,
    retryAt: now,
  };
}

/** Whether etcd has the generation that this server has on disk. Otherwise there is no leader for this server. */
export function settled(state: EtcdElection): boolean {
  return !state.historyLost && state.latest?.generation?.value === state.generation;
}

/** Whether the leader's key is this server's, as far as it knows; the lease may have run out all the same. */
export function ownsKey(state: EtcdElection): boolean {
  const leader = state.latest?.leader ?? null;
  return leader !== null && leader.voter === state.self && leader.lease === state.lease?.id;
}

/**
 * Whether a privileged act may start at `now`; ask at the moment of each act, never earlier. Two things must be recent, both
 * counted from the send time of the request: the lease was renewed, and a read showed the key as this server's.
 */
export function leaseHeld(state: EtcdElection, now: number): boolean {
  const { lease } = state;
  if (lease === null || !ownsKey(state) || !settled(state)) return false;
  return fresh(state, now) && now < lease.keptAt + leaseMs(lease.ttlMs);
}

/** Whether the last answer of a majority of etcd is recent enough to be used. */
export function fresh(state: EtcdElection, now: number): boolean {
  return now < state.answeredAt + leaseMs(state.timing.ttlMs);
}

/** The leader as known at `now`; null after an old answer or an expired lease. */
export function leaderAt(state: EtcdElection, now: number): string | null {
  const leader = state.latest?.leader ?? null;
  if (leader === null || !settled(state) || !state.voters.includes(leader.voter)) return null;
  // The key may be from before a restart of this server. Then its lease must end first.
  if (leader.voter === state.self) return leaseHeld(state, now) ? state.self : null;
  return fresh(state, now) ? leader.voter : null;
}
