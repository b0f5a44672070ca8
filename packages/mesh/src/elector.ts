import type { ElectorKind, Epoch, Quorum } from "@ringrift/consensus/internal";
import type { AgreedView } from "./agreed.ts";
import type { ElectorStore } from "./backend/store.ts";

/** What an elector knows at one instant. */
export interface ElectorView {
  /** Voter id of the leader; null when none is known. */
  readonly leader: string | null;
  readonly epoch: Epoch;
  /** What a leader needs: a majority of the voters, or an answer of etcd. */
  readonly quorum: Quorum;
  /** Leader: age of the newest proof that it still leads. Others: null. */
  readonly leaseAgeMs: number | null;
  /** The state of the back end in a few words, for people. */
  readonly detail: string;
  /** Whether the disk refuses this server's vote, so that it neither votes nor leads. */
  readonly cannotSave?: boolean;
  /** Files that were damaged at the start, in sentences for people. */
  readonly damagedFiles?: readonly string[];
  /** This server's connection to etcd. Absent with other backends. */
  readonly etcd?: EtcdConnection | undefined;
  /** Why this server does not take part in elections yet, for example during a migration. */
  readonly waiting?: ElectorProblem | undefined;
}

export interface ElectorProblem {
  /** A clause without a final period. */
  readonly summary: string;
  /** Complete sentences. */
  readonly action: string;
}

interface EtcdConnection {
  readonly endpoints: readonly string[];
  /** Whether a quorum of etcd members has answered recently. */
  readonly reachable: boolean;
  /** How long `reachable` has had this value, at most since this server started. */
  readonly forSeconds: number;
  /** Why etcd is unusable. Null while it is reachable, and until the first request has failed. */
  readonly problem: (ElectorProblem & { readonly code: string }) | null;
}

/**
 * How a leader is chosen. The mesh publishes the view of its elector, whichever back end decides, and checks the lease
 * before each privileged act.
 */
export interface Elector {
  readonly kind: ElectorKind;
  /** Internal to RingRift's electors. Without it, the server list is fixed and no state is migrated. */
  readonly store?: ElectorStore;
  /** `onChange` is called after each change of `view`. @throws RingRiftError when the list of servers must not be used */
  start(onChange: () => void): Promise<void>;
  view(): ElectorView;
  /** Whether a privileged act may start at this very moment. */
  leaseHeld(): boolean;
  /** What the servers agreed on, as this one knows it; `onChange` is called after its changes too. */
  agreed(): AgreedView;
  /**
   * Replaces what the servers agreed on; of the leader alone, one call at a time. Resolves once it will outlive this leader;
   * it always ends, since a leader that reaches no majority soon leads no more.
   *
   * @param over stamp of the value that it replaces
   * @throws RingRiftError, as a rejection: `AGREED_MOVED` when that is no longer the newest, and nothing was written;
   *   `NO_LEADER` when this server does not lead or the disks fail, and nothing was changed; `NOT_AGREED` when the outcome is unknown
   */
  agree(value: string, over: string): Promise<AgreedView>;
  /** Another server has this epoch. A newer generation of another back end ends this one's leadership. */
  hearEpoch(epoch: Epoch): void;
  /** Hands leadership over, where it has it, and waits a moment for a successor. */
  resign(): Promise<void>;
  stop(): Promise<void>;
}
