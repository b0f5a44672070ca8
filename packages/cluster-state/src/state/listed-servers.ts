// core: pure

import type { MemberView, MeshStatus } from "@ringrift/mesh";
import type { ServerListing } from "@ringrift/node-state/internal";
import { createFault, type OpenFault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { peerLeaderId, reportingServers } from "./election.ts";

type Servers = Pick<MeshStatus, "servers">;
type ServerRow = NonNullable<MeshStatus["servers"]>[number];

/**
 * True for a server that is excluded: it is not in the server list, or mismatches enough servers to elect a
 * leader. Those may have a leader and agents that it does not know about. Also true for a server that is
 * waiting or cannot use etcd while another one reports a leader.
 */
export function isServerExcluded(
  mesh: Pick<MeshStatus, "servers" | "isLeader"> & Partial<Pick<MeshStatus, "elector" | "links">>,
): boolean {
  const { servers = [], isLeader, elector } = mesh;
  const own = servers.find(({ isSelf }) => isSelf);
  if (isLeader || own === undefined) return false;
  if (!own.isListed) return true;
  const listed = servers.filter(({ isListed }) => isListed);
  const running = listed.filter(({ isSelf, state }) => !isSelf && state !== "unreachable");
  if (elector?.waiting !== undefined || elector?.etcd?.reachable === false) {
    if (peerLeaderId(mesh) !== null) return true;
    const leaderless = reportingServers(mesh).map(({ peer }) => peer);
    if (running.every(({ name }) => leaderless.includes(name ?? ""))) return false;
  }
  return own.problem !== null && running.length > listed.length / 2;
}

/** The fault for this server's mismatch with the others; null if there is none. */
export function ownMismatch({ servers = [] }: Servers): OpenFault | null {
  return servers.filter(({ isSelf }) => isSelf).flatMap(faultOf)[0] ?? null;
}

/** One fault per mismatched server in the list. A waiting server reports its mismatch in its own faults. */
export function mismatchFaults({ servers = [], elector }: MeshStatus): readonly OpenFault[] {
  return servers.filter(({ isListed, isSelf }) => isListed && !(isSelf && elector?.waiting)).flatMap(faultOf);
}

/** The voters that are running but are not counted because of a mismatch. */
export function mismatchedVoters({ servers = [] }: Servers): readonly string[] {
  return servers.flatMap(({ voter, state }) => (state === "differs" ? voter : []));
}

function faultOf({ voter, problem }: ServerRow): OpenFault[] {
  if (problem === null) return [];
  const { summary, action } = problem;
  // Every summary begins with the name, which must keep its case when a client capitalizes the sentence.
  const text = `server ${summary}`;
  const fault = createFault("server_differs", `server:${voter}`, "", { remedy: [advise.task(action)] });
  // Bypasses the usual truncation, because the summary ends with the other servers' value.
  return [{ ...fault, summary: text.slice(0, 500), ageSeconds: 0 }];
}

/** The names of all listed servers; null while any of them is unknown. */
export function listedNames({ servers = [] }: Servers): ReadonlySet<string> | null {
  const listed = servers.filter(({ isListed }) => isListed);
  const names = listed.flatMap(({ name }) => name ?? []);
  return names.length === 0 || names.length < listed.length ? null : new Set(names);
}

/** The effect of the server list on the node table. */
interface ServerMembership extends ServerListing {
  /** Excludes removed servers, and always includes this server and those that it can reach. */
  readonly members: readonly MemberView[];
}

export function serverMembership(mesh: MeshStatus, ownId: string): ServerMembership {
  const { servers, members } = mesh;
  if (servers === undefined) return { members, isRemoved: () => false, disconnectionReason: () => null };
  const rowOf = (id: string): ServerRow | undefined => servers.find((row) => row.isListed && row.name === id);
  const isMember = (id: string): boolean => members.some((member) => member.id === id);
  const areAllNamed = listedNames(mesh) !== null;
  // A server's row is named on first contact, so an unlisted non-member cannot be the unnamed server.
  const isRemoved = (id: string): boolean =>
    id !== ownId && rowOf(id) === undefined && (areAllNamed || !isMember(id));
  const ownReason = servers.find(({ isSelf }) => isSelf)?.problem?.summary ?? null;
  const isExcluded = isServerExcluded(mesh);
  // A server that has just been added reports before it is a member, and would count as an agent.
  const others = servers.flatMap((row) => {
    const id = row.isSelf ? ownId : row.name;
    const isPresent = row.isSelf || (row.isListed && row.state !== "unreachable" && row.state !== "differs");
    return id !== null && isPresent && !isMember(id) ? memberOf(row, id) : [];
  });
  return {
    members: [...members.filter(({ id, role }) => role === "agent" || !isRemoved(id)), ...others],
    isRemoved,
    disconnectionReason: (id) =>
      rowOf(id)?.problem?.summary ?? (isExcluded || rowOf(id)?.state === "differs" ? ownReason : null),
  };
}

function memberOf({ version }: ServerRow, id: string): MemberView {
  const alive = { role: "server", link: "alive", lastSeenSeconds: 0 } as const;
  return { ...alive, id, reason: "", unreachableFrom: [], version: version ?? "" };
}
