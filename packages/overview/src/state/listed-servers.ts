// core: pure

import type { MemberView, MeshStatus } from "@ringrift/mesh";
import { createFault, type OpenFault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { peerLeaderId, reportingServers } from "./election.ts";

type Servers = Pick<MeshStatus, "servers">;
type ServerRow = NonNullable<MeshStatus["servers"]>[number];

/**
 * True for a server that is not in the list, or that differs from enough servers to elect a leader.
 * They may have a leader and agents of which it knows nothing. Also true for a server that is waiting
 * or cannot use etcd while another one reports a leader.
 */
export function standsAside(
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

/** How this server differs from the others; null where it does not. */
export function ownDifference({ servers = [] }: Servers): OpenFault | null {
  return servers.filter(({ isSelf }) => isSelf).flatMap(faultOf)[0] ?? null;
}

/** One fault for each server of the list that differs. A waiting server reports that in its own faults. */
export function differences({ servers = [], elector }: MeshStatus): readonly OpenFault[] {
  return servers.filter(({ isListed, isSelf }) => isListed && !(isSelf && elector?.waiting)).flatMap(faultOf);
}

/** The voters that run, and do not count because they differ. */
export function differingVoters({ servers = [] }: Servers): readonly string[] {
  return servers.flatMap(({ voter, state }) => (state === "differs" ? voter : []));
}

function faultOf({ voter, problem }: ServerRow): OpenFault[] {
  if (problem === null) return [];
  const { summary, action } = problem;
  // Every summary begins with the name, which must keep its spelling when a screen capitalizes the sentence.
  const text = `server ${summary}`;
  const fault = createFault("server_differs", `server:${voter}`, "", { remedy: [advise.task(action)] });
  // Not cut: its end says what the others have.
  return [{ ...fault, summary: text.slice(0, 500), ageSeconds: 0 }];
}

/** The names of all servers of the list; null while one is not known. */
export function listedNames({ servers = [] }: Servers): ReadonlySet<string> | null {
  const listed = servers.filter(({ isListed }) => isListed);
  const names = listed.flatMap(({ name }) => name ?? []);
  return names.length === 0 || names.length < listed.length ? null : new Set(names);
}

/** What the list of servers means for the table of nodes. */
interface ServerStanding {
  /** Without the removed servers, and always with this one and those that it reaches. */
  readonly members: readonly MemberView[];
  readonly isRemoved: (server: string) => boolean;
  /** Why a server that may run has no connection with this one; null where nothing explains that. */
  readonly whyApart: (server: string) => string | null;
}

export function serverStanding(mesh: MeshStatus, ownId: string): ServerStanding {
  const { servers, members } = mesh;
  if (servers === undefined) return { members, isRemoved: () => false, whyApart: () => null };
  const rowOf = (id: string): ServerRow | undefined => servers.find((row) => row.isListed && row.name === id);
  const isMember = (id: string): boolean => members.some((member) => member.id === id);
  const areAllNamed = listedNames(mesh) !== null;
  // A server that was heard has its name in its row. So one that is no member either is not the one without a name.
  const isRemoved = (id: string): boolean =>
    id !== ownId && rowOf(id) === undefined && (areAllNamed || !isMember(id));
  const ownWhy = servers.find(({ isSelf }) => isSelf)?.problem?.summary ?? null;
  const isAside = standsAside(mesh);
  // A server that has just been added reports before it is a member, and would count as an agent.
  const others = servers.flatMap((row) => {
    const id = row.isSelf ? ownId : row.name;
    const isThere = row.isSelf || (row.isListed && row.state !== "unreachable" && row.state !== "differs");
    return id !== null && isThere && !isMember(id) ? memberOf(row, id) : [];
  });
  return {
    members: [...members.filter(({ id, role }) => role === "agent" || !isRemoved(id)), ...others],
    isRemoved,
    whyApart: (id) =>
      rowOf(id)?.problem?.summary ?? (isAside || rowOf(id)?.state === "differs" ? ownWhy : null),
  };
}

function memberOf({ version }: ServerRow, id: string): MemberView {
  const alive = { role: "server", link: "alive", lastSeenSeconds: 0 } as const;
  return { ...alive, id, reason: "", unreachableFrom: [], version: version ?? "" };
}
