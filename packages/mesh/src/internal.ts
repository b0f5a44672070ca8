// For RingRift packages only. These names can change in any version.

export { generationAtLeast } from "@ringrift/consensus/internal";
export {
  agentKey,
  parseKeyring,
  probeServer,
  type ServerProbeOptions,
  type ServerProbeResult,
} from "@ringrift/mesh-link";
export {
  answerJoin,
  askToJoin,
  caFingerprints,
  credentialFaults,
  credentialsReport,
  describeCredentials,
  findSelf,
  fingerprint,
  joinToken,
  judgeCredentials,
  keyType,
  loadKeyPair,
  nodeToken,
  type RefusalReason,
  readCertificates,
  type SelfFacts,
  steadyTime,
  verifyCredentials,
} from "@ringrift/mesh-link/internal";
export { noAgreedValue } from "./agreed.ts";
export { registeredAddress } from "./backend/backend-file.ts";
export type { ElectorStore, StoreChange, StoreContent } from "./backend/store.ts";
export { createAgentMesh } from "./create-mesh.ts";
export { type Generation, openGeneration } from "./elector/generation.ts";
export { asServerMesh, type ServerMesh } from "./server/server-mesh.ts";
export { deflateView, inflateView } from "./view/deflated-view.ts";
