import { RingRiftError } from "@ringrift/protocol";

export interface SecureOptions {
  readonly secure?: boolean | undefined;
  readonly noSecure?: boolean | undefined;
  readonly createCa?: boolean | undefined;
  readonly tlsCaFile?: string | undefined;
  readonly tlsCaKeyFile?: string | undefined;
  readonly tlsCertFile?: string | undefined;
  readonly tlsKeyFile?: string | undefined;
  readonly caHash?: string | undefined;
  readonly yes?: boolean | undefined;
}

export function hasCertificateOptions(options: SecureOptions): boolean {
  const { createCa, tlsCaFile, tlsCaKeyFile, tlsCertFile, tlsKeyFile } = options;
  return [createCa, tlsCaFile, tlsCaKeyFile, tlsCertFile, tlsKeyFile].some((each) => each !== undefined);
}

/** The certificate options imply `--secure`. */
export function requestsSecureMode(options: SecureOptions): boolean {
  return options.secure === true || hasCertificateOptions(options);
}

export function tlsError(message: string, nextStep = "See `ringrift manual tls`."): RingRiftError {
  return new RingRiftError(message, { code: "BAD_TLS", nextStep });
}
