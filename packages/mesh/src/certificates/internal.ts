// For RingRift packages only. These names can change in any version.
// A separate entry point, so that agents do not load the X.509 library.

export type { KeyPair } from "@ringrift/mesh-link/internal";
export { createCertificateAuthority, issueServerCertificate, loadAuthority } from "./authority.ts";
