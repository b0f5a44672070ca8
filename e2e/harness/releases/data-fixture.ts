import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ApiClient } from "../cluster/api-client.ts";
import type { ClusterPlan, Member } from "../cluster/cluster.ts";
import type { EtcdCluster } from "../services/etcd.ts";

/** One archive for each release and topology, with `recording.json` and the data directories. */
export const fixtureDirectory: string = join(import.meta.dirname, "../../released/data");

/** Each stores the replicated state differently. */
export const serverCounts = { cluster: 3, single: 1, etcd: 1 } as const;
export type Topology = keyof typeof serverCounts;

/** Response bodies by path. A path that the release does not serve is absent. */
export type Responses = Readonly<Record<string, unknown>>;

/** What a release reported just before it stopped, and what is needed to restart its cluster. */
export interface Recording {
  readonly topology: Topology;
  readonly stoppedAtMs: number;
  /** The data contains addresses: the webhook receiver has this port, and the members have the next ones. */
  readonly receiverPort: number;
  /** The secret of the named token `grafana`. Releases before 0.2.0 have none. */
  readonly namedToken?: string;
  /** Base64, as in etcd's JSON API. */
  readonly etcdKeys: readonly { readonly key: string; readonly value: string }[];
  /** By member. */
  readonly responses: Readonly<Record<string, Responses>>;
}

/** The errors of a job and of a stage contain it, and releases before 0.2.0 stored it unmasked. */
export const canary = "CANARY";
const apiToken = "0123456789abcdef".repeat(4);

export function admin({ url }: Member): ApiClient {
  return new ApiClient(url, apiToken);
}

/** The configuration with which a fixture is both recorded and opened. */
export function fixturePlan(
  directory: string,
  { topology, receiverPort }: Pick<Recording, "topology" | "receiverPort">,
  etcd: EtcdCluster | null,
  env: Readonly<Record<string, string>> = {},
): Omit<ClusterPlan, "agents"> {
  const tokenFile = join(directory, "api.token");
  writeFileSync(tokenFile, apiToken, { mode: 0o600 });
  const daemonsFile = join(directory, "daemons.yaml");
  const daemons = ["sync", "idle"].map((name) => ({ name, command: ["sleep", "1000"] }));
  writeFileSync(daemonsFile, JSON.stringify({ daemons }));
  return {
    servers: serverCounts[topology],
    named: true,
    firstPort: receiverPort + 1,
    serverEnv: {
      ...(topology === "cluster" && { RINGRIFT_ELECTOR: "mesh" }),
      ...(etcd && { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: etcd.members[0]?.url ?? "" }),
    },
    agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "5" },
    ownEnv: (id) => ({
      RINGRIFT_DATA_DIR: join(directory, "data", id),
      RINGRIFT_API_TOKEN_FILE: tokenFile,
      ...(id === "agent-1" && { RINGRIFT_DAEMONS_FILE: daemonsFile }),
      ...env,
    }),
  };
}

export async function callEtcd<Body>({ members }: EtcdCluster, method: string, body: object): Promise<Body> {
  const response = await fetch(`${members[0]?.url}/v3/kv/${method}`, {
    method: "POST",
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Body;
}
