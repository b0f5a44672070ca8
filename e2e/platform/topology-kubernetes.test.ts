import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  expectLabel,
  expectPortIncidents,
  type RackCluster,
  rackNodes,
  racks,
  startRacks,
  topAlerts,
} from "../harness/fleet/racks.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-topology-"));
const clusterUuid = "7b968a6d-c8aa-45e1-9e07-e1e51be99c31";
const domains = racks.map((rack) => (rack === "r1" ? clusterUuid : undefined));
let kubernetes: Kubernetes;
let cluster: RackCluster;

function setFabric(values: Readonly<Record<string, string>>): void {
  for (const host of cluster.hosts.slice(0, 3)) host.changeGpu(0, { values });
}

beforeAll(async () => {
  kubernetes = await startKubernetes(directory);
  for (const [index, name] of rackNodes.entries()) {
    const labels = {
      "example.com/rack": racks[index],
      // In a common zone of 6 nodes, any 3 ports would be an incident of the zone.
      "topology.kubernetes.io/zone": index < 3 ? "a" : "b",
      "fabric.topograph.run/tier-1": racks[index],
      "fabric.topograph.run/tier-0": "leaf",
    };
    await kubernetes.ask("POST", "/api/v1/nodes", { metadata: { name, labels } });
  }
  const KUBECONFIG = join(directory, "kubeconfig");
  await kubernetes.writeKubeconfig(KUBECONFIG, "ringrift-recovery");
  cluster = await startRacks({ KUBECONFIG, RINGRIFT_KUBERNETES_TOPOLOGY_LABELS: "rack=example.com/rack" });
});
afterAll(async () => {
  await kubernetes?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it("every server has the labels from Kubernetes and nvidia-smi, and manual ones take precedence", async () => {
  setFabric({ clusterUuid, cliqueId: "1" });
  await expectLabel(cluster, "rack", racks);
  await expectLabel(
    cluster,
    "switch",
    racks.map((rack) => `${rack}/leaf`),
  );
  await expectLabel(cluster, "zone", [..."aaabbb", "manual"]);
  await expectLabel(cluster, "nvlink_domain", domains);
});

it("a port failure is one alert for each rack", async () => {
  await expectPortIncidents(cluster, () => kubernetes.program.kill("SIGKILL"));
});

it("a fabric failure is one alert, and the NVLink domain survives it and a reboot", async () => {
  setFabric({ summary: "Unhealthy" });
  await cluster.agents[0]?.program.kill("SIGTERM");
  cluster.hosts[0]?.reboot();
  cluster.hosts[0]?.setFirstPort(false);
  cluster.agents[0]?.start();
  const summaries = async (): Promise<string[]> =>
    (await topAlerts(cluster, "nvlink_fabric_error", "shared_fault")).flatMap(({ summary }) =>
      summary.includes("mlx5") ? [] : summary,
    );
  await expect.poll(summaries).toEqual([expect.stringMatching(/NVLink.* 3 of 3 nodes/)]);
  await expectLabel(cluster, "nvlink_domain", domains);
});

it("a rack that goes down at once is one alert", async () => {
  for (const { program } of cluster.agents.slice(3, 6)) program.process.kill("SIGSTOP");
  await expect
    .poll(() => topAlerts(cluster, "node_down", "nodes_down_together"))
    .toMatchObject([{ summary: expect.stringContaining("rack r2") }]);
});
