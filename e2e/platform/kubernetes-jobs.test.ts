import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { DrainList } from "@ringrift/protocol/test-kit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { agentIds, nodeEvents, runCli, waitForScheduled } from "../harness/fleet/departures.ts";
import { connectForTest } from "../harness/schedulers/scheduler-contract.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";
import { startSlurm } from "../harness/services/slurm.ts";

const [slinky, training, idle] = ["agent-1", "agent-2", "agent-3"] as const;
const directory = mkdtempSync(join(tmpdir(), "ringrift-kubernetes-jobs-"));
const env = { KUBECONFIG: join(directory, "kubeconfig"), PATH: directory };
const hosts = new Map<string, TrainingHost>();
let kubernetes: Kubernetes;
let cluster: Cluster;
let server: Member;

const kill = (node: string): unknown => cluster.agents.find(({ id }) => id === node)?.program.kill("SIGKILL");
const drains = async (): Promise<unknown> =>
  ((await (await fetch(`${server.url}/v1/drains`)).json()) as DrainList).drains;

beforeAll(async () => {
  kubernetes = await startKubernetes(directory);
  await kubernetes.writeKubeconfig(env.KUBECONFIG, "ringrift-recovery");
  for (const name of [slinky, training, idle])
    await kubernetes.ask("POST", "/api/v1/nodes", {
      metadata: { name },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    });
  const containers = [{ name: "slurmd", image: "none", resources: { limits: { "nvidia.com/gpu": 4 } } }];
  await kubernetes.ask("POST", "/api/v1/namespaces/ringrift/pods", {
    metadata: { name: "slurm-worker-0", labels: { "nodeset.slinky.slurm.net/pod-name": "slurm-worker-0" } },
    spec: { nodeName: slinky, hostname: "worker-0", containers },
  });
  cluster = await startCluster({
    servers: 1,
    agents: 3,
    serverEnv: { ...env, RINGRIFT_SCHEDULER_POLL_INTERVAL: "2s" },
    hostOf: (name, root) => {
      const host = new TrainingHost(root, {
        name,
        gpus: 4,
        jobs: [{ id: 7, name: "train" }],
      });
      if (name !== training) host.endJobs();
      host.setTests({ busGigabytesPerSecond: 240 });
      hosts.set(name, host);
      return host;
    },
  });
  server = cluster.servers[0] as Member;
  await waitForScheduled(server, 3, 3);
});
afterAll(async () => {
  await kubernetes?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it("a crash under a job alerts while Karpenter is draining the node, and an idle node just leaves", async () => {
  await expect.poll(async () => (await runCli(server, "jobs")).output).toContain("train");
  for (const node of [training, idle]) {
    const taints = [{ key: "karpenter.sh/disrupted", effect: "NoSchedule" }];
    await kubernetes.ask("PATCH", `/api/v1/nodes/${node}`, { spec: { taints } });
    cluster.agents.find(({ id }) => id === node)?.program.process.kill("SIGSTOP");
  }
  await expect
    .poll(() => nodeEvents(server, training, "ALERT_FIRING"))
    .toMatchObject([{ kind: "node_down" }]);
  await expect.poll(() => agentIds(server)).toEqual([slinky, training]);
  expect(await nodeEvents(server, idle, "ALERT_FIRING")).toEqual([]);
});

it("without Slurm access, a Slinky node is empty only while its agent confirms it", async () => {
  await expect.poll(async () => (await runCli(server, "usage")).output).toContain("Slurm worker pod");
  const host = hosts.get(slinky) as TrainingHost;
  const step = host.startProcess("slurmstepd", "slurmstepd: [42.batch]");
  expect((await runCli(server, "drain", slinky, "--reason", "fans")).output).toContain(
    "Job 42 is still running",
  );
  await expect.poll(drains).toMatchObject([{ jobs: 1, jobIds: ["42"] }]);
  expect((await runCli(server, "validate", slinky)).output).toContain("must be empty");
  rmSync(join(host.environment().RINGRIFT_HOST_ROOT ?? directory, "proc", String(step)), { recursive: true });
  await expect.poll(drains).toMatchObject([{ jobs: 0 }]);
  expect((await runCli(server, "validate", slinky)).output).toMatch(/passed/i);
  await kill(slinky);
  await expect.poll(drains).toMatchObject([{ jobs: null }]);
});

it("the crashed node stays across a server restart, until it is deleted", async () => {
  await server.program.kill("SIGTERM");
  server.start();
  await new Promise((resolve) => setTimeout(resolve, 15_000));
  await expect.poll(() => agentIds(server)).toEqual([slinky, training]);
  await kubernetes.ask("DELETE", `/api/v1/nodes/${training}`);
  await expect.poll(() => agentIds(server)).toEqual([slinky]);
});

it("with Slurm access, a Slinky node has the jobs and GPUs of its Slurm node", async () => {
  mkdirSync(join(directory, "slurm"));
  const slurm = await startSlurm(join(directory, "slurm"), ["worker-0"], { gpus: 4, isShared: true });
  const connection = await connectForTest({ ...env, ...slurm.env, PATH: process.env.PATH }, [slinky]);
  const jobs = async (): Promise<unknown> => (await connection.inventory.read(slinky))?.drain?.jobs;
  expect(await jobs()).toBeNull();
  await slurm.ask("salloc", "--no-shell", "--gres=gpu:3");
  await slurm.ask("scontrol", "update", "nodename=worker-0", "state=drain", "reason=cordoned");
  expect(await jobs()).toBe(1);
  expect((await connection.allocations([slinky])).nodes.get(slinky)).toMatchObject({
    isComplete: true,
    jobs: [{ job: { kind: "slurm" }, gpus: 3 }],
  });
  await slurm.endJobs();
  await expect.poll(jobs).toBe(0);
});
