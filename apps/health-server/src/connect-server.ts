import { networkInterfaces } from "node:os";
import type { HealthServerConfig } from "@ringrift/config";
import { applyProposal, missingProposals } from "@ringrift/decisions/internal";
import { createEtcdElector, loadEtcdAccess } from "@ringrift/elector-etcd";
import {
  type Credentials,
  createMesh,
  loadCredentials,
  type Mesh,
  type MeshLog,
  parseServers,
  type ServerAddress,
} from "@ringrift/mesh";
import type { SelfFacts } from "@ringrift/mesh/internal";
import type { ProgramContext } from "@ringrift/program";
import { hostAndPort } from "@ringrift/protocol/internal";
import { advertisedHost, isWildcard } from "./servers/advertised-address.ts";
import type { ServerReport } from "./servers/server-report.ts";
import { isOwnEntry, type VoterIdentity, voterId } from "./servers/voter-id.ts";
import { type ListenTls, openServerTls, type ServerTls } from "./tls/server-tls.ts";

const maxOtherServers = 6;

export interface ServerConnection {
  readonly mesh: Mesh;
  /** Those of the settings. The present ones are `mesh.servers()`. */
  readonly given: readonly ServerAddress[];
  /** Where others reach this server, as far as its settings say it. */
  readonly ownUrl: string | undefined;
  /** The certificate to start listening with; null without TLS. */
  readonly tls: ListenTls | null;
  /** Null without TLS, and with mutual TLS. */
  readonly serverTls: ServerTls | null;
  credentials(): Credentials;
  /** Reads keys, certificates and passwords again. */
  reload(): Credentials;
}

/**
 * Connects a server to the others.
 *
 * @param savedViewAt When the previous run received its last leader view, in seconds
 * @throws RingRiftError when the list of servers, a key or the vote file is unusable
 */
export async function connectServer(
  config: HealthServerConfig,
  { log, version, clock }: ProgramContext,
  dataDir: string,
  report: ServerReport,
  savedViewAt: number = Number.NEGATIVE_INFINITY,
): Promise<ServerConnection> {
  const { host, port, nodeId, clusterId } = config;
  const configured = parseServers(config.servers.join(","));
  const localAddresses = Object.values(networkInterfaces()).flatMap((list) =>
    (list ?? []).map(({ address }) => address),
  );
  const facts = { host, port, nodeId, localAddresses };
  const { self, servers, confirmSelf } =
    config.elector === "etcd"
      ? withOwnEntry(config, configured, facts, dataDir)
      : { ...voterId(configured, facts, dataDir), servers: configured };
  const own = servers.find(({ voter }) => voter === self) ?? servers.find((each) => isOwnEntry(each, facts));
  const meshLog: MeshLog = (level, message, fields) => log[level](fields ?? {}, message);
  const credentialFiles = { keyFile: config.meshKeyFile, tls: config.meshTls, caFile: config.meshTlsCaFile };
  let credentials = loadCredentials(credentialFiles, "taken");
  const elector =
    config.elector === "etcd"
      ? createEtcdElector({
          self,
          voters: servers.map(({ voter }) => voter),
          clusterId,
          endpoints: config.etcdEndpoints ?? [],
          access: loadEtcdAccess(config.etcdAccess),
          dataDir,
          log: meshLog,
        })
      : null;
  const mesh = createMesh({
    clusterId,
    nodeId,
    role: "server",
    version,
    servers,
    self,
    ...(confirmSelf && { confirmSelf }),
    dataDir,
    ...credentials,
    heartbeatIntervalMs: config.heartbeatIntervalSeconds * 1000,
    fullReport: () => report.full(),
    savedViewAgeMs: Math.max(0, clock.nowSeconds() - savedViewAt) * 1000,
    applyProposal,
    missingProposals,
    log: meshLog,
    ...(elector === null ? {} : { elector }),
  });
  const serverTls = await openServerTls(config, {
    servers: () => [...servers, ...mesh.servers()],
    ca: () => credentials.ca ?? null,
    wallSeconds: clock.wallSeconds,
  });
  return {
    mesh,
    given: servers,
    ownUrl: own?.url ?? (isWildcard(host) ? undefined : meshUrl(config, host)),
    tls: serverTls?.current() ?? credentials.tls,
    serverTls,
    credentials: () => credentials,
    reload: () => {
      const renewed = loadCredentials(credentialFiles);
      elector?.renew(loadEtcdAccess(config.etcdAccess));
      mesh.reload(renewed);
      credentials = renewed;
      return renewed;
    },
  };
}

/** With etcd, a server registers its own entry, so it needs one with an address that the others can reach. */
function withOwnEntry(
  config: HealthServerConfig,
  configured: readonly ServerAddress[],
  facts: SelfFacts,
  dataDir: string,
): VoterIdentity & { readonly servers: readonly ServerAddress[] } {
  const usable = configured.filter(({ url }) => !isWildcard(new URL(url).hostname));
  const identity = voterId(usable, facts, dataDir);
  const { self } = identity;
  if (usable.some(({ voter }) => voter === self)) return { ...identity, servers: usable };
  const own = usable.find((each) => isOwnEntry(each, facts));
  const others = usable.filter((each) => each !== own).slice(0, maxOtherServers);
  const peerUrls = [...others.map(({ url }) => url), ...(config.etcdEndpoints ?? [])];
  const url = own?.url ?? meshUrl(config, advertisedHost(facts, peerUrls));
  return { ...identity, servers: [...others, { voter: self, url }] };
}

function meshUrl({ port, meshTlsCaFile, tlsCertFile }: HealthServerConfig, host: string): string {
  return `${meshTlsCaFile === null && tlsCertFile === null ? "ws" : "wss"}://${hostAndPort(host, port)}/mesh`;
}
