import type { HealthServerConfig } from "@ringrift/config";
import type { ListenOptions } from "@ringrift/endpoints";
import { MeshError, type MeshStatus } from "@ringrift/mesh";
import { certificateNames } from "./certificate-names.ts";
import { loadCertificateSource } from "./certificate-source.ts";
import { currentCertificate } from "./server-certificate.ts";

export type ListenTls = NonNullable<ListenOptions["tls"]>;

interface ServerTlsParts {
  readonly servers: () => readonly { readonly url: string }[];
  readonly ca: () => string | null;
  readonly wallSeconds: () => number;
}

/** The server's side of server-authenticated TLS. */
export interface ServerTls {
  current(): ListenTls;
  /** Reads the files for the next `renew`. @throws MeshError `BAD_TLS`, keeping the previous ones */
  reload(): void;
  /** Resolves to whether `current` has changed. */
  renew(): Promise<boolean>;
  /** Reports the expiry of the CA or supplied certificate, never that of an automatically renewed one. */
  withExpiry(status: MeshStatus): MeshStatus;
}

/** Null if it is not configured. An expired certificate is accepted, so that the server can report it. */
export async function openServerTls(
  config: HealthServerConfig,
  { servers, ca, wallSeconds }: ServerTlsParts,
): Promise<ServerTls | null> {
  const initial = loadCertificateSource(config);
  if (initial === null) return null;
  const names = (): readonly string[] => certificateNames(config, servers());
  const nowMs = (): number => wallSeconds() * 1000;
  let source = initial;
  let certificate = await currentCertificate(null, source, names(), nowMs());
  let trusted = ca();
  return {
    current: () => ({ cert: certificate.cert, key: certificate.key, ca: trusted ?? "", isServerOnly: true }),
    reload: () => {
      const next = loadCertificateSource(config) ?? source;
      if (next.cert !== source.cert && next.notAfterMs < nowMs())
        throw new MeshError(`Certificate ${config.tlsCertFile ?? config.meshTlsCaFile} has expired.`, {
          code: "BAD_TLS",
          nextStep: "Replace it with a valid certificate.",
        });
      source = next;
    },
    renew: async () => {
      const next = await currentCertificate(certificate, source, names(), nowMs());
      const hasChanged = next !== certificate || trusted !== ca();
      certificate = next;
      trusted = ca();
      return hasChanged;
    },
    withExpiry: (status) => ({
      ...status,
      proof: { ...status.proof, certificateExpiresAt: source.notAfterMs / 1000 },
    }),
  };
}
