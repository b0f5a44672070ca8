import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { runCli, waitForScheduled } from "../harness/fleet/departures.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";

const ids = ["Broken", "second", "third", "joining", "scaled", "cordoned"];
const directory = mkdtempSync(join(tmpdir(), "ringrift-scheduler-alerts-"));
const rules = `faults:
  scheduler_unresponsive: { after: 3s }
  node_out_of_service: { after: 3s }
  nodes_out_of_service: { after: 3s }
  gpu_lost: { recovery: act }
capacity: { plannedReasons: "cordoned*" }
`;
const slowly = { timeout: 120_000, interval: 1000 };
let kubernetes: Kubernetes;
let cluster: Cluster;
let server: Member;

const path = (id: string): string => `/api/v1/nodes/${id.toLowerCase()}`;
function setReady(id: string, isReady: boolean): Promise<unknown> {
  const lastTransitionTime = new Date().toISOString().replace(/\.\d+/, "");
  const status = isReady ? { status: "True" } : { status: "False", message: "container runtime is down" };
  const conditions = [{ type: "Ready", lastTransitionTime, ...status }];
  return kubernetes.ask("PATCH", `${path(id)}/status`, { status: { conditions } });
}
const openAlerts = async (): Promise<string[]> =>
  ((await server.status()).alerts ?? [])
    .filter(({ state, explainedBy }) => state === "firing" && explainedBy === null)
    .map(({ severity, node, summary }) => `${severity} ${node ?? "cluster"}: ${summary}`);

beforeAll(async () => {
  kubernetes = await startKubernetes(directory);
  for (const id of ids) {
    await kubernetes.ask("POST", "/api/v1/nodes", { metadata: { name: id.toLowerCase() } });
    await setReady(id, id !== "joining");
  }
  await kubernetes.writeKubeconfig(join(directory, "kubeconfig"), "ringrift-recovery");
  writeFileSync(join(directory, "rules.yaml"), rules);
  cluster = await startCluster({
    servers: 1,
    agents: ids.length,
    serverEnv: {
      KUBECONFIG: join(directory, "kubeconfig"),
      RINGRIFT_RULES_FILE: join(directory, "rules.yaml"),
    },
    ownEnv: (id) => ({ RINGRIFT_NODE_ID: ids[Number(id.replace("agent-", "")) - 1] ?? id }),
  });
  server = cluster.servers[0] as Member;
  await waitForScheduled(server, ids.length, ids.length);
});
afterAll(async () => {
  kubernetes?.program.process.kill("SIGCONT");
  await kubernetes?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it("a NotReady node raises a warning, unless it is joining, leaving or cordoned for a planned reason", async () => {
  const taints = [{ key: "ToBeDeletedByClusterAutoscaler", effect: "NoSchedule" }];
  await kubernetes.ask("PATCH", path("scaled"), { spec: { taints } });
  await kubernetes.ask("PATCH", path("cordoned"), { spec: { unschedulable: true } });
  for (const id of ["scaled", "cordoned", "Broken"]) await setReady(id, false);
  await expect
    .poll(openAlerts, slowly)
    .toEqual(["warning Broken: out of service in Kubernetes: NotReady (container runtime is down)"]);
  expect((await runCli(server, "node", "Broken")).output).toContain("kubectl describe node Broken");
  expect((await runCli(server, "check", "node", "Broken")).output).toContain("NODE WARNING");
});

it("many NotReady nodes are one critical alert", async () => {
  for (const id of ["second", "third"]) await setReady(id, false);
  await expect
    .poll(openAlerts, slowly)
    .toEqual([
      expect.stringMatching(/^critical cluster: 3 of 6 nodes out of service in Kubernetes: NotReady/),
    ]);
  expect((await runCli(server, "check", "cluster")).output).toMatch(
    /CLUSTER CRITICAL.*3 of 6 nodes out of service/,
  );
});

it("an API server that hangs raises an alert, resolves none, and is named by commands", async () => {
  kubernetes.program.process.kill("SIGSTOP");
  const commands = [["drain", "--yes", "--reason", "test"], ["undrain"], ["repair", "--yes"], ["validate"]];
  for (const { output } of await Promise.all(commands.map((words) => runCli(server, ...words, "second"))))
    expect(output).toMatch(/Kubernetes at \S+ is unreachable/);
  await expect.poll(openAlerts, slowly).toContain("critical cluster: Kubernetes is not responding");
  expect(await openAlerts()).toHaveLength(2);
  expect((await runCli(server, "automation")).output).toContain("cannot act: Kubernetes is not responding");
});

it("the alerts resolve once the API server responds, and a deleted node has not recovered", async () => {
  kubernetes.program.process.kill("SIGCONT");
  for (const id of ["second", "third"]) await setReady(id, true);
  await kubernetes.ask("DELETE", path("Broken"));
  await expect.poll(openAlerts, slowly).toEqual([]);
  const { alerts = [] } = await server.status();
  expect(alerts.map(({ node, kind, resolution }) => `${node ?? kind} ${resolution}`).sort()).toEqual([
    "Broken removed",
    "nodes_out_of_service removed",
    "scheduler_unresponsive recovered",
    "second recovered",
    "third recovered",
  ]);
});
