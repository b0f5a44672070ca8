// core: pure
import { MeshError } from "@ringrift/mesh-link";
import {
  firstVersionWithDeadlines,
  firstVersionWithFabricTests,
  firstVersionWithOwners,
  firstVersionWithPause,
  firstVersionWithRequeue,
  firstVersionWithReservations,
  firstVersionWithUsage,
} from "@ringrift/protocol/internal";

interface Feature {
  /** The subject of the error message. */
  readonly title: string;
  /** The first mesh protocol version that supports it. Raising a released one would disable the feature during upgrades. */
  readonly minProtocol: number;
}

export type ClusterFeature =
  | "createToken"
  | "revokeToken"
  | "revokeNode"
  | "readmitNode"
  | "undoRevocation"
  | "validation"
  | "fabricTests"
  | "repair"
  | "manualRepair"
  | "pause"
  | "requeue"
  | "requeueReservations"
  | "owners"
  | "deadlines"
  | "usage";

/** The features that need support on every server. */
export const clusterFeatures: Readonly<Record<ClusterFeature, Feature>> = {
  createToken: { title: "Creating tokens", minProtocol: 6 },
  revokeToken: { title: "Revoking tokens", minProtocol: 6 },
  revokeNode: { title: "Revoking nodes", minProtocol: 6 },
  readmitNode: { title: "Readmitting nodes", minProtocol: 6 },
  undoRevocation: { title: "Undoing a revocation", minProtocol: 6 },
  validation: { title: "Validating nodes", minProtocol: 6 },
  fabricTests: { title: "Testing the fabric", minProtocol: firstVersionWithFabricTests },
  repair: { title: "Automatic repair", minProtocol: 6 },
  manualRepair: { title: "Manual repair", minProtocol: firstVersionWithPause },
  pause: { title: "The automation pause", minProtocol: firstVersionWithPause },
  requeue: { title: "Restarting jobs", minProtocol: firstVersionWithRequeue },
  requeueReservations: {
    title: "Reserving the nodes of restarted jobs",
    minProtocol: firstVersionWithReservations,
  },
  owners: { title: "Notifying job owners", minProtocol: firstVersionWithOwners },
  deadlines: { title: "Waiting for automation", minProtocol: firstVersionWithDeadlines },
  usage: { title: "Uninterrupted usage accounting", minProtocol: firstVersionWithUsage },
};

/** A server whose version is unknown does not block a feature. @throws MeshError `SERVER_TOO_OLD` */
export function assertSupported(
  { title, minProtocol }: Feature,
  servers: readonly { readonly nodeId: string; readonly protocol?: number | undefined }[],
): void {
  const older = servers.flatMap(({ nodeId, protocol = minProtocol }) =>
    protocol < minProtocol ? nodeId : [],
  );
  if (older.length > 0)
    throw new MeshError(`${title} requires all servers to be upgraded.`, {
      code: "SERVER_TOO_OLD",
      nextStep: `Upgrade ${older.join(", ")} first.`,
    });
}
