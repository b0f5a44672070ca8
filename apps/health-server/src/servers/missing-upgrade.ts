import type { ServerMesh } from "@ringrift/mesh/internal";
import { RingRiftError } from "@ringrift/protocol";

/** The error that names the servers that are too old for a feature. Null if there are none. */
export function missingUpgrade(
  mesh: Pick<ServerMesh, "assertUpgraded">,
  feature: Parameters<ServerMesh["assertUpgraded"]>[0],
): RingRiftError | null {
  try {
    mesh.assertUpgraded(feature);
    return null;
  } catch (error) {
    if (error instanceof RingRiftError) return error;
    throw error;
  }
}
