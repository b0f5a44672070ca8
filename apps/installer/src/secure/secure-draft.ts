import type { InstallPaths } from "../host/install-paths.ts";
import { serverAddress } from "../network/host-network.ts";
import { entriesOf, isOwnEntry, knownServers, withScheme } from "../plan/server-list.ts";
import { advertisedUrl, configOf, type Draft } from "../plan/service-config.ts";
import { type SettingValues, valuesIn, withSettings } from "../plan/settings-text.ts";
import { hasCertificateOptions, requestsSecureMode, type SecureOptions, tlsError } from "./options.ts";
import { serverTlsDraft } from "./server-tls.ts";

interface Host {
  readonly paths: InstallPaths;
  readonly isServer: boolean;
  /** The values of `--set`, which take precedence. */
  readonly set: SettingValues;
}

const tlsKeys = ["meshTlsCaFile", "tlsCaKeyFile", "tlsCertFile", "tlsKeyFile", "tlsNames"] as const;

/** Applies `--secure` or `--no-secure`. Without either, the host keeps its mode. @throws RingRiftError `BAD_TLS` */
export async function secureDraft(draft: Draft, options: SecureOptions, host: Host): Promise<Draft> {
  if (options.noSecure === true) return await disabled(draft, host);
  if (!requestsSecureMode(options)) return draft;
  const { paths, isServer, set } = host;
  const present = valuesIn(draft.settings);
  const tokenToRead = set.tokenToRead ?? "true";
  if (isServer && present.meshTlsCertFile === undefined) {
    const servers = currentServers(draft, host).map((entry) => withScheme(entry, "wss"));
    const { values, ca, caKey } = await serverTlsDraft(options, present, paths, servers.length > 1);
    const list = present.meshTlsCaFile === undefined && servers.length > 0 ? { servers } : {};
    const secrets = caKey === undefined ? draft.secrets : new Map(draft.secrets).set(paths.caKey, caKey);
    return { ...edited(draft, { ...list, ...values, tokenToRead }), secrets, ca };
  }
  if (hasCertificateOptions(options))
    throw tlsError("The certificate options apply only to servers that do not use mutual TLS.");
  if (present.meshTlsCaFile === undefined)
    throw tlsError(
      "A node enters secure mode by joining a server that uses it.",
      "Run `sudo ringrift up --secure` on a server, then run the printed join command on this host.",
    );
  return edited(draft, { tokenToRead });
}

/** The CA files stay, so that enabling secure mode again reuses them. */
async function disabled(draft: Draft, host: Host): Promise<Draft> {
  const present = valuesIn(draft.settings);
  if (tlsKeys.every((key) => present[key] === undefined)) return draft;
  const isPublic = host.isServer && (await isPublicServer(draft, host.paths));
  const reading = isPublic ? {} : { tokenToRead: host.set.tokenToRead ?? "" };
  if (present.meshTlsCertFile !== undefined) return edited(draft, reading);
  const servers = currentServers(draft, host).map((entry) => withScheme(entry, "ws"));
  return edited(draft, { servers, ...reading, ...Object.fromEntries(tlsKeys.map((key) => [key, ""])) });
}

async function isPublicServer(draft: Draft, paths: InstallPaths): Promise<boolean> {
  const only = ["servers", "nodeId", "healthServerPort"];
  const { hostname } = advertisedUrl({
    ...configOf("health-server", draft, paths, { only }),
    host: "0.0.0.0",
  });
  return (await serverAddress(hostname)).isPublic;
}

/** Includes servers that were added later: only a configured address overrides the scheme in the replicated list. */
function currentServers(draft: Draft, { paths, isServer }: Host): readonly string[] {
  const learnt = knownServers(draft.settings, paths);
  if (!isServer) return learnt;
  const { nodeId, port } = configOf("health-server", draft, paths, { only: ["nodeId", "healthServerPort"] });
  const isMember = learnt.some((entry) => isOwnEntry(entry, { host: "0.0.0.0", port, nodeId }));
  return isMember ? learnt : entriesOf(valuesIn(draft.settings));
}

function edited(draft: Draft, values: SettingValues): Draft {
  return { ...draft, settings: withSettings(draft.settings, values) };
}
