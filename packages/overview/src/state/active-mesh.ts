// core: pure
import type { MemberView, MeshStatus } from "@ringrift/mesh";

/**
 * The mesh without its retired members: what is wrong with them is no fault.
 *
 * @param isRefused True for an agent that runs: it is no part of a mass failure.
 */
export function meshWithout(
  mesh: MeshStatus,
  isRetired: (id: string) => boolean,
  isRefused: (id: string) => boolean = () => false,
): MeshStatus {
  const mayFail = mesh.massFailure !== null;
  const apart = mesh.members.filter(({ id }) => isRetired(id) || (mayFail && isRefused(id)));
  if (apart.length === 0) return mesh;
  return {
    ...mesh,
    members: mesh.members.filter(({ id }) => !isRetired(id)),
    massFailure: massFailureWithout(mesh.massFailure, apart),
  };
}

/** Null where the mass failure was that of these members alone. */
function massFailureWithout(
  failure: MeshStatus["massFailure"],
  apart: readonly MemberView[],
): MeshStatus["massFailure"] {
  if (failure === null) return null;
  const agents = apart.filter(
    ({ role, link }) => role === "agent" && (link === "alive" || link === "suspect"),
  );
  const suspects = failure.suspects - agents.filter(({ link }) => link === "suspect").length;
  return suspects <= 0 ? null : { ...failure, suspects, agents: failure.agents - agents.length };
}
