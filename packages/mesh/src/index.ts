export type { ElectionTiming } from "@ringrift/consensus";
export {
  compareEpochs,
  type ElectorKind,
  type Epoch,
  formatEpoch,
  generationAtLeast,
  parseEpoch,
  type Quorum,
} from "@ringrift/consensus/internal";
export {
  agentKey,
  type Credentials,
  type Keyring,
  loadCredentials,
  MeshError,
  type MeshKey,
  parseKeyring,
  parseServers,
  probeServer,
  type ServerAddress,
  type ServerProbeOptions,
  type ServerProbeResult,
} from "@ringrift/mesh-link";
export {
  answerJoin,
  askToJoin,
  credentialFaults,
  credentialsReport,
  describeCredentials,
  findSelf,
  joinToken,
  judgeCredentials,
  type LinkView,
  loadKeyring,
  type MeshLog,
  type MeshTls,
  type MeshTlsFiles,
  type RefusalReason,
  type RefusedPeer,
  type SelfFacts,
  steadyTime,
  verifyCredentials,
} from "@ringrift/mesh-link/internal";
export { type AgreedView, noAgreedValue } from "./agreed.ts";
export { createMesh } from "./create-mesh.ts";
export { type Generation, openGeneration } from "./elector/generation.ts";
export type { Elector, ElectorView } from "./elector.ts";
export type {
  LeadershipView,
  MemberView,
  Mesh,
  MeshEvent,
  MeshOptions,
  MeshProof,
  MeshQuorum,
  MeshStatus,
} from "./mesh.ts";
export { deflateView, inflateView } from "./view/deflated-view.ts";
