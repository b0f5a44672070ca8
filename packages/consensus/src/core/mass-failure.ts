import type { Member } from "./member.ts";

/** Many agents that become suspect together point to the observer or the network. */
export interface MassFailureTiming {
  /** Agents that turn suspect within this time count as one event, milliseconds. */
  readonly windowMs: number;
  /** How long they are kept from being declared down, in milliseconds. */
  readonly holdMs: number;
}

export const defaultMassFailureTiming: MassFailureTiming = { windowMs: 5_000, holdMs: 30_000 };

const fewestAgents = 3;
const shareOfAgents = 0.25;

/** Agents that are not gone, and how many of them are suspect. */
export interface AgentCount {
  readonly agents: number;
  readonly suspects: number;
}

export function countAgents(members: Iterable<Member>): AgentCount {
  const { agents, suspects } = suspectsOf(members);
  return { agents, suspects: suspects.length };
}

/**
 * A host that closed its connection has only lost its agent, so it is no part of a mass failure.
 * Where all agents are gone at once, something on the way closed the connections.
 */
function suspectsOf(members: Iterable<Member>) {
  let agents = 0;
  const suspects: Member[] = [];
  for (const member of members) {
    if (member.role !== "agent" || member.state === "left" || member.state === "down") continue;
    agents += 1;
    if (member.state === "suspect") suspects.push(member);
  }
  return suspects.length === agents
    ? { agents, suspects }
    : { agents, suspects: suspects.filter(({ closedByHost }) => !closedByHost) };
}

/**
 * Whether downs are held at `now`. `heldSince` is the start of the hold that already runs, if any;
 * the answer is the start of the hold that runs from now on, or null.
 */
export function massFailure(
  members: ReadonlyMap<string, Member>,
  heldSince: number | null,
  timing: MassFailureTiming,
  now: number,
): number | null {
  const { agents, suspects } = suspectsOf(members.values());
  const enough = Math.max(fewestAgents, agents * shareOfAgents);
  if (suspects.length < enough) return null;
  if (heldSince !== null) return now - heldSince >= timing.holdMs ? null : heldSince;
  const recent = suspects.filter(({ since }) => now - since < timing.windowMs);
  return recent.length >= enough ? now : null;
}
