// core: pure
import { majority, maxServers, names, startList, votersOf } from "@ringrift/consensus/internal";
import type { ServerAddress } from "@ringrift/mesh-link";
import { isLoopbackUrl } from "@ringrift/mesh-link/internal";
import type { ServerList } from "@ringrift/protocol";
import { baselineVersion, shellWord } from "@ringrift/protocol/internal";
import {
  type ClusterState,
  eraOf,
  inEra,
  isBehind,
  isSameCluster,
  lowestEra,
  newestState,
  withOrigin,
} from "./cluster-state.ts";
import { type Facts, type Hold, namesOf, peersOfCluster, wait } from "./facts.ts";
import type { StoreChange, StoreContent } from "./store.ts";

const restoreWaitMs = 15_000;

export interface EtcdFacts extends Facts {
  readonly content: StoreContent;
  readonly address: ServerAddress;
  /** Whether the server last ran with etcd. */
  readonly hasUsedEtcd: boolean;
  /** Whether a server with state has been heard since startup. It may be restarting now. */
  readonly hasSeenCluster: boolean;
  /** Time since the server last had another reason to wait. */
  readonly waitedMs: number;
  /** Names of the listed servers that reject this one. */
  readonly rejecting: readonly string[];
  /** Other list entries whose address leads to this server. */
  readonly aliases: readonly string[];
}

export type EtcdPlan =
  | Hold
  | { readonly type: "start"; readonly state: ClusterState }
  | { readonly type: "create" | "register" | "import" | "restore"; readonly change: StoreChange };

export function storedState({ list, value, revision }: StoreContent): ClusterState | null {
  return list && { from: "etcd", list, copy: { term: 0, version: revision, value: value ?? "" } };
}

/** The state that this server must carry over. Null if joining the cluster in etcd loses nothing. */
export function ownState(
  { state, commitment }: Pick<Facts, "state" | "commitment">,
  { list, value }: StoreContent,
): ClusterState | null {
  if (state === null || list === null || isSameCluster(state.list, list)) return state;
  const isFree = state.list.servers.length === 1 || (state.from === "etcd" && commitment === null);
  return isFree && [value, ""].includes(state.copy.value) ? null : state;
}

/** The next step of a server that is configured for etcd, has read it, and is not yet a candidate. */
export function planEtcd(facts: EtcdFacts): EtcdPlan {
  const { content, peers, self, nameOf } = facts;
  const elsewhere = peers.find(({ isActive, store }) => isActive && store !== null && store !== content.id);
  if (elsewhere !== undefined)
    return wait(
      `${nameOf(self)} and ${nameOf(elsewhere.voter)} use different etcd clusters`,
      "Set the same RINGRIFT_ETCD_ENDPOINTS on every server.",
    );
  if (content.isInvalid)
    return wait(
      `${nameOf(self)} is waiting because the etcd key ${content.prefix}agreed was not written by a server`,
      "Delete the key. The servers then restore their copy of it.",
    );
  if (content.value === null) return { type: "wait" };
  const stored = storedState(content);
  const own = ownState(facts, content);
  if (own === null) return planNewServer(facts, stored);

  const newest = newestState(own, [stored, ...peers.map(({ state }) => state)]);
  const isOurs = stored !== null && isSameCluster(own.list, stored.list);
  if (!isOurs && isOccupied(facts, newest)) return waitForEmptyEtcd(facts);
  const floor = lowestEra("etcd", newest, facts.commitment);
  if (floor > eraOf(newest)) return planImport(facts, newest, floor);
  // A server that missed the migration to etcd may also have missed the migration back.
  const hasMissed = own.from === "builtin" && facts.commitment === null;
  if (hasMissed && !peers.some(({ isActive, store }) => isActive && store === content.id))
    return planImport(facts, newest, floor + 1);
  if (isOurs && !isBehind(stored, newest)) return planJoin(facts, stored);
  // A server that is restarting may have a newer copy.
  const isMissing = (id: string): boolean => id !== self && !peers.some(({ voter }) => voter === id);
  if (votersOf(newest.list).some(isMissing) && facts.waitedMs < restoreWaitMs) return { type: "wait" };
  return { type: "restore", change: changeTo(facts, newest, floor + 1) };
}

/** A server without state must not start a second cluster beside one that is not in etcd yet. */
function planNewServer(facts: EtcdFacts, stored: ClusterState | null): EtcdPlan {
  const { content, peers, self, hasUsedEtcd } = facts;
  const isOutside = (state: ClusterState | null): boolean =>
    state !== null &&
    stored !== null &&
    (isSameCluster(state.list, stored.list) ? eraOf(state) > eraOf(stored) : content.leader === null);
  if (stored === null ? facts.hasSeenCluster : peers.some(({ state }) => isOutside(state)))
    return wait(
      `${facts.nameOf(self)} is configured for etcd, but its cluster has not migrated to etcd`,
      "Restart the other servers with the same etcd settings, or remove the settings from this one.",
    );
  if (stored !== null) return planJoin(facts, stored);
  if (!hasUsedEtcd && facts.rejecting.length > 0) return waitForAcceptance(facts);
  const servers = facts.configured.filter(({ voter }) => !facts.aliases.includes(voter));
  return { type: "create", change: { list: withOrigin(startList(servers), self, facts.clockTerm) } };
}

/** A majority that has left the built-in election includes the newest state, and leaves too few to elect a leader there. */
function planImport(facts: EtcdFacts, newest: ClusterState, floor: number): EtcdPlan {
  const { self, commitment, content, nameOf } = facts;
  const voters = votersOf(newest.list);
  const need = majority(voters.length);
  const others = need - Number(voters.includes(self));
  const ready = peersOfCluster(facts, newest).filter(
    ({ voter, store }) => store === content.id && voters.includes(voter),
  );
  if (ready.length < others) {
    const missing = voters.filter((id) => id !== self && !ready.some(({ voter }) => voter === id));
    return wait(
      `${nameOf(self)} is waiting to migrate to etcd, which requires ${need} of ${voters.length} servers`,
      `Restart ${namesOf(facts, missing)} with the same version and etcd settings, keeping the data directory. To cancel, remove the etcd settings from ${nameOf(self)}.`,
    );
  }
  const era = Math.max(floor, ...ready.map(({ committedEra }) => committedEra ?? 0));
  if (commitment?.to !== "etcd" || commitment.era !== era) return { type: "commit", era };
  const committed = ready.filter(({ isActive, committedEra }) => isActive || committedEra === era);
  return committed.length < others
    ? { type: "wait" }
    : { type: "import", change: changeTo(facts, newest, era) };
}

function planJoin(facts: EtcdFacts, stored: ClusterState): EtcdPlan {
  const { self, address, aliases, peers } = facts;
  const { list } = stored;
  if (names(list, self)) return { type: "start", state: stored };
  if (facts.rejecting.length > 0) return waitForAcceptance(facts);
  const refuse = (reason: string, action: string): Hold =>
    wait(`${facts.nameOf(self)} cannot register in etcd because ${reason}`, action);
  if (peers.some(({ uses, committedEra }) => uses === "builtin" && committedEra !== null))
    return refuse("the cluster is migrating to the built-in election", "Remove its etcd settings.");
  const others = list.servers.filter(({ voter }) => !aliases.includes(voter));
  if (others.length >= maxServers)
    return refuse(
      `the cluster has the maximum of ${maxServers} servers`,
      "Run `ringrift servers remove NAME` on another server.",
    );
  if (isLoopbackUrl(address.url) && !others.every(({ url }) => isLoopbackUrl(url)))
    return refuse(
      `other hosts cannot reach ${address.url}`,
      "Set a routable address with `sudo ringrift up --address ADDRESS` or in RINGRIFT_SERVERS.",
    );
  return { type: "register", change: { list: withServers(list, [...others, address]) } };
}

/** The next version of the list. Changed addresses override those in the settings of servers and agents. */
export function withServers(list: ServerList, servers: readonly ServerAddress[]): ServerList {
  const hasMoved = ({ voter, url }: ServerAddress): boolean =>
    list.moved?.includes(voter) === true ||
    list.servers.some((old) => old.voter === voter && old.url !== url);
  const moved = servers.length === 1 ? [] : votersOf({ servers: servers.filter(hasMoved) });
  return { ...list, servers, moved, version: list.version + 1 };
}

function changeTo({ self, clockTerm }: Facts, { list, copy }: ClusterState, era: number): StoreChange {
  const named = withOrigin(list, self, clockTerm);
  return { list: { ...inEra(named, era), term: Math.max(named.term, copy.term) }, value: copy.value };
}

/** Whether replacing another cluster's keys would lose its state or take over from its leader. */
function isOccupied({ content: { value, leader }, peers }: EtcdFacts, { list, copy }: ClusterState): boolean {
  if (value !== "" && value !== copy.value) return true;
  return leader !== null && !names(list, leader) && !peers.some(({ voter }) => voter === leader);
}

function waitForEmptyEtcd({ content: { prefix }, self, nameOf }: EtcdFacts): Hold {
  return wait(
    `${nameOf(self)} is waiting because etcd already holds different state under ${prefix}`,
    `Nothing was overwritten. To keep this server's state, make sure that no other cluster uses those keys, then run \`etcdctl del --prefix ${shellWord(prefix)}\`. To use the state in etcd, restart this server with an empty data directory. To cancel, restore its previous settings.`,
  );
}

function waitForAcceptance({ rejecting, self, nameOf }: EtcdFacts): Hold {
  return wait(
    `${nameOf(self)} cannot register in etcd because it is rejected by ${rejecting.join(", ")}`,
    `Check that all servers run ${baselineVersion} or later and have the same cluster key. Separate clusters that share an etcd need different values of RINGRIFT_CLUSTER_ID.`,
  );
}
