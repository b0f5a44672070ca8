// core: pure
import type { MemberView, MeshStatus } from "@ringrift/mesh";
import { createFault, type OpenFault } from "@ringrift/protocol";

type Servers = Pick<MeshStatus, "servers">;
type ServerRow = NonNullable<MeshStatus["servers"]>[number];

/**
 * True for a server that is not in the list, or that differs from the others. They may have a
 * leader and agents of which it knows nothing.
 */
export function standsAside({ servers = [], isLeader }: Pick<MeshStatus, "servers" | "isLeader">): boolean {
  return !isLeader && servers.some((row) => row.isSelf && (!row.isListed || row.problem !== null));
}

/** How this server differs from the others; null where it does not. */
export function ownDifference({ servers = [] }: Servers): OpenFault | null {
  return servers.filter(({ isSelf }) => isSelf).flatMap(faultOf)[0] ?? null;
}

/** One fault for each server of the list that differs. */
export function differences({ servers = [] }: Servers): readonly OpenFault[] {
  return servers.filter(({ isListed }) => isListed).flatMap(faultOf);
}

/** The voters that run, and do not count because they differ. */
export function differingVoters({ servers = [] }: Servers): readonly string[] {
  return servers.flatMap(({ voter, problem }) => (problem === null ? [] : voter));
}

function faultOf({ voter, name, problem }: ServerRow): OpenFault[] {
  if (problem === null) return [];
  const { summary, action } = problem;
  // Screens begin a sentence with a capital, and a name must keep its spelling.
  const text = summary.startsWith(`${name ?? voter} `) ? `server ${summary}` : summary;
  const fault = createFault("server_differs", `server:${voter}`, "", { action });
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
  /** Without the removed servers, and always with this one. */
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
  const own = servers.find(({ isSelf }) => isSelf);
  const ownWhy = standsAside(mesh) ? (own?.problem?.summary ?? null) : null;
  return {
    members: [
      ...members.filter(({ id, role }) => role === "agent" || !isRemoved(id)),
      ...(isMember(ownId) ? [] : [ownMember(ownId, own?.version ?? "")]),
    ],
    isRemoved,
    whyApart: (id) => rowOf(id)?.problem?.summary ?? ownWhy,
  };
}

function ownMember(id: string, version: string): MemberView {
  return { id, role: "server", link: "alive", lastSeenSeconds: 0, reason: "", unreachableFrom: [], version };
}
