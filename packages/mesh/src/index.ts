export type { ElectionTiming } from "@ringrift/consensus";
export {
  compareEpochs,
  type ElectorKind,
  type Epoch,
  formatEpoch,
  parseEpoch,
  type Quorum,
} from "@ringrift/consensus/internal";
export {
  type Credentials,
  type Keyring,
  loadCredentials,
  MeshError,
  type MeshKey,
  parseServers,
  type ServerAddress,
} from "@ringrift/mesh-link";
export {
  type LinkView,
  loadKeyring,
  type MeshLog,
  type MeshTls,
  type MeshTlsFiles,
  type RefusedPeer,
} from "@ringrift/mesh-link/internal";
export type { AgreedView } from "./agreed.ts";
export { createMesh } from "./create-mesh.ts";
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
