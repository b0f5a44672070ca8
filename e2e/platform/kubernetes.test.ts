import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, request } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DrainResponse } from "@ringrift/protocol/internal";
import type { DrainList } from "@ringrift/protocol/test-kit";
import { findSchedulers } from "@ringrift/recovery";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { type Kubernetes, type KubernetesObject, startKubernetes } from "../harness/services/kubernetes.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-kubernetes-"));
const kubeconfig = join(folder, "kubeconfig");
const account = "ringrift-recovery";
let kubernetes: Kubernetes;
let cluster: Cluster;

beforeAll(async () => {
  kubernetes = await startKubernetes(folder);
  await kubernetes.writeKubeconfig(kubeconfig, account);
  // An empty PATH: this machine may have a Slurm as well.
  cluster = await startCluster({
    servers: 1,
    agents: 3,
    serverEnv: { KUBECONFIG: kubeconfig, PATH: folder },
  });
  for (const { id } of cluster.agents)
    await kubernetes.ask("POST", "/api/v1/nodes", {
      // Without a label, Kubernetes does not note who changes the first of them.
      metadata: { name: id, labels: id === "agent-1" ? {} : { "kubernetes.io/hostname": id } },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    });
  const owner = { apiVersion: "apps/v1", kind: "DaemonSet", name: "exporter", uid: "1" };
  await startPod("agent-1", "train-0", "Running");
  await startPod("agent-1", "train-1", "Succeeded");
  await startPod("agent-1", "exporter", "Running", [owner]);
  await waitFor("three agents", async () => {
    const { nodes } = await server().status();
    return nodes.filter(({ id, state }) => id.startsWith("agent") && state === "healthy").length === 3
      ? true
      : null;
  });
});
afterAll(async () => {
  await cluster?.stop();
  await kubernetes?.stop();
  rmSync(folder, { recursive: true, force: true });
});

function server(): Cluster["servers"][number] {
  const [first] = cluster.servers;
  if (first === undefined) throw new Error("there is no server");
  return first;
}

async function startPod(node: string, name: string, phase: string, owners: object[] = []): Promise<void> {
  const path = "/api/v1/namespaces/ringrift/pods";
  const containers = [{ name: "main", image: "none" }];
  const metadata = { name, ownerReferences: owners };
  await kubernetes.ask("POST", path, { metadata, spec: { nodeName: node, containers } });
  await kubernetes.ask("PATCH", `${path}/${name}/status`, { status: { phase } });
}

const nodeOf = (id: string): Promise<KubernetesObject> => kubernetes.ask("GET", `/api/v1/nodes/${id}`);
/** What `kubectl cordon` and `kubectl uncordon` do. */
const kubectl = (id: string, unschedulable: true | null): Promise<KubernetesObject> =>
  kubernetes.ask("PATCH", `/api/v1/nodes/${id}`, { spec: { unschedulable } });

async function order(id: string, what: "drain" | "undrain", body: object = {}): Promise<Response> {
  return await fetch(`${server().url}/v1/nodes/${id}/${what}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
  });
}

/** Orders it with a yes to all questions. */
async function ordered(id: string, what: "drain" | "undrain", reason = "new fans"): Promise<DrainResponse> {
  const answer = await order(id, what, what === "drain" ? { reason, by: "anna", confirmed: true } : {});
  const text = await answer.text();
  expect(answer.status, text).toBe(200);
  return JSON.parse(text) as DrainResponse;
}

async function access(): Promise<DrainList["schedulers"]> {
  return ((await (await fetch(`${server().url}/v1/drains`)).json()) as DrainList).schedulers;
}

it("the role of deploy/kubernetes is enough, and without it the server says what is missing", async () => {
  expect(await access()).toEqual([{ scheduler: "kubernetes", problem: null, nextStep: null }]);
  await kubernetes.ask("POST", "/api/v1/namespaces/ringrift/serviceaccounts", {
    metadata: { name: "other" },
  });
  await kubernetes.writeKubeconfig(kubeconfig, "other");
  // A request can share a read of the kubeconfig that began before the change.
  await expect.poll(access, { timeout: 30_000 }).toEqual([
    {
      scheduler: "kubernetes",
      problem: expect.stringContaining("get nodes, list nodes, patch nodes, list pods"),
      nextStep: expect.stringContaining("ringrift-recovery"),
    },
  ]);
  const refused = await order("agent-1", "drain");
  expect([refused.status, await refused.text()]).toEqual([409, expect.stringContaining("ringrift-recovery")]);
  await kubernetes.writeKubeconfig(kubeconfig, account);
  await expect.poll(access, { timeout: 30_000 }).toMatchObject([{ problem: null }]);
});

it("a drain cordons the node and leaves its pods, and an undrain takes back both marks", async () => {
  const drained = await ordered("agent-1", "drain");
  expect(drained).toMatchObject({
    changed: true,
    drain: { node: "agent-1", by: "anna", reason: "new fans", jobs: 1, jobIds: ["ringrift/train-0"] },
  });
  expect((await nodeOf("agent-1")).spec.unschedulable).toBe(true);
  expect(await kubernetes.ask("GET", "/api/v1/namespaces/ringrift/pods/train-0")).toMatchObject({
    metadata: expect.not.objectContaining({ deletionTimestamp: expect.anything() }),
    status: { phase: "Running" },
  });
  expect(await ordered("agent-1", "drain", "again")).toEqual({ ...drained, changed: false });
  expect(await ordered("agent-1", "undrain")).toMatchObject({ changed: true, drain: null });
  const { metadata, spec } = await nodeOf("agent-1");
  expect([spec.unschedulable, metadata.annotations]).toEqual([undefined, undefined]);
});

it("a node that somebody else cordoned stays as it is, also where an uncordon has left our mark", async () => {
  await ordered("agent-2", "drain");
  await kubectl("agent-2", null);
  for (const id of ["agent-2", "agent-3"]) {
    const before = await kubectl(id, true);
    expect(await ordered(id, "drain")).toMatchObject({
      changed: false,
      drain: { by: "kubectl", reason: "" },
    });
    expect((await nodeOf(id)).metadata.resourceVersion).toBe(before.metadata.resourceVersion);
    expect(await ordered(id, "undrain")).toMatchObject({ changed: true, drain: null });
  }
});

it("a node that is not ready is not said to get jobs", async () => {
  const setReady = (status: string): Promise<unknown> =>
    kubernetes.ask("PATCH", "/api/v1/nodes/agent-3/status", {
      status: { conditions: [{ type: "Ready", status, message: "Kubelet stopped posting node status." }] },
    });
  await setReady("Unknown");
  expect((await ordered("agent-3", "undrain")).drain).toMatchObject({
    state: "not ready",
    reason: expect.stringContaining("Kubelet"),
  });
  await setReady("True");
  expect(await ordered("agent-3", "undrain")).toMatchObject({ changed: false, drain: null });
});

it("a change that comes first wins, unless it has nothing to do with the drain", async () => {
  let first: () => Promise<unknown> = async () => undefined;
  const file = (name: string): Buffer => readFileSync(kubernetes.authority.file(name));
  const between = createServer({ cert: file("api"), key: file("api-key") }, async (question, answer) => {
    const { method = "", url = "", headers } = question;
    const act = first;
    if (method === "PATCH") {
      first = async () => undefined;
      await act();
    }
    const passed = request(kubernetes.url + url, { method, headers, ca: file("authority") }, (from) => {
      answer.writeHead(from.statusCode ?? 0, from.headers);
      from.pipe(answer);
    });
    question.pipe(passed);
  });
  await new Promise<void>((resolve) => between.listen(0, "127.0.0.1", resolve));
  const { port } = between.address() as AddressInfo;
  await kubernetes.writeKubeconfig(kubeconfig, account, `https://127.0.0.1:${port}`);

  first = () => kubectl("agent-3", true);
  const refused = await order("agent-3", "drain", { confirmed: true });
  expect([refused.status, await refused.text()]).toEqual([
    409,
    expect.stringContaining("modified concurrently"),
  ]);
  expect(await ordered("agent-3", "drain")).toMatchObject({ changed: false, drain: { by: "kubectl" } });

  // The kubelet writes now and then.
  first = () => kubernetes.ask("PATCH", "/api/v1/nodes/agent-2/status", { status: { phase: "Running" } });
  expect(await ordered("agent-2", "drain")).toMatchObject({ changed: true, drain: { by: "anna" } });
  between.close();
  between.closeAllConnections();
  await kubernetes.writeKubeconfig(kubeconfig, account);
});

it("only a ready node without a cordon is in service", async () => {
  for (const [name, status] of [
    ["ready", "True"],
    ["cordoned", "True"],
    ["unreachable", "Unknown"],
  ])
    await kubernetes.ask("POST", "/api/v1/nodes", {
      metadata: { name },
      spec: { unschedulable: name === "cordoned" },
      status: { conditions: [{ type: "Ready", status }] },
    });
  const scheduler = findSchedulers({ KUBECONFIG: kubeconfig, PATH: folder }).at(-1);
  await expect
    .poll(() => scheduler?.inService?.(["Ready", "cordoned", "unreachable", "absent"]), { timeout: 10_000 })
    .toEqual(["Ready"]);
});

it("an API server that hangs is an error after ten seconds, and the next drain works", async () => {
  kubernetes.program.process.kill("SIGSTOP");
  const refused = await order("agent-1", "drain");
  kubernetes.program.process.kill("SIGCONT");
  expect([refused.status, await refused.text()]).toEqual([409, expect.stringContaining("request timed out")]);
  expect(await ordered("agent-1", "drain")).toMatchObject({ changed: true });
});
