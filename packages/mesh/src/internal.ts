// For RingRift packages only. These names can change in any version.

export {
  caFingerprints,
  fingerprint,
  keyType,
  loadKeyPair,
  nodeToken,
  readCertificates,
} from "@ringrift/mesh-link/internal";
export { registeredAddress } from "./backend/backend-file.ts";
export type { ElectorStore, StoreChange, StoreContent } from "./backend/store.ts";
export { createAgentMesh } from "./create-mesh.ts";
export { asServerMesh, type ServerMesh } from "./server/server-mesh.ts";
