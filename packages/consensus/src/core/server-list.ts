// core: pure
import type { ServerList } from "@ringrift/protocol";

export const maxServers = 7;

/** A reset is ahead of all that the other servers can have changed since this one last heard them. */
const resetVersions = 1_000;

/** The list of a start command, which no leader has written yet. */
export function startList(servers: ServerList["servers"]): ServerList {
  return {
    origin: "",
    born: 0,
    term: 0,
    version: 0,
    servers: servers.map(({ voter, url }) => ({ voter, url })),
  };
}

/** Whether a leader has written it. */
export function isLed(list: ServerList): boolean {
  return list.origin !== "";
}

export function votersOf({ servers }: Pick<ServerList, "servers">): string[] {
  return servers.map(({ voter }) => voter);
}

export function names({ servers }: ServerList, id: string): boolean {
  return servers.some(({ voter }) => voter === id);
}

/** How many voters are in one list alone. */
export function difference(one: readonly string[], other: readonly string[]): number {
  const missing = (from: readonly string[], ids: readonly string[]): number =>
    ids.filter((id) => !from.includes(id)).length;
  return missing(one, other) + missing(other, one);
}

/** Whether two lists are of one cluster. Those with the same voters are, since their majorities meet. */
export function isOneCluster(a: ServerList, b: ServerList): boolean {
  if (isLed(a) && a.origin === b.origin) return true;
  return difference(votersOf(a), votersOf(b)) === 0 || beganWith(a, b) || beganWith(b, a);
}

/**
 * Whether a cluster began with the voters of an earlier, unchanged list. That list may have another origin: a first leader can fail
 * before a majority has its list, and the next one names the cluster again.
 */
function beganWith(list: ServerList, first: ServerList): boolean {
  return first.version === 0 && first.term < list.term && list.origin.endsWith(` ${markOf(first)}`);
}

/** The voters in a few letters, whatever their order (FNV-1a). */
function markOf(list: ServerList): string {
  let hash = 0x811c9dc5;
  for (const letter of votersOf(list).sort().join(" "))
    hash = Math.imul(hash ^ letter.charCodeAt(0), 0x01000193);
  return `#${(hash >>> 0).toString(36)}`;
}

/** The origin that the first leader of a start command's list gives its cluster. */
export function firstOrigin(list: ServerList, leader: string, term: number): string {
  return `${originOf(leader, term)} ${markOf(list)}`;
}

/**
 * Whether `a` replaces `b` of the same cluster. A later leader may overrule a change that no majority had. A list that is
 * further behind comes from an old data folder, and loses whatever its term.
 */
export function isNewer(a: ServerList, b: ServerList): boolean {
  const ahead = a.version - b.version;
  const lower = ahead > 0 ? b : a;
  // A server that was alone has written the next list itself.
  const isFarBehind = Math.abs(ahead) > 1 || (ahead !== 0 && lower.servers.length === 1);
  if (a.origin === b.origin && isFarBehind) return ahead > 0;
  return (a.term - b.term || ahead) > 0;
}

export function isSame(a: ServerList, b: ServerList): boolean {
  return a.origin === b.origin && a.term === b.term && a.version === b.version;
}

/** What a server hears of another list. */
interface Meeting {
  readonly self: string;
  /** The sender leads. */
  readonly isFromLeader: boolean;
  /** The sender is about to add this server. */
  readonly isInvited: boolean;
  /** This server has no leader, and its start command names these voters. */
  readonly wants: readonly string[];
}

/** Whether a server gives up its vote and its list, since they are no part of the history of the other list. */
export function yields(
  own: ServerList,
  other: ServerList,
  { self, isFromLeader, isInvited, wants }: Meeting,
): boolean {
  if (!isLed(other)) return false;
  const isAlone = own.servers.length === 1 && names(own, self);
  if (isOneCluster(own, other)) return isNewer(other, own) && (isAlone || own.term > other.term);
  if (!isInvited && !names(other, self)) return false;
  if (!isLed(own) || (isAlone && own.version === 0)) return true;
  // An operator has reset or changed its list. Any old data folder can name this server, so only a leader proves the opposite.
  if (!isFromLeader) return false;
  if (isAlone || !names(own, self)) return true;
  return own.isOrdered !== true && difference(wants, votersOf(other)) === 0;
}

/** The list with which one server begins anew. The others take it for a later list of their cluster. */
export function resetList(
  old: ServerList,
  own: ServerList["servers"][number],
  term: number,
  hasValue: boolean,
): ServerList {
  // A removed server must not take over the cluster that has removed it.
  const goesOn = isLed(old) && names(old, own.voter);
  const { origin, born } = goesOn ? old : { origin: originOf(own.voter, term), born: hasValue ? 0 : term };
  // By the term too, since the list may be from a backup that is older than an earlier reset.
  const version = Math.max(old.version, term * resetVersions) + resetVersions;
  return { origin, born, term, version, servers: [own], isOrdered: true, isReset: true };
}

function originOf(leader: string, term: number): string {
  return `${leader} ${term}`;
}
