// core: pure
import type { MeshStatus } from "@ringrift/mesh";
import { describeElection } from "@ringrift/presentation/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import type { ElectionStatus } from "@ringrift/protocol/internal";

type Link = MeshStatus["links"][number];
type Links = Partial<Pick<MeshStatus, "links" | "servers">>;

/** Ignores older heartbeats, such as the last one from a frozen server. */
const freshSeconds = 5;
/** Servers need a moment to join etcd after a restart or an outage. */
const joiningSeconds = 10;
const noResponseCodes: readonly string[] = ["ETCD_UNREACHABLE", "ETCD_FAILED", "ETCD_ANSWER_TOO_LONG"];

/** Leader election as this server or agent sees it. */
export function electionOf(mesh: MeshStatus): ElectionStatus {
  const { leaderId, quorum, elector } = mesh;
  const etcd = elector?.etcd;
  const isRejected = etcd?.problem != null && !noResponseCodes.includes(etcd.problem.code);
  return describeElection({
    leaderId,
    quorum,
    elector: elector?.kind ?? "",
    waiting: elector?.waiting,
    peerLeaderId: peerLeaderId(mesh),
    etcd: etcd && {
      endpoints: etcd.endpoints,
      state: etcd.reachable ? "reachable" : isRejected ? "rejected" : "unreachable",
      forSeconds: Math.round(etcd.forSeconds),
      unavailableTo: linksWithoutEtcd(mesh).map(({ peer }) => peer),
      error: etcd.problem,
    },
  });
}

/** One link to each server that has recently sent its view of the election. */
export function reportingServers({ links = [] }: Links): readonly Link[] {
  const fresh = links.filter(
    ({ role, says, heardSeconds }) => role === "server" && says != null && heardSeconds < freshSeconds,
  );
  return [...new Map(fresh.map((link) => [link.peer, link])).values()];
}

/** The leader that another server reports. A peer that still names this server is out of date. */
export function peerLeaderId(mesh: Links): string | null {
  const self = mesh.servers?.find(({ isSelf }) => isSelf)?.name;
  const leaders = reportingServers(mesh).flatMap(({ says }) => says?.leaderId ?? []);
  return leaders.find((id) => id !== self) ?? null;
}

/** A warning for each connected server that cannot use etcd while this one can. */
export function etcdFaults(mesh: MeshStatus): readonly Fault[] {
  if (mesh.leaderId === null || (mesh.elector?.etcd?.forSeconds ?? 0) < joiningSeconds) return [];
  return linksWithoutEtcd(mesh)
    .filter(({ sinceSeconds }) => sinceSeconds >= joiningSeconds)
    .filter(({ peer }) => !mesh.servers?.some(({ name, state }) => name === peer && state === "differs"))
    .map(({ peer }) => etcdFault(peer));
}

export function etcdFault(server: string, more: Partial<Pick<Fault, "remedy" | "evidence">> = {}): Fault {
  return createFault("etcd_unavailable", `server:${server}`, `server ${server} cannot use etcd`, more);
}

function linksWithoutEtcd(mesh: MeshStatus): readonly Link[] {
  const connected = mesh.quorum.voters.flatMap(({ id, reachable }) => (reachable ? id : []));
  return reportingServers(mesh).filter(({ peer, says }) => {
    const row = mesh.servers?.find(({ name, voter }) => name === peer && connected.includes(voter));
    return row !== undefined && (says?.quorum?.have === 0 || (says?.quorum?.need ?? 1) > 1);
  });
}

/** The texts of a fault about the missing leader. Null while there is a leader. */
export function leaderlessTexts({
  problem,
  detail,
}: ElectionStatus): { readonly summary: string; readonly action: string; readonly evidence: string } | null {
  if (problem === null) return null;
  const { summary, action, impact } = problem;
  // Fault texts have at most 500 characters, and long URLs must not displace the impact.
  return {
    summary: summary.slice(0, 500),
    action,
    evidence: `${detail.slice(0, 499 - impact.length)} ${impact}`,
  };
}
