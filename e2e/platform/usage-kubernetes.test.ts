import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { nextInterval, readUsage } from "../harness/cluster/usage-reads.ts";
import { render } from "../harness/pods/chart.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";

const gpus = 4;
const [shared, claimed, cordoned] = ["agent-1", "agent-2", "agent-3"] as const;
const pods = "/api/v1/namespaces/ml/pods";
const directory = mkdtempSync(join(tmpdir(), "ringrift-usage-"));
const kubeconfig = join(directory, "kubeconfig");
let kubernetes: Kubernetes;
let cluster: Cluster;
let server: Member;

async function createPod(name: string, count: number, spec = {}, labels = {}): Promise<string> {
  const containers = [{ name: "main", image: "none", resources: { limits: { "nvidia.com/gpu": count } } }];
  const pod = { metadata: { name, labels }, spec: { nodeName: shared, containers, ...spec } };
  return (await kubernetes.ask("POST", pods, pod)).metadata.uid;
}

/** Moves the simulated host's Slurm processes into a pod. */
function moveToPod(root: string, name: string, uid: string): void {
  mkdirSync(join(root, `var/log/pods/ml_${name}_${uid}`), { recursive: true });
  for (const pid of readdirSync(join(root, "proc")))
    if (/^100\d\d$/.test(pid))
      writeFileSync(join(root, "proc", pid, "cgroup"), `0::/kubepods/pod${uid}/main\n`);
}

beforeAll(async () => {
  kubernetes = await startKubernetes(directory);
  await kubernetes.createRbac(render("--namespace=ringrift", "--show-only=templates/rights.yaml"));
  await kubernetes.writeKubeconfig(kubeconfig, "ringrift");
  await kubernetes.ask("POST", "/api/v1/namespaces", { metadata: { name: "ml" } });
  for (const name of [shared, claimed, cordoned])
    await kubernetes.ask("POST", "/api/v1/nodes", {
      metadata: { name },
      spec: { unschedulable: name === cordoned },
    });
  // These fill the first page of the list.
  for (let index = 0; index < 250; index += 1) await createPod(`a-${index}`, 0);
  const uid = await createPod("train-0", 2, {}, { run: "train" });
  await createPod("notebook", 1);
  await createPod("pending", 1, { nodeName: "" });
  await createPod("done", 1);
  await kubernetes.ask("PATCH", `${pods}/done/status`, { status: { phase: "Succeeded" } });
  await createPod("dra", 0, {
    nodeName: claimed,
    resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }],
  });
  cluster = await startCluster({
    servers: 1,
    agents: 3,
    serverEnv: { KUBECONFIG: kubeconfig, RINGRIFT_JOB_LABELS: "run" },
    hostOf: (name, root) => {
      const host = new TrainingHost(root, { name, gpus, freeGpus: name === shared ? gpus - 1 : gpus });
      moveToPod(root, "train-0", uid);
      return host;
    },
  });
  server = cluster.servers[0] as Member;
});
afterAll(async () => {
  await kubernetes?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it("the chart's default permissions distinguish idle, free, claimed and cordoned GPUs", async () => {
  await expect
    .poll(() => nextInterval(server, "node"))
    .toEqual({
      [shared]: { inUse: 1, idle: 2, free: 1 },
      [claimed]: { unknown: 4 },
      [cordoned]: { unavailable: 4 },
    });
});

it("a pod that the agent reports by UID is charged to its job and namespace", async () => {
  const [jobs, users] = await Promise.all([nextInterval(server, "job"), nextInterval(server, "user")]);
  expect(jobs).toEqual({ "ml/train": { inUse: 1, idle: 1 }, "ml/notebook": { idle: 1 } });
  expect(Object.entries(users)).toEqual([[expect.stringContaining("ml"), { inUse: 1, idle: 2 }]]);
});

it("a server without permission explains how to grant it", async () => {
  await kubernetes.writeKubeconfig(kubeconfig, "ringrift-agent");
  await expect.poll(async () => (await nextInterval(server, "node"))[shared]).toEqual({ inUse: 1, free: 3 });
  expect(JSON.stringify((await readUsage(server)).notes)).toContain("servers.readPods");
  await kubernetes.writeKubeconfig(kubeconfig, "ringrift");
  await expect.poll(async () => (await nextInterval(server, "node"))[shared]?.idle).toBe(2);
});

it("GPUs without a process are unknown, not free, while the API server is down", async () => {
  await kubernetes.program.kill("SIGKILL");
  await expect
    .poll(async () => (await nextInterval(server, "node"))[shared])
    .toEqual({ inUse: 1, unknown: 3 });
});
