// core: pure

/** The first that fits what a receiver answered. */
const advice: readonly (readonly [RegExp, string])[] = [
  [
    /certificate.*(expired|not valid yet)/,
    "Its owner must renew the certificate, unless the server's clock is wrong.",
  ],
  [/certificate is for another|altnames/, "Enter the host name that its certificate has."],
  [
    /self.signed|unable to verify|issuer certificate/,
    "Name the authority of its certificate in `NODE_EXTRA_CA_CERTS` of each server.",
  ],
  [
    /not speak TLS|wrong version number/,
    "Check the port and the beginning of the address: one of them is for TLS, and the other is not.",
  ],
  [/mail server.*(Invalid login|: 53[045]\b|Missing credentials)/is, "Check the user and the password."],
  [/mail server.*: 5\d\d\b/s, "Check the addresses. The mail server may want a login, or another sender."],
  [/mail server.*: 4\d\d\b/s, "The mail server is busy. Messages wait and are tried again."],
  [
    /^The mail server did not take/,
    "Check the name and the port of the mail server. Each of our servers must reach it.",
  ],
  [
    /was not reached/,
    "Check the address. Each of our servers must reach it: where the way out is a proxy, name that in `HTTPS_PROXY`.",
  ],
  [/answered 407/, "The proxy wants a login. Put it into the URL in `HTTPS_PROXY`."],
  [/answered (429|5\d\d)/, "The service is busy or down. Messages wait and are tried again."],
  [/answered 3\d\d/, "It has another address now. Enter that one."],
  [
    /answered 4\d\d/,
    "Its address or key is wrong, or was withdrawn. Get a new one from the service and enter it.",
  ],
];

/** What to do about a receiver that did not take a message; empty where its answer does not tell. */
export function repairAdvice(answer: string): string {
  return advice.find(([pattern]) => pattern.test(answer))?.[1] ?? "";
}
