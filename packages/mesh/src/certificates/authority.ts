import {
  badTlsFile,
  type KeyPair,
  pathToRoot,
  readCertificates,
  readPrivateKey,
} from "@ringrift/mesh-link/internal";
import { signingAlgorithm } from "./signing-algorithm.ts";
import { generateAuthority, generateServerCertificate } from "./x509.ts";

const dayMs = 86_400_000;
const authorityLifetimeMs = 20 * 365 * dayMs;
const serverLifetimeMs = 30 * dayMs;
/** Certificates are backdated for clients whose clock is behind. */
const clockSkewMs = dayMs;

/** Creates a self-signed CA that is valid for 20 years. */
export async function createCertificateAuthority(clusterId: string, nowMs: number): Promise<KeyPair> {
  return await generateAuthority(clusterId, validity(nowMs, authorityLifetimeMs));
}

/** Issues a 30-day certificate for hostnames and IP addresses, with a new key. The chain includes the CA. */
export async function issueServerCertificate(
  authority: KeyPair,
  names: readonly string[],
  nowMs: number,
): Promise<KeyPair> {
  return await generateServerCertificate(authority, names, validity(nowMs, serverLifetimeMs));
}

/**
 * Reads a CA key and selects its certificate from a bundle.
 *
 * @throws MeshError `BAD_TLS`
 */
export function loadAuthority(caFile: string, keyFile: string): KeyPair & { readonly notAfterMs: number } {
  const key = readPrivateKey(keyFile);
  const bundle = readCertificates(caFile);
  const [certificate] = bundle
    .filter((each) => each.ca && each.checkPrivateKey(key))
    .toSorted((one, other) => Date.parse(other.validTo) - Date.parse(one.validTo));
  if (certificate === undefined)
    throw badTlsFile(`Private key ${keyFile} does not match any CA certificate in ${caFile}.`);
  if (signingAlgorithm(key) === null)
    throw badTlsFile(
      `Unsupported CA key in ${keyFile}: expected RSA, ECDSA (P-256, P-384, P-521) or Ed25519.`,
    );
  const path = pathToRoot([certificate], bundle);
  if (path === null) throw badTlsFile(`${caFile} contains an intermediate CA without its root CA.`);
  return {
    cert: certificate.toString(),
    key: String(key.export({ type: "pkcs8", format: "pem" })),
    notAfterMs: Math.min(...path.map(({ validTo }) => Date.parse(validTo))),
  };
}

function validity(nowMs: number, lifetimeMs: number): { readonly notBefore: Date; readonly notAfter: Date } {
  return { notBefore: new Date(nowMs - clockSkewMs), notAfter: new Date(nowMs + lifetimeMs) };
}
