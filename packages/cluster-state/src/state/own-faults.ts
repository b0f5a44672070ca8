// core: pure

import type { MeshStatus } from "@ringrift/mesh";
import {
  createFault,
  type Fault,
  type FaultKind,
  faultCatalog,
  type LeaderView,
  type NodeHealth,
  type OpenFault,
} from "@ringrift/protocol";
import { advise, isSameFault } from "@ringrift/protocol/internal";
import type { Identity } from "../options.ts";
import { electionOf, etcdFault, leaderlessTexts } from "./election.ts";
import { leaderStaleSeconds } from "./latest-view.ts";
import { isServerExcluded, ownMismatch } from "./listed-servers.ts";

export interface OwnFacts {
  readonly identity: Identity;
  readonly mesh: MeshStatus;
  /** Age of the last decision; null before the first. */
  readonly decisionAgeSeconds: number | null;
  /** Why this process cannot read the operator decisions; null if it can. */
  readonly agreedFault: string | null;
  /** The result of {@link unsavedVotes}. */
  readonly unsaved?: readonly string[];
}

/** For each server that cannot vote because of its disk: "s1 cannot save its vote to disk in DIR (ERROR)". */
export function unsavedVotes(servers: readonly Pick<NodeHealth, "id" | "faults">[]): string[] {
  return servers.flatMap(({ id, faults }) => {
    const fault = faults.find(({ kind }) => kind === "server_cannot_save");
    if (fault?.blocksVoting !== true) return [];
    return (fault.evidence ?? "").replace(/^This server /, () => `${id} `).replace(/\.$/, "");
  });
}

/** Faults in this process's own connection to the cluster. */
export function ownFaults(facts: OwnFacts): OpenFault[] {
  const { identity, mesh, decisionAgeSeconds, agreedFault } = facts;
  const { leaderId, statusAgeSeconds } = mesh;
  const faults: OpenFault[] = [];
  const add = (kind: FaultKind, summary: string, ageSeconds: number | null, evidence?: string): void => {
    const fault = createFault(kind, "cluster", summary, evidence === undefined ? {} : { evidence });
    faults.push({ ...fault, ageSeconds: Math.round(ageSeconds ?? 0) });
  };
  const isStale = decisionAgeSeconds === null || decisionAgeSeconds > leaderStaleSeconds;
  // The mismatch already explains why an excluded server receives nothing from a leader.
  const isSilent = isStale && !isServerExcluded(mesh);
  const mismatch = ownMismatch(mesh);
  // If there is no leader, `no_leader` gives the reason for waiting.
  if (mismatch !== null && !(isSilent && mesh.elector?.waiting)) faults.push(mismatch);
  if (identity.role === "agent") {
    if (statusAgeSeconds === null || statusAgeSeconds > leaderStaleSeconds)
      add(
        "no_server_reached",
        isRefused(mesh) ? "the servers rejected this agent" : "this agent cannot reach any server",
        statusAgeSeconds,
      );
    // A leadership transfer is brief, and the last decision remains valid during it.
  } else if (leaderId === null && (isStale || isServerExcluded(mesh)))
    faults.push(...leaderlessFaults(facts));
  else if (isSilent)
    add(
      "leader_silent",
      `leader ${leaderId} is not responding; showing the local view of ${identity.id}`,
      decisionAgeSeconds,
    );
  if (agreedFault !== null)
    add("decisions_unreadable", "this server cannot read the replicated state", 0, agreedFault);
  return faults;
}

/** The view without the faults that this process already reports about itself. */
export function withoutOwn(view: LeaderView, own: readonly OpenFault[]): LeaderView {
  if (own.length === 0) return view;
  return { ...view, faults: view.faults.filter((fault) => !own.some((other) => isSameFault(fault, other))) };
}

function leaderlessFaults({ identity, mesh, decisionAgeSeconds, unsaved = [] }: OwnFacts): OpenFault[] {
  const election = electionOf(mesh);
  const texts = leaderlessTexts(election);
  if (texts === null) return [];
  const { summary, action, evidence } = texts;
  const advice = { remedy: [advise.task(action)], evidence };
  const etcd = mesh.elector?.etcd;
  const etcdSeconds = etcd?.reachable === false ? Math.round(etcd.forSeconds) : null;
  if (isServerExcluded(mesh))
    return etcdSeconds === null || etcd?.problem === null
      ? []
      : [{ ...etcdFault(identity.id, advice), ageSeconds: etcdSeconds }];
  const fault =
    unsaved.length > 0 && election.problem?.cause === null
      ? diskLeaderlessFault(unsaved, mesh)
      : { ...createFault("no_leader", "cluster", "", advice), summary };
  return [{ ...fault, ageSeconds: Math.round(decisionAgeSeconds ?? etcdSeconds ?? 0) }];
}

export function diskLeaderlessFault(
  [first, ...others]: readonly string[],
  { quorum, links }: OwnFacts["mesh"],
): Fault {
  const isOneDown = quorum.voters.some(({ reachable }) => !reachable);
  const remedy = [
    ...faultCatalog.server_cannot_save.remedy,
    ...(isOneDown ? [advise.task("Also start the servers that are down.")] : []),
  ];
  const more = others.length === 0 ? {} : { evidence: `${others.join(". ")}.` };
  // A server that cannot vote follows no leader, though the others may have one.
  const peersHaveLeader = links.some(({ says }) => says?.leaderId != null);
  // Bypasses the usual truncation, because operators need the end of the summary.
  return {
    ...createFault("no_leader", "cluster", "", { remedy, ...more }),
    summary: `${peersHaveLeader ? "this server has" : "the cluster has"} no leader: ${first}`.slice(0, 500),
  };
}

/** A rejected agent retries within 30 s. */
function isRefused({ refusedPeers = [] }: OwnFacts["mesh"]): boolean {
  return refusedPeers.some(
    ({ reason, ageSeconds }) => ["refused_by_peer", "key", "version"].includes(reason) && ageSeconds < 40,
  );
}
