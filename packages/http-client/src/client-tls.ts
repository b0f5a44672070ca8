import type { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { cryptoModule, tlsModule } from "./late-modules.ts";

/** Whom to trust and what to show; all PEM, null where the system's authorities do and where nothing is shown. */
export interface ClientTls {
  readonly ca: string | null;
  readonly own: { readonly cert: string; readonly key: string } | null;
}

export interface ClientTlsFiles {
  readonly caFile: string | null;
  readonly certFile: string | null;
  readonly keyFile: string | null;
}

/** Reads the files. @throws RingRiftError `BAD_TLS` naming the file and what is wrong with it */
export function loadClientTls({ caFile, certFile, keyFile }: ClientTlsFiles): ClientTls {
  const ca = caFile === null ? null : readCertificate(caFile, true);
  if (certFile === null || keyFile === null) {
    const alone = certFile ?? keyFile;
    if (alone !== null)
      throw bad(`${alone} was specified without its ${certFile === null ? "certificate" : "key"}.`);
    return { ca, own: null };
  }
  const own = { cert: readCertificate(certFile), key: read(keyFile) };
  try {
    tlsModule().createSecureContext(own);
    // That accepts an empty key, and a key of another algorithm.
    const crypto = cryptoModule();
    if (!new crypto.X509Certificate(own.cert).checkPrivateKey(crypto.createPrivateKey(own.key)))
      throw new Error("key mismatch");
  } catch (cause) {
    throw bad(`Private key ${keyFile} does not match certificate ${certFile}: ${errorText(cause)}.`, cause);
  }
  return { ca, own };
}

/** @param isBundle A CA bundle is usable while any of its certificates is valid. */
function readCertificate(file: string, isBundle: boolean = false): string {
  const pem = read(file);
  let certificate: X509Certificate;
  try {
    const blocks = (isBundle
      ? pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)
      : null) ?? [pem];
    const parse = (block: string): X509Certificate => new (cryptoModule().X509Certificate)(block);
    certificate = parse(blocks.find((block) => Date.parse(parse(block).validTo) >= Date.now()) ?? pem);
  } catch (cause) {
    throw bad(`No valid certificate in ${file}: ${errorText(cause)}.`, cause);
  }
  if (Date.parse(certificate.validTo) < Date.now())
    throw bad(`Certificate ${file} expired on ${certificate.validTo}.`);
  return pem;
}

function read(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (cause) {
    throw bad(`Failed to read ${file}: ${errorText(cause)}.`, cause);
  }
}

function bad(message: string, cause?: unknown): RingRiftError {
  return new RingRiftError(message, {
    code: "BAD_TLS",
    nextStep: "Provide PEM files: the CA certificate, and an unexpired certificate with its private key.",
    ...(cause === undefined ? {} : { cause }),
  });
}
