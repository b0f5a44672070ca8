import type { LinkState, NodeRole } from "@ringrift/protocol";
import type { ObservationFrame } from "@ringrift/protocol/internal";
import type { Incarnation, MemberReason } from "./member.ts";

/** What one server reports to another about a member, with ages because clocks differ. */
export interface Observation extends Omit<ObservationFrame, "programVersion" | "nodeId"> {}

export type MembershipInput =
  /**
   * A connection with the member is open. `homes`: servers that it connects to; unset, all other
   * servers.
   */
  | {
      readonly type: "hello";
      readonly member: string;
      readonly role: NodeRole;
      readonly incarnation: Incarnation;
      readonly homes?: readonly string[];
    }
  | { readonly type: "heartbeat"; readonly member: string; readonly incarnation: Incarnation }
  /**
   * The last connection ended without a leave. `isCut`: the member's host did not close it, so it
   * may be down.
   */
  | {
      readonly type: "close";
      readonly member: string;
      readonly incarnation: Incarnation;
      readonly isCut?: boolean;
    }
  /** The member's host refused a connection to its advertised port. */
  | { readonly type: "refused"; readonly member: string; readonly incarnation: Incarnation }
  | { readonly type: "leave"; readonly member: string; readonly incarnation: Incarnation }
  /** What another server observes of some member. */
  | { readonly type: "observation"; readonly from: string; readonly observation: Observation }
  /** `loopLagMs`: how late the observer's own event loop ran lately. */
  | { readonly type: "tick"; readonly loopLagMs?: number };

export interface MemberTransition {
  readonly member: string;
  readonly role: NodeRole;
  readonly incarnation: Incarnation;
  /** Null for a member that was not known. */
  readonly from: LinkState | null;
  readonly to: LinkState;
  readonly reason: MemberReason;
  readonly decidedBy: string;
}

/** Why an input changed nothing: an older life, an unknown member, one that left, or no room. */
export type Refusal = "stale" | "unknown" | "left" | "full";

export interface MembershipResult {
  readonly transitions: readonly MemberTransition[];
  /** Not null: count it, and close the link that it came from. */
  readonly refusal: Refusal | null;
}
