import type { StatusProof } from "@ringrift/protocol";
import { type Keyring, lastKey, loadKeyring, signingKey } from "./keyring.ts";
import { loadMeshTls, type MeshTls, type MeshTlsFiles } from "./mesh-tls.ts";
import { parseCertificates, readCertificates } from "./pem-files.ts";

/** The key and the certificate that prove who this node is. */
export interface Credentials {
  keyring: Keyring | null;
  tls: MeshTls | null;
  /** Without mutual TLS: the CA certificates (PEM) that servers are verified against. */
  ca?: string | null;
}

/** The key that signs at a wall-clock instant, and when keys and certificate expire. */
export function describeCredentials({ keyring, tls, ca }: Credentials, nowMs: number): StatusProof {
  const last = keyring === null ? null : lastKey(keyring);
  const key = (keyring === null ? null : signingKey(keyring, nowMs)) ?? last;
  const seconds = (ms: number | null | undefined): number | null => (ms == null ? null : ms / 1000);
  return {
    kid: key?.kid ?? null,
    keyExpiresAt: seconds(key?.notAfterMs),
    keyringExpiresAt: seconds(last?.notAfterMs),
    certificateExpiresAt: seconds(tls?.notAfterMs ?? (ca == null ? null : bundleExpiryMs(ca))),
  };
}

/** Cached because the mesh status is read several times a second. */
let lastBundle: { readonly pem: string; readonly notAfterMs: number | null } | null = null;

/** The latest expiry, since a bundle may still contain the CA that was rotated out. */
function bundleExpiryMs(pem: string): number | null {
  if (lastBundle?.pem !== pem) {
    const expiries = parseCertificates(pem).map(({ validTo }) => Date.parse(validTo));
    lastBundle = { pem, notAfterMs: expiries.length === 0 ? null : Math.max(...expiries) };
  }
  return lastBundle.notAfterMs;
}

/** Whether connections with other machines are allowed. Without credentials they are not. */
export function isOpenToOthers({ keyring, tls }: Credentials): boolean {
  return keyring !== null || tls !== null;
}

/**
 * Reads keyring and certificate from files; null is none.
 *
 * @param expired `taken` when a program starts: it must run to report that its certificate has expired
 * @throws MeshError naming the file and what is wrong with it
 */
export function loadCredentials(
  files: {
    readonly keyFile: string | null;
    readonly tls: MeshTlsFiles | null;
    readonly caFile?: string | null;
  },
  expired: "refused" | "taken" = "refused",
): Credentials {
  return {
    keyring: files.keyFile === null ? null : loadKeyring(files.keyFile),
    tls: files.tls === null ? null : loadMeshTls(files.tls, expired),
    ...(files.tls === null && files.caFile != null ? { ca: readCertificates(files.caFile).join("") } : {}),
  };
}
