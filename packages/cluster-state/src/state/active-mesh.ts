// core: pure

import type { MemberView, MeshStatus } from "@ringrift/mesh";
import type { HealthCheckOrchestrator } from "@ringrift/node-state/internal";

/** The mesh status without retired members, whose failures are not faults. */
export function activeMesh(mesh: MeshStatus, orchestrator: HealthCheckOrchestrator): MeshStatus {
  const isRetired = (id: string): boolean => orchestrator.retirement(id) !== null;
  const mayFail = mesh.massFailure !== null;
  // A rejected agent is running, so it is not part of a mass failure.
  const excluded = mesh.members.filter(({ id }) => isRetired(id) || (mayFail && orchestrator.isRefused(id)));
  if (excluded.length === 0) return mesh;
  return {
    ...mesh,
    members: mesh.members.filter(({ id }) => !isRetired(id)),
    massFailure: massFailureWithout(mesh.massFailure, excluded),
  };
}

/** Null if the mass failure involved only the excluded members. */
function massFailureWithout(
  failure: MeshStatus["massFailure"],
  excluded: readonly MemberView[],
): MeshStatus["massFailure"] {
  if (failure === null) return null;
  const agents = excluded.filter(
    ({ role, link }) => role === "agent" && (link === "alive" || link === "suspect"),
  );
  const suspects = failure.suspects - agents.filter(({ link }) => link === "suspect").length;
  return suspects <= 0 ? null : { ...failure, suspects, agents: failure.agents - agents.length };
}
