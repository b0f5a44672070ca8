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
export { type AgreedView, noAgreedValue } from "./agreed.ts";
export { createMesh } from "./create-mesh.ts";
export { type Generation, openGeneration } from "./elector/generation.ts";
export type { Elector, ElectorView } from "./elector.ts";
export { probeServer, type ServerProbeOptions, type ServerProbeResult } from "./link/client/server-probe.ts";
export { findSelf, parseServers, type SelfFacts, type ServerAddress } from "./link/client/servers.ts";
export {
  credentialFaults,
  credentialsReport,
  judgeCredentials,
} from "./link/credentials/credential-expiry.ts";
export { type Credentials, describeCredentials, loadCredentials } from "./link/credentials/credentials.ts";
export {
  agentKey,
  type Keyring,
  loadKeyring,
  type MeshKey,
  parseKeyring,
} from "./link/credentials/keyring.ts";
export type { MeshTls, MeshTlsFiles } from "./link/credentials/mesh-tls.ts";
export { type RefusalReason, verifyCredentials } from "./link/handshake/auth.ts";
export { joinToken } from "./link/joining/join-token.ts";
export { answerJoin, askToJoin } from "./link/joining/joining.ts";
export type { LinkView, RefusedPeer } from "./link/link-status.ts";
export type { MeshLog } from "./link/mesh-log.ts";
export { steadyTime } from "./link/steady-time.ts";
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
export { MeshError } from "./mesh-error.ts";
export { deflateView, inflateView } from "./view/deflated-view.ts";
