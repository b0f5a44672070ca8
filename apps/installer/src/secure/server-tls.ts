import { resolve } from "node:path";
import { createCertificateAuthority } from "@ringrift/mesh/internal/certificates";
import { fileExists } from "../host/changes.ts";
import type { InstallPaths } from "../host/install-paths.ts";
import type { SettingValues, valuesIn } from "../plan/settings-text.ts";
import { caBundle, readPem } from "./certificates.ts";
import { type SecureOptions, tlsError } from "./options.ts";

type Present = ReturnType<typeof valuesIn>;

export interface TlsDraft {
  readonly values: SettingValues;
  /** New contents of `InstallPaths.ca` and `InstallPaths.caKey`. */
  readonly ca?: string | undefined;
  readonly caKey?: string | undefined;
}

/**
 * A server's TLS settings and files. The CA is copied, because nodes pin it. A certificate and its key are used in place, so that the
 * server picks up renewals. An omitted option keeps its setting.
 *
 * @throws RingRiftError `BAD_TLS`
 */
export async function serverTlsDraft(
  options: SecureOptions,
  present: Present,
  paths: InstallPaths,
  hasPeers: boolean,
): Promise<TlsDraft> {
  const { tlsCaFile, tlsCaKeyFile } = options;
  const ca = tlsCaFile === undefined ? undefined : caBundle(readPem(tlsCaFile), tlsCaFile);
  const caKey = tlsCaKeyFile === undefined ? undefined : readPem(tlsCaKeyFile);
  // Configuration validation would blame a line that is not written yet.
  for (const path of [options.tlsCertFile, options.tlsKeyFile]) if (path !== undefined) readPem(path);
  const meshTlsCaFile = ca === undefined ? (present.meshTlsCaFile ?? paths.ca) : paths.ca;
  const hasCa = ca !== undefined || present.meshTlsCaFile !== undefined || fileExists(paths.ca);
  const identity = identityValues(options, present, paths);
  if (hasCa && identity !== null) return { values: { meshTlsCaFile, ...identity }, ca, caKey };
  if (hasCa)
    throw tlsError(
      `This server has neither the key of CA ${tlsCaFile ?? meshTlsCaFile} nor a certificate.`,
      "Add --tls-ca-key-file, or --tls-cert-file and --tls-key-file.",
    );
  if (identity !== null)
    throw tlsError(
      "The CA certificate is missing. Nodes need it to verify this server.",
      "Add --tls-ca-file.",
    );
  // Querying the other servers is not enough: the command may be running on all of them at once.
  if (hasPeers && options.createCa !== true)
    throw tlsError(
      "This cluster has several servers, which must share one CA, and this server does not have it.",
      `On the first server only, add --create-ca. Copy ${paths.ca} and ${paths.caKey} from it to each other server, then rerun this command there.`,
    );
  const created = await createCertificateAuthority(present.clusterId ?? "ringrift", Date.now());
  return {
    values: { meshTlsCaFile, tlsCaKeyFile: paths.caKey },
    ca: caBundle(created.cert, paths.ca),
    caKey: created.key,
  };
}

/** Null if the server has neither a certificate nor a CA key. */
function identityValues(options: SecureOptions, present: Present, paths: InstallPaths): SettingValues | null {
  if (options.tlsCaKeyFile !== undefined)
    return { tlsCaKeyFile: paths.caKey, tlsCertFile: "", tlsKeyFile: "" };
  const { tlsCertFile: cert = present.tlsCertFile, tlsKeyFile: key = present.tlsKeyFile } = options;
  if (cert !== undefined && key !== undefined)
    return { tlsCertFile: resolve(cert), tlsKeyFile: resolve(key), tlsCaKeyFile: "", tlsNames: "" };
  if ((cert ?? key) !== undefined)
    throw tlsError("--tls-cert-file and --tls-key-file must be used together.");
  if (present.tlsCaKeyFile !== undefined) return {};
  return fileExists(paths.caKey) ? { tlsCaKeyFile: paths.caKey } : null;
}
