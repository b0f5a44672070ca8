import { networkInterfaces } from "node:os";
import type { HealthServerConfig } from "@ringrift/config";
import { createEtcdElector, loadEtcdAccess } from "@ringrift/elector-etcd";
import {
  type Credentials,
  createMesh,
  findSelf,
  loadCredentials,
  type Mesh,
  type MeshLog,
  parseServers,
  type ServerAddress,
} from "@ringrift/mesh";
import { applyProposal, missingProposals } from "@ringrift/orchestrator";
import type { ProgramContext } from "@ringrift/program";
import { hostAndPort } from "@ringrift/protocol/internal";
import { isOwnEntry, ownVoter } from "./own-voter.ts";
import type { ServerReport } from "./server-report.ts";

export interface ServerConnection {
  readonly mesh: Mesh;
  /** Those of the settings. The present ones are `mesh.servers()`. */
  readonly given: readonly ServerAddress[];
  /** Where others reach this server, as far as its settings say it. */
  readonly ownUrl: string | undefined;
  readonly tls: Credentials["tls"];
  credentials(): Credentials;
  /** Reads keys, certificates and passwords again. */
  reload(): Credentials;
}

/**
 * Connects a server to the others.
 *
 * @throws RingRiftError when the list of servers, a key or the vote file is unusable
 */
export function connectServer(
  config: HealthServerConfig,
  { log, version }: ProgramContext,
  dataDir: string,
  report: ServerReport,
): ServerConnection {
  const { host, port, nodeId, clusterId } = config;
  const servers = parseServers(config.servers.join(","));
  const localAddresses = Object.values(networkInterfaces()).flatMap((list) =>
    (list ?? []).map(({ address }) => address),
  );
  const facts = { host, port, nodeId, localAddresses };
  // With etcd the settings are the list, so no server can be added to it later.
  const self = config.elector === "etcd" ? findSelf(servers, facts) : ownVoter(servers, facts, dataDir);
  const own = servers.find(({ voter }) => voter === self) ?? servers.find((each) => isOwnEntry(each, facts));
  const meshLog: MeshLog = (level, message, fields) => log[level](fields ?? {}, message);
  const credentialFiles = { keyFile: config.meshKeyFile, tls: config.meshTls };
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
    dataDir,
    ...credentials,
    heartbeatIntervalMs: config.heartbeatIntervalSeconds * 1000,
    fullReport: () => report.full(),
    applyProposal,
    missingProposals,
    log: meshLog,
    ...(elector === null ? {} : { elector }),
  });
  return {
    mesh,
    given: servers,
    ownUrl: own?.url ?? listeningUrl(config),
    tls: credentials.tls,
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

function listeningUrl({ host, port, meshTls }: HealthServerConfig): string | undefined {
  if (host === "0.0.0.0" || host === "::") return undefined;
  return `${meshTls === null ? "ws" : "wss"}://${hostAndPort(host, port)}/mesh`;
}
