// core: pure
import type { MeshStatus } from "@ringrift/mesh";
import { createFault, type FaultKind, type OpenFault, refusedServerAdvice } from "@ringrift/protocol";
import { leaderStaleSeconds } from "../memory/last-decision.ts";
import type { Identity } from "../options.ts";

export interface OwnFacts {
  readonly identity: Identity;
  readonly mesh: Pick<MeshStatus, "leaderId" | "statusAgeSeconds" | "refusingServers"> &
    Partial<Pick<MeshStatus, "refusedPeers">>;
  /** Age of the last decision; null before the first. */
  readonly decisionAgeSeconds: number | null;
  /** Why the operators' decisions cannot be read here; null where they can. */
  readonly agreedFault: string | null;
}

/** What is wrong with a program's own connection to the cluster. Pure. */
export function ownFaults({ identity, mesh, decisionAgeSeconds, agreedFault }: OwnFacts): OpenFault[] {
  const { leaderId, statusAgeSeconds } = mesh;
  const refusing = (mesh.refusingServers ?? []).map(({ name }) => name);
  const faults: OpenFault[] = [];
  const add = (kind: FaultKind, summary: string, ageSeconds: number | null, evidence?: string): void => {
    const fault = createFault(kind, "cluster", summary, evidence === undefined ? {} : { evidence });
    faults.push({ ...fault, ageSeconds: Math.round(ageSeconds ?? 0) });
  };
  const isSilent = decisionAgeSeconds === null || decisionAgeSeconds > leaderStaleSeconds;
  if (identity.role === "agent") {
    if (statusAgeSeconds === null || statusAgeSeconds > leaderStaleSeconds)
      add(
        "no_server_reached",
        isRefused(mesh) ? "the servers refuse this agent" : "this agent reaches no server",
        statusAgeSeconds,
      );
    // A leader that hands over is followed within a moment, in which its last decision stands.
  } else if (isSilent && leaderId === null && refusing.length > 0) {
    const summary = `this server does not lead, because ${refusing.join(" and ")} ${refusing.length === 1 ? "refuses" : "refuse"} it`;
    faults.push({
      ...createFault("no_leader", "cluster", summary, { action: refusedServerAdvice(refusing) }),
      ageSeconds: 0,
    });
  } else if (isSilent && leaderId === null)
    add("no_leader", "the servers have no leader", decisionAgeSeconds);
  else if (isSilent)
    add(
      "leader_silent",
      `the leader ${leaderId} does not answer, so ${identity.id} answers alone`,
      decisionAgeSeconds,
    );
  if (agreedFault !== null)
    add("decisions_unreadable", "the operators' decisions cannot be read here", 0, agreedFault);
  return faults;
}

/** A refused agent tries again within half a minute. */
function isRefused({ refusedPeers = [] }: OwnFacts["mesh"]): boolean {
  return refusedPeers.some(
    ({ reason, ageSeconds }) => ["refused_by_peer", "key"].includes(reason) && ageSeconds < 40,
  );
}
