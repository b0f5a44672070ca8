// core: pure

import {
  type CheckReport,
  createFault,
  type Fault,
  HealthCheckResult,
  type StatusProof,
  type ThresholdValues,
} from "@ringrift/protocol";
import { capitalized, statusOfFaults } from "@ringrift/protocol/internal";

const daySeconds = 86_400;

interface Expiry {
  readonly part: "certificate" | "keyring";
  readonly what: string;
  /** Seconds since 1970. */
  readonly at: number;
}

function expiriesOf({ certificateExpiresAt, keyringExpiresAt }: StatusProof): Expiry[] {
  return [
    ...(certificateExpiresAt === null
      ? []
      : [{ part: "certificate" as const, what: "the certificate", at: certificateExpiresAt }]),
    ...(keyringExpiresAt === null
      ? []
      : [{ part: "keyring" as const, what: "the last key in the keyring", at: keyringExpiresAt }]),
  ];
}

function expiryText({ what, at }: Expiry, nowSeconds: number): string {
  const days = (at - nowSeconds) / daySeconds;
  return `${what} ${days <= 0 ? "has expired" : `expires in ${days.toFixed(1)} days`}`;
}

/** One fault for each credential that expires soon or has expired. */
export function credentialFaults(
  proof: StatusProof,
  thresholds: ThresholdValues,
  nowSeconds: number,
): readonly Fault[] {
  return expiriesOf(proof).flatMap((expiry) => {
    const days = (expiry.at - nowSeconds) / daySeconds;
    if (days > Math.max(thresholds.CREDENTIAL_WARNING_DAYS, thresholds.CREDENTIAL_CRITICAL_DAYS)) return [];
    const severity = days <= thresholds.CREDENTIAL_CRITICAL_DAYS ? "critical" : "warning";
    const text = expiryText(expiry, nowSeconds);
    const summary = capitalized(text);
    return [createFault("credentials_expiring", `credentials:${expiry.part}`, summary, { severity })];
  });
}

/** Judges how long the key and the certificate of a node stay valid; null for a node that has neither. */
export function judgeCredentials(
  proof: StatusProof,
  thresholds: ThresholdValues,
  nowSeconds: number,
): HealthCheckResult | null {
  if (proof.kid === null && proof.certificateExpiresAt === null) return null;
  const sentences = expiriesOf(proof).map((expiry) => {
    const when = new Date(expiry.at * 1000).toISOString().slice(0, 16).replace("T", " ");
    return `${expiryText(expiry, nowSeconds)}, ${when} UTC`;
  });
  return new HealthCheckResult({
    status: statusOfFaults(credentialFaults(proof, thresholds, nowSeconds)),
    message: sentences.join("; ") || "the keyring does not expire",
    details: { ...proof },
    timestamp: nowSeconds,
  });
}

/** The same result as a health check of the node. */
export function credentialsReport(
  proof: StatusProof,
  thresholds: ThresholdValues,
  nowSeconds: number,
): CheckReport {
  const result = judgeCredentials(proof, thresholds, nowSeconds);
  return {
    check: "mesh-credentials",
    state: result?.status ?? "not_applicable",
    reason: result?.message ?? "no key or certificate is configured on this node",
    details: { ...proof },
    readings: [],
    observedAt: nowSeconds,
    durationSeconds: 0,
  };
}
