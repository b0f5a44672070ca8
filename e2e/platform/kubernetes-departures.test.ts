import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { agentIds, nodeEvents, runCli, scoresUntil, waitForScheduled } from "../harness/fleet/departures.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";

const managed = ["Scaled", "disrupted", "terminating", "deleted", "dead", "LIVE"];
const ids = [...managed, "unmanaged"];
const directory = mkdtempSync(join(tmpdir(), "ringrift-departures-"));
let kubernetes: Kubernetes;
let cluster: Cluster;
let server: Member;

const path = (id: string): string => `/api/v1/nodes/${id.toLowerCase()}`;
const signal = (id: string, name: NodeJS.Signals): unknown =>
  cluster.agents[ids.indexOf(id)]?.program.process.kill(name);
const taint = (id: string, key: string): Promise<unknown> =>
  kubernetes.ask("PATCH", path(id), { spec: { taints: [{ key, effect: "NoSchedule" }] } });

beforeAll(async () => {
  kubernetes = await startKubernetes(directory);
  for (const id of managed)
    await kubernetes.ask("POST", "/api/v1/nodes", { metadata: { name: id.toLowerCase() } });
  await kubernetes.writeKubeconfig(join(directory, "kubeconfig"), "ringrift-recovery");
  cluster = await startCluster({
    servers: 1,
    agents: ids.length,
    serverEnv: { KUBECONFIG: join(directory, "kubeconfig") },
    ownEnv: (id) => ({ RINGRIFT_NODE_ID: ids[Number(id.replace("agent-", "")) - 1] ?? id }),
  });
  server = cluster.servers[0] as Member;
  await waitForScheduled(server, managed.length, cluster.agents.length);
});
afterAll(async () => {
  await kubernetes?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it("nodes that are scaled down or deleted leave without an alert or a lower score", async () => {
  await taint("Scaled", "ToBeDeletedByClusterAutoscaler");
  await taint("disrupted", "karpenter.sh/disrupted");
  await kubernetes.ask("PATCH", path("terminating"), {
    metadata: { finalizers: ["karpenter.sh/termination"] },
  });
  for (const id of ["terminating", "deleted"]) await kubernetes.ask("DELETE", path(id));
  // The API server responds only after the mesh has declared the nodes down.
  kubernetes.program.process.kill("SIGSTOP");
  setTimeout(() => kubernetes.program.process.kill("SIGCONT"), 6000);
  signal("Scaled", "SIGSTOP");
  signal("disrupted", "SIGTERM");
  signal("terminating", "SIGKILL");
  signal("deleted", "SIGSTOP");
  expect(await scoresUntil(server, 3)).toEqual([100]);
  expect((await server.events()).filter(({ name }) => name === "ALERT_FIRING")).toEqual([]);
});

it("a cordon is found although the node ID has another letter case", async () => {
  await kubernetes.ask("PATCH", path("LIVE"), { spec: { unschedulable: true } });
  await expect.poll(async () => (await runCli(server, "node", "LIVE")).output).toMatch(/drained|cordoned/i);
});

it("nodes that die unannounced alert, and stay while the API server is unreachable", async () => {
  await taint("dead", "DeletionCandidateOfClusterAutoscaler");
  for (const id of ["dead", "unmanaged"]) signal(id, "SIGSTOP");
  for (const id of ["dead", "unmanaged"])
    await expect.poll(() => nodeEvents(server, id, "ALERT_FIRING")).toMatchObject([{ kind: "node_down" }]);
  kubernetes.program.process.kill("SIGSTOP");
  await expect
    .poll(() => server.program.output())
    .toContain("Cannot detect planned departures in Kubernetes");
  kubernetes.program.process.kill("SIGCONT");
  expect(await agentIds(server)).toEqual(["LIVE", "dead", "unmanaged"]);
});

it("a later deletion resolves the alert, even if the server was stopped at the time", async () => {
  await server.program.kill("SIGKILL");
  await kubernetes.ask("DELETE", path("dead"));
  server.start();
  await expect
    .poll(() => nodeEvents(server, "dead", "ALERT_RESOLVED"))
    .toMatchObject([{ reason: "The node was deleted from Kubernetes." }]);
  expect(await agentIds(server)).toEqual(["LIVE", "unmanaged"]);
  expect((await runCli(server, "alerts", "--since", "1h", "--node", "dead")).output).toContain(
    "not responding",
  );
});
