import type { HealthServerConfig } from "@ringrift/config";
import { learntServers } from "@ringrift/config/internal";
import { type ConnectionFault, connectionFault } from "@ringrift/http-client";
import { textOf } from "../host/changes.ts";
import type { InstallPaths } from "../host/install-paths.ts";
import { serverUrl } from "../join/join-request.ts";
import { requestService } from "../network/service-request.ts";
import type { Plan, PlanOptions } from "../plan/plan.ts";
import { withScheme } from "../plan/server-list.ts";
import { advertisedUrl, caOf, type ServiceConfig, usesTls } from "../plan/service-config.ts";
import { statusOf } from "../status/service-status.ts";
import { readPem, type ServerIdentity, trustProblem } from "./certificates.ts";
import { impactLines, type ModeChange } from "./impact.ts";
import { requestsSecureMode, tlsError } from "./options.ts";

export interface SecurePreflight {
  /** Requires confirmation, unless it is empty. */
  readonly warning: readonly string[];
  /** What to do after the change. */
  readonly notes: readonly string[];
}

const harmless: SecurePreflight = { warning: [], notes: [] };

/** Validates the certificates and finds what the change would disconnect. It changes nothing. @throws RingRiftError `BAD_TLS` */
export async function preflightSecureMode(
  plan: Plan,
  options: PlanOptions,
  paths: InstallPaths,
): Promise<SecurePreflight> {
  const { server, agent } = plan;
  const isRequested = requestsSecureMode(options) || options.noSecure === true;
  if (server === null)
    return options.noSecure === true && agent !== null ? await preflightNode(agent) : harmless;
  if (!isRequested && options.address === undefined) return harmless;
  const ca = plan.ca ?? caOf(server);
  const problem = ca === null ? null : await problemWith(ca, server, plan);
  if (problem !== null)
    throw tlsError(
      `Invalid ${server.tlsCertFile === null ? "CA" : `certificate ${server.tlsCertFile}`}: ${problem}.`,
    );
  const kind = isRequested ? await kindOfChange(server, plan) : null;
  if (kind === null) return harmless;
  const servers = kind === "require-token" ? [] : await lostPeers(server, ca, kind, paths);
  if (!plan.hasServerRun) return harmless;
  const change = { kind, servers, nodes: await remoteNodes(plan), tokenToRead: server.tokenToRead };
  return { warning: impactLines(change), notes: nextSteps(change, server) };
}

async function preflightNode(agent: ServiceConfig): Promise<SecurePreflight> {
  if (agent.meshTls !== null) return harmless;
  const faults = await Promise.all(serversOf(agent, null).map((url) => probe(url, null)));
  const warning = [
    "No server responds without TLS. This node stays disconnected until you disable secure mode on the servers.",
  ];
  return faults.includes(null) ? harmless : { warning, notes: [] };
}

async function kindOfChange(server: HealthServerConfig, plan: Plan): Promise<ModeChange["kind"] | null> {
  const before = plan.previousServer;
  const hadTls = before !== null && usesTls(before);
  if (!usesTls(server)) return hadTls || before === null ? "disable" : null;
  if (!hadTls && server.meshTls === null) return "enable";
  const oldCa = before && textOf(before.meshTlsCaFile ?? "");
  if (oldCa !== null && (await problemWith(oldCa, server, plan)) !== null) return "replace-ca";
  return server.tokenToRead && before?.tokenToRead !== true ? "require-token" : null;
}

async function problemWith(
  ca: string,
  server: HealthServerConfig,
  { secrets }: Plan,
): Promise<string | null> {
  const { tlsCaKeyFile, tlsCertFile, tlsKeyFile } = server;
  let identity: ServerIdentity;
  if (tlsCaKeyFile !== null) identity = { caKey: secrets.get(tlsCaKeyFile) ?? readPem(tlsCaKeyFile) };
  else if (tlsCertFile !== null && tlsKeyFile !== null)
    identity = { cert: readPem(tlsCertFile), key: readPem(tlsKeyFile) };
  else return null;
  return await trustProblem(identity, ca, advertisedUrl(server).hostname.replace(/^\[|\]$/g, ""));
}

/** @throws RingRiftError if this would introduce a second CA */
async function lostPeers(
  server: HealthServerConfig,
  ca: string | null,
  kind: ModeChange["kind"],
  paths: InstallPaths,
): Promise<readonly string[]> {
  const peers = serversOf(server, ca).filter(({ host }) => host !== advertisedUrl(server).host);
  const faults = await Promise.all(peers.map((url) => probe(url, ca)));
  const foreign = peers[faults.indexOf("untrusted")];
  if (foreign !== undefined && kind === "enable")
    throw tlsError(
      `Server ${foreign.host} already uses another CA. All servers must share one.`,
      `Copy ${paths.ca} and ${paths.caKey} from that server, then rerun this command.`,
    );
  return peers.filter((_, index) => faults[index] !== null).map(({ host }) => host);
}

function serversOf(config: ServiceConfig, ca: string | null): readonly URL[] {
  return learntServers(config).map((entry) => serverUrl(withScheme(entry, ca === null ? "ws" : "wss")));
}

/** Null if the server responds. The request carries no credential. */
async function probe(server: URL, ca: string | null): Promise<ConnectionFault | null> {
  try {
    return (await requestService(new URL("livez", server).href, 5000, undefined, ca)).ok ? null : "other";
  } catch (error) {
    return connectionFault(error).fault;
  }
}

/** Includes offline nodes, which could not reconnect either. Agents on server hosts change along with their server. */
async function remoteNodes({ previousServer, agent }: Plan): Promise<readonly string[] | null> {
  const nodes = previousServer && (await statusOf(previousServer))?.nodes;
  if (nodes == null) return null;
  const servers = new Set(nodes.filter(({ role }) => role === "server").map(({ id }) => id));
  return nodes
    .filter(({ id, role }) => role === "agent" && id !== agent?.nodeId && !servers.has(`${id}-server`))
    .map(({ id }) => id)
    .toSorted(new Intl.Collator("en", { numeric: true }).compare);
}

function nextSteps({ kind, nodes, servers }: ModeChange, server: HealthServerConfig): readonly string[] {
  if (kind === "require-token") return [];
  const { meshTlsCaFile, tlsCaKeyFile, publicUrl } = server;
  const disable = "run `sudo ringrift up --no-secure`";
  const enable =
    tlsCaKeyFile === null
      ? "run this command with that server's certificate"
      : `copy ${meshTlsCaFile} and ${tlsCaKeyFile} from this server and run \`sudo ringrift up --secure\``;
  const [onServers, onNodes] = kind === "disable" ? [disable, disable] : [enable, "run the new join command"];
  return [
    servers.length > 0 && `On each remaining server (${servers.join(", ")}), ${onServers}.`,
    nodes?.length !== 0 && `To reconnect the existing nodes, ${onNodes} on each of them.`,
    kind === "enable" &&
      "Rotate any token or receiver secret that was previously sent in clear text. See `ringrift manual tls`.",
    kind === "enable" &&
      publicUrl?.startsWith("http:") === true &&
      "publicUrl still uses http://. Update it with --set publicUrl=URL.",
  ].filter((note) => note !== false);
}
