import type { KeyObject } from "node:crypto";

interface SigningAlgorithm {
  readonly name: string;
  readonly namedCurve?: string;
  readonly hash?: string;
}

export const p256 = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

const algorithms: Readonly<Record<string, SigningAlgorithm>> = {
  rsa: { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" },
  prime256v1: p256,
  secp384r1: { name: "ECDSA", namedCurve: "P-384", hash: "SHA-384" },
  secp521r1: { name: "ECDSA", namedCurve: "P-521", hash: "SHA-512" },
  ed25519: { name: "Ed25519" },
};

/** The Web Crypto parameters for signing with a key; null if its type is unsupported. */
export function signingAlgorithm(key: KeyObject): SigningAlgorithm | null {
  return algorithms[key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType ?? ""] ?? null;
}
