// core: pure

const advice: readonly (readonly [RegExp, string])[] = [
  [
    /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    "The server's certificate does not match this address. Use an address in the certificate, or add this one to it (tlsNames on the server).",
  ],
  [
    /^CERT_HAS_EXPIRED$/,
    "The server's certificate or its CA has expired. Check this host's clock, then renew it.",
  ],
  [
    /^CERT_NOT_YET_VALID$/,
    "The server's certificate or its CA is not yet valid. Check the clocks of both hosts.",
  ],
  [
    /SELF_SIGNED|^UNABLE_TO_|^CERT_|^INVALID_CA$/,
    "The server's certificate was issued by an untrusted CA. Set meshTlsCaFile to the cluster's CA certificate.",
  ],
  [
    /^(?:ERR_SSL_WRONG_VERSION_NUMBER|ERR_SSL_PACKET_LENGTH_TOO_LONG|EPROTO)$/,
    "The server does not use TLS. Enable TLS on the server, or remove this host's TLS settings and use a ws:// address.",
  ],
];

/** The cause and fix of a connection error that points to TLS; null for other errors. */
export function tlsProblem(url: string, code: string): string | null {
  if (url.startsWith("wss:")) return advice.find(([pattern]) => pattern.test(code))?.[1] ?? null;
  return /^(?:ECONNRESET$|HPE_)/.test(code)
    ? "The server closes unencrypted connections without a response. If it uses TLS, run a new join command on this host, or set meshTlsCaFile to the cluster's CA certificate."
    : null;
}
