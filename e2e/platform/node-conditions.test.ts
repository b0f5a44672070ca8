import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { repository } from "../harness/releases/release.ts";
import { condaPrograms } from "../harness/services/conda.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";

type Condition = Readonly<Record<string, string>>;

const folder = mkdtempSync(join(tmpdir(), "ringrift-conditions-"));
const type = "RingRiftDrainRecommended";
const agentId = "GPU-1.example.com";
const ready: Condition = { type: "Ready", status: "True" };
const slowly = { interval: 1000 } as const;
let kubernetes: Kubernetes;
let cluster: Cluster;
let host: TrainingHost;

function run(program: string, args: readonly string[], input = ""): string {
  return execFileSync(join(condaPrograms("kubernetes"), program), args, {
    cwd: repository,
    env: { HOME: folder },
    encoding: "utf8",
    maxBuffer: 64e6,
    input,
  });
}

function kubectl(command: string, input = ""): string {
  const { url, authority } = kubernetes;
  const access = [
    `--server=${url}`,
    `--certificate-authority=${authority.file("authority")}`,
    `--client-certificate=${authority.file("admin")}`,
    `--client-key=${authority.file("admin-key")}`,
  ];
  return run("kubectl", [...access, ...command.split(" ")], input);
}

async function conditionsOf(name: string): Promise<readonly Condition[]> {
  return (await kubernetes.ask("GET", `/api/v1/nodes/${name}`)).status.conditions ?? [];
}

async function condition(): Promise<Condition | undefined> {
  return (await conditionsOf("gpu-1")).find((each) => each.type === type);
}

function leader(): Promise<Member> {
  return waitFor("a leader", async () => {
    for (const server of cluster.servers)
      if ((await server.status(2_000).catch(() => null))?.cluster.leaderId === server.id) return server;
    return null;
  });
}

const logs = (): string => cluster.servers.map(({ program }) => program.output()).join("");

beforeAll(async () => {
  kubernetes = await startKubernetes(folder);
  const template =
    "template ringrift deploy/kubernetes --namespace=ringrift --set=servers.nodeConditions=true --show-only=templates/rights.yaml";
  kubectl("apply --filename -", run("helm", template.split(" ")));
  const create = (name: string, ...conditions: readonly Condition[]): Promise<unknown> =>
    kubernetes.ask("POST", "/api/v1/nodes", { metadata: { name }, status: { conditions } });
  // These fill the first page of the list.
  for (let index = 0; index < 100; index += 1) await create(`cpu-${index}`, ready);
  await create("gpu-1", ready);
  await create("forgotten", ready, { type, status: "True" });
  const kubeconfig = join(folder, "kubeconfig");
  await kubernetes.writeKubeconfig(kubeconfig, "ringrift");
  cluster = await startCluster({
    servers: 3,
    agents: 1,
    serverEnv: { KUBECONFIG: kubeconfig, PATH: folder, RINGRIFT_KUBERNETES_CONDITIONS: "true" },
    agentEnv: { RINGRIFT_NODE_ID: agentId },
    hostOf: (name, directory) => {
      host = new TrainingHost(directory, { name, gpus: 2, processes: 0 });
      return host;
    },
  });
});

afterAll(async () => {
  await cluster?.stop();
  await kubernetes?.stop();
  rmSync(folder, { recursive: true, force: true });
});

it("publishes a lost GPU with the chart's permissions", async () => {
  await expect.poll(condition, slowly).toMatchObject({ status: "False" });
  host.begin("lost", [1]);
  await expect.poll(condition, slowly).toMatchObject({ status: "True", reason: "GpuLost" });
  await expect
    .poll(() => kubectl("describe node gpu-1"), slowly)
    .toMatch(/Warning +GpuLost .* ringrift +GPU 1 /);
});

it("removes the condition from a node that no server knows", async () => {
  await expect.poll(() => conditionsOf("forgotten"), slowly).toMatchObject([ready]);
  expect(await conditionsOf("cpu-0")).toMatchObject([ready]);
});

it("continues on the next leader without a second Event, and clears with the fault", async () => {
  const rejectedEvent = /^apiserver_request_total\{code="409".*resource="events".* [1-9]/m;
  const metrics = (): string => kubectl("get --raw /metrics");
  const before = await condition();
  await (await leader()).program.kill("SIGKILL");
  await expect.poll(() => rejectedEvent.test(metrics()), slowly).toBe(true);
  expect(await condition()).toMatchObject({ status: "True", lastTransitionTime: before?.lastTransitionTime });
  host.repair();
  await expect.poll(condition, slowly).toMatchObject({ status: "False" });
  expect(kubectl("describe node gpu-1").match(/GpuLost/g)).toHaveLength(1);
  expect(logs()).not.toContain("in Kubernetes:");
});

it("keeps alerting while the API server hangs, reports that, and catches up", async () => {
  const { url } = await leader();
  const alerts = async (): Promise<string> => await (await fetch(`${url}/v1/alerts`)).text();
  kubernetes.program.process.kill("SIGSTOP");
  try {
    host.begin("lost", [0]);
    await expect.poll(alerts, slowly).toContain("GPU 0 ");
    await expect.poll(alerts, slowly).toContain("Kubernetes node conditions or Events are failing");
  } finally {
    kubernetes.program.process.kill("SIGCONT");
  }
  await expect.poll(condition, slowly).toMatchObject({ status: "True" });
  expect(logs().match(/in Kubernetes:/g)).toHaveLength(1);
});

it("removes the condition from a retired node", async () => {
  const response = await fetch(`${(await leader()).url}/v1/nodes/${agentId}/retire`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: "{}",
  });
  expect(response.status, await response.text()).toBe(200);
  await expect.poll(() => conditionsOf("gpu-1"), slowly).toMatchObject([ready]);
});
