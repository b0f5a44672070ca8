import { TrainingHost } from "@ringrift/local/training-host";
import type { AlertRow } from "@ringrift/protocol";
import type { AlertList, NodeDetail } from "@ringrift/protocol/internal";
import { expect } from "vitest";
import { type Cluster, type Member, startCluster } from "../cluster/cluster.ts";
import { waitFor } from "../cluster/program.ts";

/** The rack of each agent. Two racks are large enough for a shared incident. */
export const racks: readonly string[] = ["r1", "r1", "r1", "r2", "r2", "r2", "r3"];
export const rackNodes: readonly string[] = racks.map((_, index) => `agent-${index + 1}`);

export interface RackCluster extends Cluster {
  readonly hosts: readonly TrainingHost[];
}

/** Three servers, and agents with one GPU each. Only the last one has a manual label, `zone=manual`. */
export async function startRacks(serverEnv: Readonly<Record<string, string>>): Promise<RackCluster> {
  const hosts: TrainingHost[] = [];
  const cluster = await startCluster({
    servers: 3,
    agents: racks.length,
    serverEnv,
    ownEnv: (id) => (id === rackNodes.at(-1) ? { RINGRIFT_LABELS: "zone=manual" } : {}),
    hostOf: (name, directory) => {
      const host = new TrainingHost(directory, { name, gpus: 1, freeGpus: 1 });
      hosts.push(host);
      return host;
    },
  });
  await waitFor("healthy nodes", async () => {
    const { nodes } = await (await leaderOf(cluster)).status();
    return (
      nodes.filter(({ role, state }) => role === "agent" && state === "healthy").length === racks.length ||
      null
    );
  });
  return { ...cluster, hosts };
}

export function leaderOf({ servers }: Cluster): Promise<Member> {
  return waitFor("a leader", () =>
    Promise.any(
      servers.map(async (server) => {
        const { leaderId } = await get<{ leaderId: string | null }>(server, "/v1/leader");
        if (leaderId !== server.id) throw new Error(`${server.id} is a follower.`);
        return server;
      }),
    ),
  );
}

/** Waits until every server has these values of a label, in the order of the agents. */
export async function expectLabel(
  { servers, agents }: Cluster,
  name: string,
  values: readonly unknown[],
): Promise<void> {
  for (const server of servers) {
    const read = async ({ id }: Member): Promise<unknown> =>
      (await get<NodeDetail>(server, `/v1/nodes/${id}`)).node.labels[name];
    await expect.poll(() => Promise.all(agents.map(read))).toEqual(values);
  }
}

/** The firing alerts of these kinds that no other alert explains, sorted by summary. */
export async function topAlerts(cluster: Cluster, ...kinds: string[]): Promise<readonly AlertRow[]> {
  const { alerts } = await get<AlertList>(await leaderOf(cluster), "/v1/alerts");
  return alerts
    .filter(
      ({ kind, state, explainedBy }) => kinds.includes(kind) && state === "firing" && explainedBy === null,
    )
    .sort((a, b) => a.summary.localeCompare(b.summary));
}

/** Scattered ports stay separate, each rack is one alert, and a new leader keeps both although the scheduler is down. */
export async function expectPortIncidents(
  cluster: RackCluster,
  stopScheduler: () => Promise<unknown>,
): Promise<void> {
  const alerts = (): Promise<readonly AlertRow[]> => topAlerts(cluster, "port_down", "shared_fault");
  const names = async (): Promise<string[]> =>
    (await alerts()).map(({ node, summary }) => node ?? summary).sort();
  const incident = (rack: string): string => `mlx5_0 is down on 3 of 3 nodes in rack ${rack}`;
  for (const [failing, expected] of [
    [
      [0, 3, 6],
      ["agent-1", "agent-4", "agent-7"],
    ],
    [
      [1, 2],
      ["agent-4", "agent-7", incident("r1")],
    ],
    [
      [4, 5],
      ["agent-7", incident("r1"), incident("r2")],
    ],
  ] as const) {
    for (const index of failing) cluster.hosts[index]?.setFirstPort(false);
    await expect.poll(names).toEqual(expected);
  }
  const before = (await alerts()).map(({ id, summary }) => ({ id, summary }));
  await stopScheduler();
  const former = await leaderOf(cluster);
  await former.program.kill("SIGKILL");
  const next = await leaderOf(cluster);
  await expect.poll(() => next.program.output()).toContain("Failed to read the topology");
  former.start();
  await expectLabel(cluster, "rack", racks);
  expect(await alerts()).toMatchObject(before);
}

async function get<Body>(server: Member, path: string): Promise<Body> {
  return (await (await fetch(server.url + path)).json()) as Body;
}
