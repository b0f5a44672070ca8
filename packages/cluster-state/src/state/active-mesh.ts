// core: pure
import type { MemberView, MeshStatus } from "@ringrift/mesh";

/**
 * The mesh status without retired members, whose failures are not faults.
 *
 * @param isRefused True for a rejected agent. It is running, so it is not part of a mass failure.
 */
export function meshWithout(
  mesh: MeshStatus,
  isRetired: (id: string) => boolean,
  isRefused: (id: string) => boolean = () => false,
): MeshStatus {
  const mayFail = mesh.massFailure !== null;
  const excluded = mesh.members.filter(({ id }) => isRetired(id) || (mayFail && isRefused(id)));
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
