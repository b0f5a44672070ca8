import type { ServerMesh } from "@ringrift/mesh/internal";
import { HealthCheckResult } from "@ringrift/protocol";

const ignore = (): void => undefined;
const unsupported = (): Promise<never> => Promise.reject(new Error("This mesh operation is not simulated."));

/** A mesh that sends nothing, except for the given operations. */
export function stubMesh(
  operations: Pick<ServerMesh, "status" | "servers" | "onEvent"> & Partial<ServerMesh>,
): ServerMesh {
  return {
    start: async () => undefined,
    stop: async () => undefined,
    ask: unsupported,
    propose: unsupported,
    forgetNodes: unsupported,
    changeServers: unsupported,
    healthCheck: () => new HealthCheckResult({ status: "healthy" }),
    statusOfServers: operations.status,
    isWaking: () => false,
    serverClocks: () => [],
    sendAudit: () => [],
    verifyNodeToken: () => null,
    assertLeader: ignore,
    enforceRevocations: ignore,
    handleUpgrade: ignore,
    publishAccepts: ignore,
    publishRetired: ignore,
    publishView: ignore,
    reload: ignore,
    sendHistory: ignore,
    sendReport: ignore,
    sendUsage: ignore,
    succession: () => ({ peers: [], eligible: [], votesNeeded: 1, isParticipating: true }),
    yieldTo: ignore,
    syncNodes: ignore,
    ...operations,
  };
}
