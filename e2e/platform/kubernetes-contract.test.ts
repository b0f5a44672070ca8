import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeRef } from "@ringrift/scheduler/internal";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  connectForTest,
  contractNodes,
  schedulerContract,
} from "../harness/schedulers/scheduler-contract.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-contract-"));
const env = { KUBECONFIG: join(directory, "kubeconfig"), PATH: directory };
const pods = "/api/v1/namespaces/ringrift/pods";
const rulesWithoutWatch = [
  { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "patch"] },
  { apiGroups: [""], resources: ["pods"], verbs: ["list"] },
];
let kubernetes: Kubernetes;

beforeAll(async () => {
  kubernetes = await startKubernetes(directory);
  await kubernetes.writeKubeconfig(env.KUBECONFIG, "ringrift-recovery");
  for (const name of contractNodes)
    await kubernetes.ask("POST", "/api/v1/nodes", {
      metadata: { name },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    });
});
afterAll(async () => {
  await kubernetes?.stop();
  rmSync(directory, { recursive: true, force: true });
});

describe.each([
  ["the current role", {}],
  ["a role that cannot watch", { rules: rulesWithoutWatch }],
])("Kubernetes with %s", (_, patch) => {
  beforeAll(() =>
    kubernetes.ask("PATCH", "/apis/rbac.authorization.k8s.io/v1/clusterroles/ringrift-recovery", patch),
  );
  schedulerContract({
    connect: (ids) => connectForTest(env, ids),
    startJob: async (nodeName, gpus) => {
      const containers = [{ name: "main", image: "none", resources: { limits: { "nvidia.com/gpu": gpus } } }];
      const pod = await kubernetes.ask("POST", pods, {
        metadata: { generateName: "train-" },
        spec: { nodeName, containers },
      });
      return `ringrift/${pod.metadata.name}`;
    },
    pauseJob: (id) => kubernetes.ask("DELETE", id.replace("ringrift", pods)),
    endJobs: () => kubernetes.ask("DELETE", `${pods}?gracePeriodSeconds=0`),
    setDrained: (node, unschedulable) =>
      kubernetes.ask("PATCH", `/api/v1/nodes/${node}`, { spec: { unschedulable } }),
  });
});

it("removing the annotation takes over an automatic cordon, and repeating the cordon does not", async () => {
  const { inventory } = await connectForTest(env, contractNodes);
  const read = async (): Promise<NodeRef> => (await inventory.read("n2")) ?? expect.fail();
  await inventory.drain(await read(), { alert: "k3f9x2m1aa", by: "", reason: "Xid 79" });
  await kubernetes.ask("PATCH", "/api/v1/nodes/n2", { spec: { unschedulable: true } });
  expect((await read()).drain).toMatchObject({ alert: "k3f9x2m1aa" });
  const annotations = { "ringrift.io/drained": null };
  await kubernetes.ask("PATCH", "/api/v1/nodes/n2", { metadata: { annotations } });
  expect((await read()).drain).toMatchObject({ alert: null });
});
