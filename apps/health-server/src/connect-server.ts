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
import type { ServerReport } from "./server-report.ts";

export interface ServerConnection {
  readonly mesh: Mesh;
  readonly servers: readonly ServerAddress[];
  /** This server's own entry in the list of servers. */
  readonly own: ServerAddress | undefined;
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
  const self = findSelf(servers, { host, port, nodeId, localAddresses });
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
    servers,
    own: servers.find(({ voter }) => voter === self),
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
