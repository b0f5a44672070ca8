import type { HealthServerConfig } from "@ringrift/config";
import { loadKeyPair } from "@ringrift/mesh/internal";
import { type KeyPair, loadAuthority } from "@ringrift/mesh/internal/certificates";

/** The CA that issues a server's certificates, or the certificate that the user supplied. */
export interface CertificateSource extends KeyPair {
  readonly kind: "authority" | "supplied";
  /** When an administrator must have replaced the files. */
  readonly notAfterMs: number;
}

/**
 * Null without server-authenticated TLS.
 *
 * @throws MeshError `BAD_TLS` if a file is invalid or the files do not match
 */
export function loadCertificateSource(config: HealthServerConfig): CertificateSource | null {
  const { meshTlsCaFile, tlsCaKeyFile, tlsCertFile, tlsKeyFile } = config;
  if (tlsCertFile !== null && tlsKeyFile !== null)
    return { kind: "supplied", ...loadKeyPair(tlsCertFile, tlsKeyFile, meshTlsCaFile) };
  if (meshTlsCaFile !== null && tlsCaKeyFile !== null)
    return { kind: "authority", ...loadAuthority(meshTlsCaFile, tlsCaKeyFile) };
  return null;
}
