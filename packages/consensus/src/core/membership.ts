import { createLocalHealth, type LocalHealth, noteLag } from "./local-health.ts";
import { defaultMassFailureTiming, type MassFailureTiming, massFailure } from "./mass-failure.ts";
import { compareIncarnations, type Member } from "./member.ts";
import type {
  MembershipInput,
  MembershipResult,
  MemberTransition,
  Observation,
  Refusal,
} from "./membership-input.ts";
import { defaultSuspicionTiming, judge, type SuspicionTiming } from "./suspicion.ts";

export type MembershipTiming = SuspicionTiming & MassFailureTiming;

export const defaultMembershipTiming: MembershipTiming = {
  ...defaultSuspicionTiming,
  ...defaultMassFailureTiming,
};

export interface MembershipOptions {
  /** Id of the observing server. */
  readonly self: string;
  /** Ids of all configured servers. */
  readonly servers: readonly string[];
  readonly timing: MembershipTiming;
  /** Beyond this many, a new member replaces the one that left or was down first, or is refused; 20,000 when unset. */
  readonly maxMembers?: number;
}

/** One observer's view of every other member; only `observe` changes it. */
export interface Membership {
  readonly self: string;
  servers: readonly string[];
  readonly timing: MembershipTiming;
  readonly maxMembers: number;
  readonly members: Map<string, Member>;
  readonly localHealth: LocalHealth;
  /** Start of a mass failure, during which no member is newly called down; null: none. */
  heldSince: number | null;
  /** Silence before this instant does not count: the observer did not run. */
  listeningSince: number;
  lastTickAt: number;
  /** Heartbeats that are read before this instant may have been buffered while the observer was stopped. */
  bufferedUntil: number;
}

export function createMembership(options: MembershipOptions, now: number): Membership {
  return {
    self: options.self,
    servers: options.servers,
    timing: options.timing,
    maxMembers: options.maxMembers ?? 20_000,
    members: new Map(),
    localHealth: createLocalHealth(),
    heldSince: null,
    listeningSince: now,
    lastTickAt: now,
    bufferedUntil: now,
  };
}

/** Advances the view by one input; `now` is monotonic milliseconds. Tick at least four times a heartbeat. */
export function observe(view: Membership, input: MembershipInput, now: number): MembershipResult {
  switch (input.type) {
    case "hello":
      return onHello(view, input, now);
    case "observation":
      return onObservation(view, input.from, input.observation, now);
    case "tick":
      return onTick(view, input.loopLagMs ?? 0, now);
    case "heartbeat":
      return onHeartbeat(view, input, now);
    case "leave":
      return update(view, input, now, () => ({ linked: false, state: "left", reason: "leave" }));
    case "refused":
      return update(view, input, now, () => ({ refused: true }));
    case "close":
      return update(view, input, now, (member) => ({
        linked: false,
        closes: new Map(member.closes).set(view.self, now),
        closedByHost: member.closedByHost || input.isCut !== true,
      }));
  }
}

/** Takes another list of servers, and forgets the servers that it lacks. */
export function setServers(view: Membership, servers: readonly string[]): void {
  view.servers = servers;
  for (const [id, member] of view.members) {
    if (member.role === "server" && !servers.includes(id)) view.members.delete(id);
    else view.members.set(id, { ...member, homes: servers.filter((server) => server !== id) });
  }
}

/** What to share with the other servers: the members that this server should see itself, aged at `now`. */
export function observations(view: Membership, now: number): Observation[] {
  return [...view.members.values()]
    .filter((member) => member.homes.includes(view.self))
    .map((member) => observationOf(view, member, now));
}

/** The same for one member, to share a transition without the rest. */
export function observationOf(view: Membership, member: Member, now: number): Observation {
  const closedAt = member.closes.get(view.self);
  return {
    member: member.id,
    role: member.role,
    incarnation: member.incarnation,
    homes: member.homes,
    state: member.state,
    reason: member.reason,
    heardMsAgo: Number.isFinite(member.lastHeardAt) ? now - member.lastHeardAt : null,
    closedMsAgo: closedAt === undefined ? null : now - closedAt,
  };
}

function onHello(
  view: Membership,
  hello: Extract<MembershipInput, { type: "hello" }>,
  now: number,
): MembershipResult {
  const known = view.members.get(hello.member);
  const age = known === undefined ? 1 : compareIncarnations(hello.incarnation, known.incarnation);
  if (age < 0) return refuse("stale");
  if (age === 0 && known?.state === "left") return refuse("left");
  if (known === undefined && !makeRoom(view)) return refuse("full");
  const homes = hello.homes ?? view.servers.filter((id) => id !== hello.member);
  const { member: id, role, incarnation } = hello;
  const before = known ?? newMember(view, { id, role, incarnation, homes }, now);
  return settle(view, known, { ...before, role, incarnation, homes, ...heardNow(now) }, now);
}

/** Thousands arrive each second, so the usual case changes the member in place. */
function onHeartbeat(
  view: Membership,
  input: Extract<MembershipInput, { type: "heartbeat" }>,
  now: number,
): MembershipResult {
  const known = view.members.get(input.member);
  if (!isSteady(known, input.incarnation)) return update(view, input, now, () => heardNow(now));
  // The member may have died since, and the other servers would take this heartbeat for its return.
  if (wasStopped(view, now) || now < view.bufferedUntil) return unchanged;
  known.lastHeardAt = now;
  known.reason = "heard";
  return unchanged;
}

/** Whether the last tick is so long ago that a member could have become suspect since. */
function wasStopped({ lastTickAt, timing }: Membership, now: number): boolean {
  return now - lastTickAt > timing.heartbeatMs * timing.missedHeartbeats;
}

function isSteady(member: Member | undefined, incarnation: Member["incarnation"]): member is Member {
  return (
    member?.state === "alive" &&
    member.linked &&
    member.closes.size === 0 &&
    !member.closedByHost &&
    !member.refused &&
    compareIncarnations(incarnation, member.incarnation) === 0
  );
}

function onObservation(
  view: Membership,
  from: string,
  observation: Observation,
  now: number,
): MembershipResult {
  if (from === view.self || observation.member === view.self) return refuse("unknown");
  if (!view.servers.includes(from)) return refuse("unknown");
  const known = view.members.get(observation.member);
  if (confirmsSteady(view, known, observation, now)) return unchanged;
  const age = known === undefined ? 1 : compareIncarnations(observation.incarnation, known.incarnation);
  if (age < 0) return refuse("stale");
  if (age === 0 && known?.state === "left") return unchanged;
  if (known === undefined && observation.state === "left") return unchanged;
  if (known === undefined && !makeRoom(view)) return refuse("full");
  const { member: id, role, incarnation, homes } = observation;
  const before = age > 0 ? newMember(view, { id, role, incarnation, homes }, now) : known;
  if (before === undefined) return unchanged;
  if (observation.state === "left") {
    const left: Member = {
      ...before,
      state: "left",
      reason: "leave",
      linked: false,
      decidedBy: from,
      since: now,
    };
    return record(view, known, left);
  }
  const state = age > 0 && observation.state !== "alive" ? "suspect" : before.state;
  return settle(view, known, withObservation({ ...before, state }, from, observation, now), now);
}

/** Handles the usual case in place: both servers see the member as alive, and this one has just heard it. */
function confirmsSteady(
  view: Membership,
  known: Member | undefined,
  observation: Observation,
  now: number,
): boolean {
  const { incarnation, state, heardMsAgo, closedMsAgo } = observation;
  if (!isSteady(known, incarnation) || state !== "alive" || closedMsAgo !== null) return false;
  if (now - known.lastHeardAt >= view.timing.heartbeatMs) return false;
  if (heardMsAgo !== null) known.relayedAt = Math.max(known.relayedAt, now - heardMsAgo);
  known.reason = known.relayedAt > known.lastHeardAt ? "relayed" : "heard";
  return true;
}

/** Adds when the other server heard the member and whether it saw its link close. */
function withObservation(member: Member, from: string, observation: Observation, now: number): Member {
  const { heardMsAgo, closedMsAgo, reason } = observation;
  let { closes } = member;
  if (closedMsAgo !== null) closes = new Map(closes).set(from, now - closedMsAgo);
  else if (closes.has(from)) closes = new Map([...closes].filter(([server]) => server !== from));
  // Old heartbeats count too: all servers measure one silence, from the last heartbeat that any of them heard.
  const relayedAt = heardMsAgo === null ? member.relayedAt : Math.max(member.relayedAt, now - heardMsAgo);
  const closedByHost = member.closedByHost || (closedMsAgo !== null && reason === "close");
  return { ...member, closes, closedByHost, relayedAt };
}

function onTick(view: Membership, loopLagMs: number, now: number): MembershipResult {
  const gapMs = now - view.lastTickAt;
  if (wasStopped(view, now)) view.bufferedUntil = now + view.timing.heartbeatMs;
  view.lastTickAt = now;
  // An observer that did not run heard no heartbeats, so this silence does not count.
  if (gapMs > view.timing.heartbeatMs) view.listeningSince = now;
  noteLag(view.localHealth, Math.max(loopLagMs, gapMs - view.timing.heartbeatMs), now);
  const transitions: MemberTransition[] = [];
  // Suspect members first, so that a mass failure is noticed before any member is called down.
  let hasSuspects = false;
  const limitMs = view.timing.heartbeatMs * view.timing.missedHeartbeats;
  for (const member of view.members.values()) {
    // `judge` would keep it alive, as it does nearly all members at every tick.
    if (member.state === "alive" && member.linked && now - member.lastHeardAt < limitMs) continue;
    transitions.push(...rejudge(view, member, now, "suspect"));
    hasSuspects ||= member.state === "suspect" || transitions.length > 0;
  }
  view.heldSince = hasSuspects ? massFailure(view.members, view.heldSince, view.timing, now) : null;
  if (hasSuspects && view.heldSince === null) {
    for (const member of view.members.values()) transitions.push(...rejudge(view, member, now, "down"));
  }
  return { transitions, refusal: null };
}

/** Moves a member to `to` when that is its next worse state and it is due. Time alone never improves a state. */
function rejudge(
  view: Membership,
  member: Member,
  now: number,
  to: "suspect" | "down",
): readonly MemberTransition[] {
  if (member.state !== (to === "suspect" ? "alive" : "suspect")) return [];
  const verdict = judge(member, view.timing, listening(view), now);
  if (verdict.state === "alive" || (to === "down" && verdict.state !== "down")) return [];
  const worse: Member = { ...member, state: to, reason: verdict.reason, decidedBy: view.self, since: now };
  return record(view, member, worse).transitions;
}

/** Applies a change to a known member of the same or a newer life. */
function update(
  view: Membership,
  input: { readonly member: string; readonly incarnation: Member["incarnation"] },
  now: number,
  change: (member: Member) => Partial<Member>,
): MembershipResult {
  const known = view.members.get(input.member);
  if (known === undefined) return refuse("unknown");
  const age = compareIncarnations(input.incarnation, known.incarnation);
  if (age < 0) return refuse("stale");
  if (age === 0 && known.state === "left") return refuse("left");
  const changed: Member = { ...known, incarnation: input.incarnation, ...change(known) };
  if (changed.state !== "left") return settle(view, known, changed, now);
  return record(view, known, { ...changed, decidedBy: input.member, since: now });
}

/** Updates the state of a member at once. Only a tick calls one down, since it checks for a mass failure first. */
function settle(view: Membership, known: Member | undefined, member: Member, now: number): MembershipResult {
  const verdict = judge(member, view.timing, listening(view), now);
  const alreadyDown =
    known?.state === "down" && compareIncarnations(member.incarnation, known.incarnation) === 0;
  const state = verdict.state === "alive" ? "alive" : alreadyDown ? "down" : "suspect";
  const same = known !== undefined && known.state === state;
  const settled: Member = same
    ? { ...member, state, reason: verdict.reason, since: known.since }
    : { ...member, state, reason: verdict.reason, decidedBy: view.self, since: now };
  return record(view, known, settled);
}

function record(view: Membership, known: Member | undefined, member: Member): MembershipResult {
  view.members.set(member.id, member);
  if (known?.state === member.state) return unchanged;
  const { id, role, incarnation, state: to, reason, decidedBy } = member;
  return {
    transitions: [{ member: id, role, incarnation, from: known?.state ?? null, to, reason, decidedBy }],
    refusal: null,
  };
}

/** Drops the member that left or was down first when there is no room for another. */
function makeRoom(view: Membership): boolean {
  if (view.members.size < view.maxMembers) return true;
  const gone = [...view.members.values()].filter(({ state }) => state === "left" || state === "down");
  const oldest = gone.sort((a, b) => a.since - b.since)[0];
  return oldest !== undefined && view.members.delete(oldest.id);
}

function heardNow(now: number): Partial<Member> {
  return {
    linked: true,
    lastHeardAt: now,
    closes: noCloses,
    closedByHost: false,
    refused: false,
    state: "alive",
  };
}

function newMember(
  view: Membership,
  facts: Pick<Member, "id" | "role" | "incarnation" | "homes">,
  now: number,
): Member {
  return {
    ...facts,
    state: "alive",
    reason: "heard",
    decidedBy: view.self,
    since: now,
    linked: false,
    lastHeardAt: Number.NEGATIVE_INFINITY,
    relayedAt: Number.NEGATIVE_INFINITY,
    closes: noCloses,
    closedByHost: false,
    refused: false,
  };
}

function listening(view: Membership): { since: number; stretch: number } {
  return { since: view.listeningSince, stretch: view.localHealth.multiplier };
}

function refuse(refusal: Refusal): MembershipResult {
  return { transitions: [], refusal };
}

const noCloses: Member["closes"] = new Map();
const unchanged: MembershipResult = { transitions: [], refusal: null };
