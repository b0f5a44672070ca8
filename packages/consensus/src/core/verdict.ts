import type { LinkState } from "@ringrift/protocol";
import type { VerdictMemberFrame } from "@ringrift/protocol/internal";
import type { Epoch } from "./epoch.ts";
import { admit, type Fence, firstFence } from "./fence.ts";
import { createFlapping, damp, type Flapping } from "./flapping.ts";
import { compareIncarnations, type MemberReason } from "./member.ts";
import type { Observation } from "./membership-input.ts";
import { majority } from "./quorum.ts";

/** The state of one member for the whole cluster. */
export interface ClusterMember extends VerdictMemberFrame {}

/** A leader decides about members, and a follower takes the leader's list. */
export type Standing = "leader" | "follower" | "leaderless";

export type VerdictInput =
  /** Observations of one server, or of this one. Missing members keep their last view. */
  | { readonly type: "view"; readonly from: string; readonly observations: readonly Observation[] }
  /** `leader` only while the lease and a quorum are held. */
  | { readonly type: "standing"; readonly standing: Standing; readonly epoch: Epoch }
  /** The leader's list, as its status carries it. */
  | { readonly type: "adopt"; readonly epoch: Epoch; readonly members: readonly ClusterMember[] }
  /** `own` renews the view of this server first, without weighing each member twice. */
  | { readonly type: "tick"; readonly own?: readonly Observation[] };

export interface VerdictOptions {
  readonly self: string;
  readonly servers: readonly string[];
  /** A server's view older than this counts for nothing; 3,000 when unset. */
  readonly viewFreshMs?: number;
  /** Beyond this number, the oldest members that are gone are forgotten; 20,000 when unset. */
  readonly maxMembers?: number;
  /** For backends whose leader needs no majority of the servers: only a majority of the running ones must agree. */
  readonly excludesFailedServers?: boolean;
}

interface View {
  readonly observation: Observation;
  readonly receivedAt: number;
}

/** The cluster's list of members at one server; only `stepVerdict` changes it. */
export interface Verdict {
  readonly self: string;
  servers: readonly string[];
  readonly viewFreshMs: number;
  readonly maxMembers: number;
  readonly excludesFailedServers: boolean;
  readonly members: Map<string, ClusterMember>;
  standing: Standing;
  fence: Fence;
  /** Per member, per server. */
  readonly views: Map<string, Map<string, View>>;
  /** Members that were down since they were listed. */
  readonly flapping: Map<string, Flapping>;
}

export function createVerdict(options: VerdictOptions): Verdict {
  return {
    self: options.self,
    servers: options.servers,
    viewFreshMs: options.viewFreshMs ?? 3_000,
    maxMembers: options.maxMembers ?? 20_000,
    excludesFailedServers: options.excludesFailedServers ?? false,
    members: new Map(),
    standing: "leaderless",
    fence: firstFence,
    views: new Map(),
    flapping: new Map(),
  };
}

/** Returns the members whose state changed. `now` is monotonic milliseconds. */
export function stepVerdict(verdict: Verdict, input: VerdictInput, now: number): ClusterMember[] {
  switch (input.type) {
    case "view":
      return takeView(verdict, input.from, input.observations, now);
    case "standing":
      if (!pass(verdict, input.epoch)) return [];
      verdict.standing = input.standing;
      return weighAll(verdict, now);
    case "adopt":
      return adopt(verdict, input.epoch, input.members);
    case "tick":
      for (const observation of input.own ?? []) storeView(verdict, verdict.self, observation, now);
      return weighAll(verdict, now);
  }
}

function takeView(
  verdict: Verdict,
  from: string,
  observations: readonly Observation[],
  now: number,
): ClusterMember[] {
  const changes: ClusterMember[] = [];
  for (const observation of observations) {
    const views = storeView(verdict, from, observation, now);
    if (views !== null) changes.push(...weigh(verdict, observation.member, views, now));
  }
  return changes;
}

/** Returns all views of the member, or null if this one does not count. */
function storeView(
  verdict: Verdict,
  from: string,
  observation: Observation,
  now: number,
): ReadonlyMap<string, View> | null {
  if (!verdict.servers.includes(from)) return null;
  let views = verdict.views.get(observation.member);
  if (views === undefined) {
    if (!makeRoom(verdict)) return null;
    views = new Map();
    verdict.views.set(observation.member, views);
  }
  return views.set(from, { observation, receivedAt: now });
}

export function forgetMember(verdict: Verdict, member: string): void {
  verdict.members.delete(member);
  verdict.views.delete(member);
  verdict.flapping.delete(member);
}

function makeRoom(verdict: Verdict): boolean {
  if (verdict.views.size < verdict.maxMembers) return true;
  for (const { member, state } of verdict.members.values()) {
    if (state !== "left" && state !== "down") continue;
    forgetMember(verdict, member);
    return verdict.views.size < verdict.maxMembers;
  }
  return false;
}

/** Followers take the leader's list as it is, but not that of an older leader. */
function adopt(verdict: Verdict, epoch: Epoch, members: readonly ClusterMember[]): ClusterMember[] {
  if (verdict.standing === "leader" || !pass(verdict, epoch)) return [];
  verdict.standing = "follower";
  return members.flatMap((member) => record(verdict, member));
}

/** Whether a message of this epoch counts. After it, messages of earlier epochs do not. */
function pass(verdict: Verdict, epoch: Epoch): boolean {
  const { accepted, fence } = admit(verdict.fence, epoch);
  verdict.fence = fence;
  return accepted;
}

function weighAll(verdict: Verdict, now: number): ClusterMember[] {
  const changes: ClusterMember[] = [];
  for (const [member, views] of verdict.views) changes.push(...weigh(verdict, member, views, now));
  return changes;
}

/** Decides one member from the views of the servers that should see it. */
function weigh(
  verdict: Verdict,
  member: string,
  views: ReadonlyMap<string, View>,
  now: number,
): ClusterMember[] {
  if (verdict.standing === "follower" && !hasLeft(views)) return [];
  const newest = newestObservation(views);
  if (newest === undefined) return [];
  const { role, incarnation, homes } = newest;
  const votes: Record<LinkState, number> = { alive: 0, suspect: 0, down: 0, left: 0 };
  const reasons: Partial<Record<LinkState, MemberReason>> = {};
  const counts = (from: string, view: View): boolean =>
    homes.includes(from) &&
    isFresh(verdict, from, view, now) &&
    compareIncarnations(view.observation.incarnation, incarnation) === 0;
  for (const [from, view] of views) {
    if (!counts(from, view)) continue;
    const { state, reason } = view.observation;
    votes[state] += 1;
    reasons[state] = moreTelling(reasons[state], reason);
  }
  const known = verdict.members.get(member);
  const sameLife = known !== undefined && compareIncarnations(known.incarnation, incarnation) === 0;
  const judged = outcome(verdict, votes, homes, sameLife ? known.state : null);
  if (judged === null) return [];
  const state = damped(verdict, member, judged, now);
  const flaps = state === "suspect" && judged === "alive";
  const reason = flaps ? "flapping" : (reasons[state] ?? reasons.down ?? newest.reason);
  // Nearly every weighing ends here: thousands of members are alive and stay so.
  if (sameLife && state === "alive" && known.state === "alive" && known.reason === reason) return [];
  const accusers: string[] = [];
  for (const [from, view] of views) {
    const seen = view.observation.state;
    const agrees = seen === state || (state === "suspect" && seen === "down");
    if (agrees && counts(from, view)) accusers.push(from);
  }
  return record(verdict, { member, role, incarnation, state, reason, accusers: accusers.sort() });
}

/** The only state that a follower decides itself. */
function hasLeft(views: ReadonlyMap<string, View>): boolean {
  for (const { observation } of views.values()) if (observation.state === "left") return true;
  return false;
}

/** A server that saw the host close the connection knows more than one that gets no heartbeats. */
function moreTelling(known: MemberReason | undefined, next: MemberReason): MemberReason {
  return known === undefined || known === "silence" ? next : known;
}

/** The state that follows from the votes; null when this server may not decide it. */
function outcome(
  verdict: Verdict,
  votes: Readonly<Record<LinkState, number>>,
  homes: readonly string[],
  before: LinkState | null,
): LinkState | null {
  const { standing } = verdict;
  if (votes.left > 0) return "left";
  if (standing === "follower") return null;
  if (standing === "leader" && votes.down > 0 && votes.down >= votesNeeded(verdict, homes)) return "down";
  if (votes.alive > 0) return "alive";
  return before === "down" ? null : "suspect";
}

function votesNeeded({ self, views, excludesFailedServers }: Verdict, homes: readonly string[]): number {
  if (!excludesFailedServers) return majority(homes.length);
  const isRunning = (server: string): boolean => {
    const state = views.get(server)?.get(self)?.observation.state;
    return server === self || state === "alive" || state === "suspect";
  };
  return majority(homes.filter(isRunning).length);
}

function damped(verdict: Verdict, member: string, judged: LinkState, now: number): LinkState {
  const known = verdict.flapping.get(member);
  if (known === undefined && judged !== "down") return judged;
  const flapping = known ?? createFlapping();
  verdict.flapping.set(member, flapping);
  return damp(flapping, judged, now);
}

function newestObservation(views: ReadonlyMap<string, View>): Observation | undefined {
  let newest: Observation | undefined;
  for (const { observation } of views.values()) {
    if (newest === undefined || compareIncarnations(observation.incarnation, newest.incarnation) > 0) {
      newest = observation;
    }
  }
  return newest;
}

/** Old views of other servers do not count. This server's own view is always current. */
function isFresh(verdict: Verdict, from: string, view: View, now: number): boolean {
  return from === verdict.self || now - view.receivedAt <= verdict.viewFreshMs;
}

function record(verdict: Verdict, next: ClusterMember): ClusterMember[] {
  const known = verdict.members.get(next.member);
  if (known === undefined && verdict.members.size >= verdict.maxMembers) return [];
  if (known !== undefined) {
    const age = compareIncarnations(next.incarnation, known.incarnation);
    if (age < 0 || (age === 0 && known.state === "left")) return [];
  }
  verdict.members.set(next.member, next);
  return known?.state === next.state ? [] : [next];
}
