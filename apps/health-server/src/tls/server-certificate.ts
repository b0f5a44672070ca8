import { issueServerCertificate, type KeyPair } from "@ringrift/mesh/internal/certificates";
import type { CertificateSource } from "./certificate-source.ts";

/** A third of the lifetime of a generated certificate. */
const renewAfterMs = 10 * 86_400_000;
/** Well within the time by which certificates are backdated. */
const maxClockStepBackMs = 3_600_000;

/** The certificate that a server presents, and the inputs that produced it. */
export interface ServerCertificate extends KeyPair {
  readonly source: CertificateSource;
  readonly names: readonly string[];
  readonly issuedAtMs: number;
}

/** Returns `previous` unless the source changed, a name is missing or renewal is due. */
export async function currentCertificate(
  previous: ServerCertificate | null,
  source: CertificateSource,
  names: readonly string[],
  nowMs: number,
): Promise<ServerCertificate> {
  const isSupplied = source.kind === "supplied";
  if (previous?.source.cert === source.cert && (isSupplied || !isDue(previous, names, nowMs)))
    return previous;
  const { cert, key } = isSupplied ? source : await issueServerCertificate(source, names, nowMs);
  return { cert, key, source, names, issuedAtMs: nowMs };
}

function isDue(certificate: ServerCertificate, names: readonly string[], nowMs: number): boolean {
  const ageMs = nowMs - certificate.issuedAtMs;
  return (
    ageMs >= renewAfterMs ||
    ageMs < -maxClockStepBackMs ||
    names.some((name) => !certificate.names.includes(name))
  );
}
