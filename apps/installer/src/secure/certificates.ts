import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync, statSync } from "node:fs";
import { duplexPair } from "node:stream";
import { connect, createSecureContext, TLSSocket } from "node:tls";
import { connectionFault } from "@ringrift/http-client";
import { issueServerCertificate } from "@ringrift/mesh/internal/certificates";
import { errorText } from "@ringrift/protocol/internal";
import { tlsError } from "./options.ts";

/** What a server proves its identity with, as PEM. */
export type ServerIdentity = { readonly caKey: string } | { readonly cert: string; readonly key: string };

/** `install.sh` embeds the CA bundle and is passed to `sh` as one argument, which Linux limits to 128 KiB. */
export const maxPemBytes: number = 64 * 1024;

/** @throws RingRiftError `BAD_TLS` */
export function readPem(path: string): string {
  try {
    const stat = statSync(path);
    if (!stat.isFile() || stat.size > maxPemBytes) throw new Error("expected a PEM file of at most 64 KiB");
    return readFileSync(path, "utf8");
  } catch (error) {
    const isDenied = (error as NodeJS.ErrnoException).code === "EACCES";
    throw tlsError(`Failed to read ${path}: ${errorText(error)}.`, isDenied ? "Use sudo." : undefined);
  }
}

/** Only the certificates, re-encoded: the bundle is published, and its source may also hold a private key. @throws RingRiftError */
export function caBundle(pem: string, source: string): string {
  const certificates = certificatesIn(pem);
  if (certificates.length === 0) throw tlsError(`Invalid CA file ${source}: expected PEM certificates.`);
  return certificates.map(String).join("");
}

/** Why a client that trusts `ca` would reject this server at `host`; null if it would not. */
export async function trustProblem(
  identity: ServerIdentity,
  ca: string,
  host: string,
): Promise<string | null> {
  let key: KeyObject;
  try {
    key = createPrivateKey("caKey" in identity ? identity.caKey : identity.key);
  } catch {
    return "expected a PEM private key without a passphrase";
  }
  if ("caKey" in identity) return await issuerProblem(key, ca, host);
  const [leaf] = certificatesIn(identity.cert);
  if (leaf === undefined) return "expected a PEM certificate";
  if (!leaf.checkPrivateKey(key)) return "the private key does not match the certificate";
  return await handshakeProblem(identity, ca, host);
}

async function issuerProblem(key: KeyObject, ca: string, host: string): Promise<string | null> {
  const issuer = certificatesIn(ca).find((each) => each.ca && each.checkPrivateKey(key));
  if (issuer === undefined) return "the private key does not match any CA certificate";
  const authority = { cert: String(issuer), key: String(key.export({ type: "pkcs8", format: "pem" })) };
  return await issueServerCertificate(authority, [host], Date.now()).then(
    (issued) => handshakeProblem(issued, ca, host),
    errorText,
  );
}

/** An in-memory handshake applies exactly the checks that agents will. */
async function handshakeProblem(
  pair: { readonly cert: string; readonly key: string },
  ca: string,
  host: string,
): Promise<string | null> {
  const [near, far] = duplexPair();
  try {
    new TLSSocket(far, { isServer: true, secureContext: createSecureContext(pair) }).on("error", () => {});
    const client = connect({ socket: near, ca, host }).on("error", () => {});
    await once(client, "secureConnect");
    return null;
  } catch (error) {
    const { fault, reason } = connectionFault(error);
    return fault === "wrong_name" ? `its subject alternative names do not include ${host}` : reason;
  } finally {
    near.destroy();
    far.destroy();
  }
}

/** Empty if any of them is damaged. */
function certificatesIn(pem: string): readonly X509Certificate[] {
  try {
    return pem
      .split(/(?=-----BEGIN )/)
      .filter((block) => block.startsWith("-----BEGIN CERTIFICATE-----"))
      .map((block) => new X509Certificate(block));
  } catch {
    return [];
  }
}
