import type { LinkState } from "@ringrift/protocol";
import { type Member, type MemberReason, newestCloseAt } from "./member.ts";

/** When a server calls a member suspect, and when down, milliseconds. */
export interface SuspicionTiming {
  /** Interval at which members send heartbeats. */
  readonly heartbeatMs: number;
  /** Heartbeats missed before a silent member is suspect. */
  readonly missedHeartbeats: number;
  /** From suspect to down, after silence or after a close that only one server saw. */
  readonly suspicionMs: number;
  /**
   * From an abnormal close to down, when enough servers saw it or the host refused a reconnection.
   */
  readonly reconnectGraceMs: number;
}

/**
 * How many pings and heartbeats an agent sends in each heartbeat interval. With fewer, a pause of 4
 * s would look like a failure after 4.5 s.
 */
export const pingsPerHeartbeat = 4;

/**
 * With a heartbeat a second: silent members are suspect after 3 s and down after 4.35 s. No sooner: after a network was away
 * for 2 s, TCP is silent for up to 4.1 s, since it doubles its wait for each repeat.
 */
export const defaultSuspicionTiming: SuspicionTiming = {
  heartbeatMs: 1_000,
  missedHeartbeats: 3,
  suspicionMs: 1_350,
  reconnectGraceMs: 600,
};

/** When so many servers saw a close, the member has failed, and not only one link. */
const closeWitnesses = 2;

export interface Suspicion {
  readonly state: Extract<LinkState, "alive" | "suspect" | "down">;
  readonly reason: MemberReason;
}

/** How far the observer itself was able to receive heartbeats. */
export interface Listening {
  /** Silence before this instant does not count: the observer was stopped or overloaded. */
  readonly since: number;
  /** All waits are multiplied by it, 1 to 8. */
  readonly stretch: number;
}

/** The state of one member by its heartbeats and closes. The caller decides what follows. */
export function judge(member: Member, timing: SuspicionTiming, listening: Listening, now: number): Suspicion {
  const closedAt = countedCloseAt(member, timing);
  if (closedAt !== null) {
    const proven = member.refused || member.closes.size >= Math.min(closeWitnesses, member.homes.length);
    const reason = member.refused ? "refused" : member.closedByHost ? "close" : "silence";
    const patienceMs = (proven ? timing.reconnectGraceMs : timing.suspicionMs) * listening.stretch;
    const waitedMs = now - Math.max(closedAt, listening.since);
    return { state: waitedMs >= patienceMs ? "down" : "suspect", reason };
  }
  const heardAt = Math.max(member.lastHeardAt, member.relayedAt);
  const silentMs = now - Math.max(heardAt, listening.since);
  const limitMs = timing.heartbeatMs * timing.missedHeartbeats * listening.stretch;
  // Only a new heartbeat makes a suspect member alive again, not an old one that arrives late, a
  // longer limit or a pause of the observer.
  if (member.state === "alive" ? silentMs < limitMs : now - heardAt < timing.heartbeatMs)
    return { state: "alive", reason: member.relayedAt > member.lastHeardAt ? "relayed" : "heard" };
  const down = silentMs >= limitMs + timing.suspicionMs * listening.stretch;
  return { state: down ? "down" : "suspect", reason: "silence" };
}

/**
 * The close that counts against the member: none while a connection is open, or once another server
 * heard the member well after it. Where every server saw a close, a heartbeat that seems newer only
 * arrived late.
 */
function countedCloseAt(member: Member, timing: SuspicionTiming): number | null {
  if (member.linked) return null;
  const closedAt = newestCloseAt(member);
  if (closedAt === null) return null;
  // The ages that servers send are wrong by the delay, so a heartbeat this near to the close proves
  // nothing.
  const heardAfterwards = member.relayedAt >= closedAt + timing.reconnectGraceMs / 3;
  const everyoneSawOne = member.closes.size >= member.homes.length;
  return heardAfterwards && !everyoneSawOne ? null : closedAt;
}
