import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { createSecureContext, TLSSocket } from "node:tls";
import { errorText } from "@ringrift/protocol/internal";
import { MeshError } from "../mesh-error.ts";
import { type CertifiedName, certifiedName, hostOfVoter } from "./certificate.ts";

/** A node's certificate with its key, and the authority that signs those of its peers; all PEM. */
export interface MeshTls {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  /** Milliseconds since 1970. */
  readonly notAfterMs: number;
  readonly name: CertifiedName;
}

export interface MeshTlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
}

/** What a peer's verified certificate proves. */
export interface CertifiedPeer extends CertifiedName {
  /** Whether the node is this voter: by its node id, or by a host name or address in the certificate. */
  speaksFor(voter: string): boolean;
}

/**
 * Reads the three files.
 *
 * @param expired `taken` accepts expired certificates too; peers refuse them, and the check of the credentials shows it
 * @throws MeshError `BAD_TLS` naming the file and what is wrong with it
 */
export function loadMeshTls(
  { certFile, keyFile, caFile }: MeshTlsFiles,
  expired: "refused" | "taken" = "refused",
): MeshTls {
  const [cert, key, ca] = [certFile, keyFile, caFile].map(read);
  if (cert === undefined || key === undefined || ca === undefined)
    throw bad("A required TLS file is missing.");
  const leaf = parse(cert, certFile);
  const authority = parse(ca, caFile);
  if (expired === "refused") {
    refuseExpired(leaf, certFile);
    refuseExpired(authority, caFile);
  }
  try {
    createSecureContext({ cert, key, ca });
    // That accepts an empty key, and a key of another algorithm.
    if (!leaf.checkPrivateKey(createPrivateKey(key))) throw new Error("key mismatch");
  } catch (cause) {
    throw bad(`Private key ${keyFile} does not match certificate ${certFile}: ${errorText(cause)}.`, cause);
  }
  const name = certifiedName(leaf.subjectAltName);
  if (name === null) throw bad(`Certificate ${certFile} must identify exactly one node.`);
  return { cert, key, ca, notAfterMs: Date.parse(leaf.validTo), name };
}

/** What the certificate of the peer on a connection proves; null without TLS or without a valid certificate. */
export function certifiedPeer(socket: unknown): CertifiedPeer | null {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return null;
  const certificate = socket.getPeerX509Certificate();
  const name = certifiedName(certificate?.subjectAltName);
  if (certificate === undefined || name === null) return null;
  return {
    ...name,
    speaksFor: (voter) => {
      const host = hostOfVoter(voter);
      if (voter === name.nodeId || host === null) return voter === name.nodeId;
      const covered = isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host);
      return covered !== undefined;
    },
  };
}

function read(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (cause) {
    throw bad(`Failed to read ${file}: ${errorText(cause)}.`, cause);
  }
}

function parse(pem: string, file: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (cause) {
    throw bad(`No valid certificate in ${file}: ${errorText(cause)}.`, cause);
  }
}

function refuseExpired({ validTo }: X509Certificate, file: string): void {
  if (Date.parse(validTo) < Date.now()) throw bad(`Certificate ${file} expired on ${validTo}.`);
}

function bad(message: string, cause?: unknown): MeshError {
  return new MeshError(message, {
    code: "BAD_TLS",
    nextStep:
      "Provide PEM files: a certificate with the subject alternative name URI:ringrift://CLUSTER/server/NODE or …/agent/NODE, its private key, and the CA certificate.",
    ...(cause === undefined ? {} : { cause }),
  });
}
