// core: pure
import type { ConnectionFault } from "@ringrift/http-client";

const renew = "Check the server's clock. If it is correct, the receiver's certificate must be renewed.";
const proxyAdvice =
  "Check the proxy and the credentials in its URL. To bypass it for this receiver, add the host to `NO_PROXY`.";
const tlsAdvice: Partial<Readonly<Record<ConnectionFault, string>>> = {
  expired: renew,
  not_yet_valid: renew,
  wrong_name: "Use a host name that matches the receiver's certificate.",
  untrusted: "Add the receiver's CA certificate to `NODE_EXTRA_CA_CERTS` on every server.",
  no_tls: "Check the URL scheme and port: only one of them uses TLS.",
};

/** nodemailer overwrites the codes of TLS errors, which leaves only OpenSSL's message. */
const opensslErrors: readonly (readonly [RegExp, ConnectionFault])[] = [
  [/certificate (?:has expired|is not yet valid)/, "expired"],
  [/altnames/, "wrong_name"],
  [/self.signed|unable to verify|issuer certificate/, "untrusted"],
  [/wrong version number/, "no_tls"],
];

/** How to fix an HTTP receiver that cannot be reached. */
export function connectionAdvice(fault: ConnectionFault, usesProxy: boolean): string {
  const advice =
    "Check the URL. Every health server must be able to reach it. If outbound traffic requires a proxy, set `HTTPS_PROXY`.";
  return tlsAdvice[fault] ?? (usesProxy ? proxyAdvice : advice);
}

/** How to fix an HTTP receiver that returned an error status. */
export function statusAdvice(status: number, mayBeFromProxy: boolean): string {
  if (mayBeFromProxy && [403, 407, 502, 503, 504].includes(status)) return proxyAdvice;
  if (status === 429 || status >= 500)
    return "The service is busy or down. Notifications are queued and will be retried.";
  if (status < 400) return "The endpoint has moved. Enter its new URL.";
  return "The URL or key is invalid or has been revoked. Create a new one in the service and update the receiver.";
}

export interface SmtpError {
  readonly code?: string;
  readonly command?: string;
  readonly responseCode?: number;
  readonly message?: string;
}

/** How to fix an email receiver, given nodemailer's error. */
export function smtpAdvice({ code, command, responseCode = 0, message = "" }: SmtpError): string {
  // Without a password, nodemailer falls back from EHLO to HELO.
  if (command === "STARTTLS" ? responseCode > 0 : command === "EHLO" && responseCode >= 500)
    return "The SMTP server refused STARTTLS, and a password is never sent without TLS. Enable STARTTLS on it, use smtps:// with its TLS port, or remove the credentials if it relays without them.";
  if (code === "EAUTH" || [530, 534, 535].includes(responseCode)) return "Check the username and password.";
  if (responseCode >= 500)
    return "Check the addresses. The SMTP server may require authentication or a different sender.";
  if (responseCode >= 400) return "The SMTP server is busy. Notifications are queued and will be retried.";
  const [, fault = "other"] = opensslErrors.find(([pattern]) => pattern.test(message)) ?? [];
  return tlsAdvice[fault] ?? "Check the SMTP host and port. Every health server must be able to reach it.";
}
