import { createHmac, X509Certificate } from "node:crypto";

/** Identifies a key without revealing it. */
export function fingerprint(key: Uint8Array): string {
  return createHmac("sha256", key).update("ringrift-fingerprint").digest("base64url").slice(0, 8);
}

/** The fingerprints of the public keys in a PEM bundle, which stay the same when a CA certificate is renewed. */
export function caFingerprints(bundle: string): string[] {
  const certificates =
    bundle.match(/-----BEGIN [A-Z\d ]*CERTIFICATE-----[^-]+-----END [A-Z\d ]+-----/g) ?? [];
  return certificates.flatMap((pem) => {
    try {
      return fingerprint(new X509Certificate(pem).publicKey.export({ type: "spki", format: "der" }));
    } catch {
      // TLS does not trust a malformed certificate either.
      return [];
    }
  });
}
