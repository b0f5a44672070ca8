import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import { errorText } from "@ringrift/protocol/internal";
import { MeshError } from "../mesh-error.ts";

/** A certificate chain and its private key, both PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export function parseCertificates(pem: string): readonly X509Certificate[] {
  const blocks = pem
    .split(/(?=-----BEGIN )/)
    .filter((block) => block.startsWith("-----BEGIN CERTIFICATE-----"));
  return blocks.map((block) => new X509Certificate(block));
}

/** @throws MeshError `BAD_TLS` */
export function readCertificates(file: string): readonly [X509Certificate, ...X509Certificate[]] {
  return attempt(`No valid certificate in ${file}`, () => {
    const [first, ...others] = parseCertificates(readFileSync(file, "utf8"));
    if (first === undefined) throw new Error("expected PEM format");
    return [first, ...others];
  });
}

/** @throws MeshError `BAD_TLS` */
export function readPrivateKey(file: string): KeyObject {
  return attempt(`No valid private key in ${file}`, () => createPrivateKey(readFileSync(file)));
}

/**
 * Reads a certificate chain and its key. `notAfterMs` is the earliest expiry on the path to the CA.
 *
 * @param caFile The CA bundle that must validate the chain; null skips that check
 * @throws MeshError `BAD_TLS`
 */
export function loadKeyPair(
  certFile: string,
  keyFile: string,
  caFile: string | null,
): KeyPair & { readonly notAfterMs: number } {
  const chain = readCertificates(certFile);
  const key = readPrivateKey(keyFile);
  if (!chain[0].checkPrivateKey(key))
    throw badTlsFile(`Private key ${keyFile} does not match the first certificate in ${certFile}.`);
  const pair = { cert: chain.join(""), key: String(key.export({ type: "pkcs8", format: "pem" })) };
  attempt(`Certificate ${certFile} cannot be used for TLS`, () => createSecureContext(pair));
  const path = caFile === null ? chain : pathToRoot(chain, readCertificates(caFile));
  if (path === null)
    throw badTlsFile(
      `Certificate ${certFile} was not issued by a root CA in ${caFile}, or an intermediate certificate is missing.`,
    );
  return { ...pair, notAfterMs: Math.min(...path.map(({ validTo }) => Date.parse(validTo))) };
}

/** The certificates from the first of `chain` to a trusted root; null if there is no such path. */
export function pathToRoot(
  chain: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): readonly X509Certificate[] | null {
  const newestFirst = trusted.toSorted((one, other) => Date.parse(other.validTo) - Date.parse(one.validTo));
  const path = chain.slice(0, 1);
  // Each issuer that is appended is visited in turn.
  for (const current of path) {
    if (trusted.includes(current) && current.issuer === current.subject) return path;
    const issuer = [...newestFirst, ...chain].find(
      (each) => !path.includes(each) && each.subject === current.issuer && current.verify(each.publicKey),
    );
    if (issuer !== undefined) path.push(issuer);
  }
  return null;
}

function attempt<Result>(problem: string, action: () => Result): Result {
  try {
    return action();
  } catch (cause) {
    throw badTlsFile(`${problem}: ${errorText(cause)}.`);
  }
}

export function badTlsFile(message: string): MeshError {
  return new MeshError(message, {
    code: "BAD_TLS",
    nextStep: "Provide matching PEM files, and private keys without a passphrase.",
  });
}
