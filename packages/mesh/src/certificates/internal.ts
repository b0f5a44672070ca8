// For RingRift packages only. These names can change in any version.

export { type KeyPair, loadKeyPair, readCertificates } from "@ringrift/mesh-link/internal";
export { createCertificateAuthority, issueServerCertificate, loadAuthority } from "./authority.ts";
