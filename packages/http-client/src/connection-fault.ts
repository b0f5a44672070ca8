// core: pure
import { errorText } from "@ringrift/protocol/internal";

/** Why there was no answer; what to do depends on it. */
export type ConnectionFault =
  | "refused"
  | "timeout"
  | "unknown_host"
  | "untrusted"
  | "expired"
  | "not_yet_valid"
  | "wrong_name"
  | "certificate_refused"
  | "no_tls"
  | "hung_up"
  | "other";

export interface ConnectionProblem {
  readonly fault: ConnectionFault;
  /** In the words of a person, to stand after "no answer from there: ". */
  readonly reason: string;
}

const byCode: readonly (readonly [RegExp, ConnectionFault, string])[] = [
  [/^ECONNREFUSED$/, "refused", "connection refused"],
  [/^(?:ETIMEDOUT|EHOSTUNREACH|ENETUNREACH)$/, "timeout", "host unreachable"],
  [/^(?:ENOTFOUND|EAI_AGAIN)$/, "unknown_host", "hostname not found"],
  [
    /SELF_SIGNED_CERT|^UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)|^CERT_UNTRUSTED$|^INVALID_CA$/,
    "untrusted",
    "certificate is self-signed or issued by an untrusted CA",
  ],
  [/^CERT_HAS_EXPIRED$/, "expired", "certificate or CA certificate has expired"],
  [/^CERT_NOT_YET_VALID$/, "not_yet_valid", "certificate is not yet valid"],
  [/^ERR_TLS_CERT_ALTNAME_INVALID$/, "wrong_name", "certificate does not match the hostname"],
  [
    /^ERR_SSL_.*ALERT_(?:CERTIFICATE|BAD_CERTIFICATE|UNKNOWN_CA|UNKNOWN_ISSUER|NO_CERTIFICATE|ACCESS_DENIED|HANDSHAKE_FAILURE)/,
    "certificate_refused",
    "client certificate missing or rejected",
  ],
  [
    /^(?:ERR_SSL_WRONG_VERSION_NUMBER|ERR_SSL_PACKET_LENGTH_TOO_LONG|EPROTO)$/,
    "no_tls",
    "endpoint does not use TLS",
  ],
  [/^(?:ECONNRESET|EPIPE|HPE_)/, "hung_up", "connection closed without a response"],
];

/** What a failed question says of the other side. */
export function connectionFault(error: unknown): ConnectionProblem {
  if (error instanceof Error && error.name === "TimeoutError")
    return { fault: "timeout", reason: "request timed out" };
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  const known = byCode.find(([pattern]) => pattern.test(code));
  if (known === undefined) return { fault: "other", reason: errorText(error) };
  const [, fault, reason] = known;
  return { fault, reason };
}
