import type { LinkState, NodeRole } from "@ringrift/protocol";
import type { ObservationFrame } from "@ringrift/protocol/internal";

/** Orders the lives of one node: a restart has a newer `boot`, a refutation a higher `counter`. */
export type Incarnation = ObservationFrame["incarnation"];

/** Negative when `a` is the older life, 0 for the same one, positive when `a` is the newer. */
export function compareIncarnations(a: Incarnation, b: Incarnation): number {
  return a.boot - b.boot || a.counter - b.counter;
}

/** Why a member has its state. Only the cluster's verdict has `flapping`. */
export type MemberReason = ObservationFrame["reason"];

/** One member as one observer sees it; instants are on the observer's clock. */
export interface Member {
  readonly id: string;
  readonly role: NodeRole;
  readonly incarnation: Incarnation;
  /** Servers that should see it. */
  readonly homes: readonly string[];
  readonly state: LinkState;
  reason: MemberReason;
  /** The server whose observation decided; of a member that left, the member itself. */
  readonly decidedBy: string;
  readonly since: number;
  /** Whether this observer has an open link to it. */
  readonly linked: boolean;
  /** When its last heartbeat reached this observer; -Infinity when none did. */
  lastHeardAt: number;
  /**
   * When its last heartbeat reached another server, as far as this observer knows; -Infinity when
   * none did.
   */
  relayedAt: number;
  /** Abnormal closes since the member's last connection, by the server that saw them. */
  readonly closes: ReadonlyMap<string, number>;
  /** One of these closes came from its host: the program has ended, and the host lives. */
  readonly closedByHost: boolean;
  /** Its host refused a connection to its port. */
  readonly refused: boolean;
}

/** When the newest close that a server saw happened; null without one. */
export function newestCloseAt(member: Member): number | null {
  return member.closes.size === 0 ? null : Math.max(...member.closes.values());
}
