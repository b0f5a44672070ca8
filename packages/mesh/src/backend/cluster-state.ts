// core: pure
import { compareStamps, firstOrigin, isLed, isNewer, isOneCluster } from "@ringrift/consensus/internal";
import type { ServerList } from "@ringrift/protocol";
import type { Frame } from "@ringrift/protocol/internal";

// Each migration or restore starts a new era. See docs/internals/decisions/0031-backend-migration.md.

/** What a server tells the others about its election backend while any of them is waiting. */
export type Announcement = Omit<Extract<Frame, { type: "backend" }>, "type">;
export type Backend = Announcement["uses"];
/** The server list and the replicated state, with the backend that wrote them. */
export type ClusterState = NonNullable<Announcement["state"]>;

/** A durable promise to take no further part in any era before this one. */
export interface Commitment {
  readonly to: Backend;
  readonly era: number;
}

export interface Peer extends Announcement {
  readonly voter: string;
}

/** The era is part of the list version, which released servers and agents store and compare. */
const versionsPerEra = 1_000_000;

export function eraOf({ list }: Pick<ClusterState, "list">): number {
  return Math.floor(list.version / versionsPerEra);
}

export function inEra(list: ServerList, era: number): ServerList {
  return { ...list, version: era * versionsPerEra };
}

/** Assigns an origin to a list that no leader has written yet. */
export function withOrigin(list: ServerList, self: string, term: number): ServerList {
  return isLed(list) ? list : { ...list, origin: firstOrigin(list, self, term), term };
}

/** Stricter than `isOneCluster`: an earlier installation on the same hosts is a different cluster. */
export function isSameCluster(a: ServerList, b: ServerList): boolean {
  return isLed(a) && isLed(b) ? a.origin === b.origin : isOneCluster(a, b);
}

/** Whether `a` lacks a change that `b`, of the same cluster, has. */
export function isBehind(a: ClusterState, b: ClusterState): boolean {
  if (eraOf(a) !== eraOf(b)) return eraOf(a) < eraOf(b);
  return isNewer(b.list, a.list) || compareStamps(a.copy, b.copy) < 0;
}

/** The newest list and the newest value among `own` and the other states of the same cluster. */
export function newestState(own: ClusterState, others: readonly (ClusterState | null)[]): ClusterState {
  return others.reduce<ClusterState>((best, other) => {
    if (other === null || !isSameCluster(own.list, other.list)) return best;
    if (eraOf(other) !== eraOf(best)) return eraOf(other) > eraOf(best) ? other : best;
    return {
      from: best.from,
      list: isNewer(other.list, best.list) ? other.list : best.list,
      copy: compareStamps(other.copy, best.copy) > 0 ? other.copy : best.copy,
    };
  }, own);
}

/** The lowest era in which a server with this state and commitment may use the backend. */
export function lowestEra(to: Backend, state: ClusterState, commitment: Commitment | null): number {
  const promised = commitment === null ? 0 : commitment.era + Number(commitment.to !== to);
  return Math.max(promised, eraOf(state) + Number(state.from !== to));
}
