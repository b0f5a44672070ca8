import { expect, it } from "vitest";
import type { AllocatedNode } from "../allocations/allocation-source.ts";
import { nodeSchema } from "./node.ts";
import { allocationsOf } from "./node-allocations.ts";
import { type Pod, podSchema } from "./pod.ts";

const container = (count: number, resource = "gpu"): object => ({
  resources: { limits: { cpu: "8", [`nvidia.com/${resource}`]: String(count) } },
});
const sidecar = { ...container(1), restartPolicy: "Always" };
const pod = (spec: object, uid = "a", labels = {}): Pod =>
  podSchema({ jobLabels: ["run"], workerLabels: [] }).parse({
    metadata: { namespace: "ml", name: `pod-${uid}`, uid, labels },
    spec: { nodeName: "n1", containers: [container(1), {}], ...spec },
  });
const read = (pods: readonly Pod[], labels = {}, ready = "True", unschedulable = false): AllocatedNode =>
  allocationsOf(
    nodeSchema.parse({
      metadata: { name: "n1", labels },
      spec: { unschedulable },
      status: { conditions: [{ type: "Ready", status: ready }] },
    }),
    pods,
  );

it.each([
  [3, { containers: [container(1), container(2)] }],
  [4, { initContainers: [container(4), container(2)] }],
  [2, { initContainers: [sidecar] }],
  [5, { initContainers: [sidecar, container(4), sidecar] }],
])("a pod holds its effective request of %d GPUs", (gpus, spec) => {
  expect(read([pod(spec)])).toMatchObject({ jobs: [{ gpus }], gap: null });
});

it("groups pods into the jobs that agents report", () => {
  const pods = [
    pod({}, "a", { "job-name": "x" }),
    pod({}, "b", { "job-name": "y", run: "x" }),
    pod({}, "c"),
    pod({ containers: [container(0)] }, "d"),
  ];
  expect(read(pods).jobs).toMatchObject([
    { job: { id: "ml/x", name: "ml/x" }, gpus: 2, aliases: ["a", "b"] },
    { job: { id: "c", name: "ml/pod-c" }, gpus: 1 },
  ]);
});

it.each([
  ["mig-3g.40gb", {}, 3 / 7],
  ["gpu", { "nvidia.com/gpu.product": "A100-SXM4-40GB-MIG-1g.5gb" }, 1 / 7],
  ["gpu", { "nvidia.com/gpu.replicas": "4" }, 0.25],
  ["gpu.shared", { "nvidia.com/gpu.replicas": "2" }, 0.5],
])("%s with %j is a share", (resource, labels, gpus) => {
  expect(read([pod({ containers: [container(1, resource)] })], labels)).toMatchObject({
    jobs: [{ gpus }],
    gap: expect.any(String),
  });
});

it.each([
  ["head", "ml/head:29500"],
  ["localhost", "a"],
  ["$(HEAD)", "a"],
])("an unlabeled pod with MASTER_ADDR=%s belongs to job %s", (value, id) => {
  const env = [
    { name: "MASTER_ADDR", value },
    { name: "MASTER_PORT", value: "29500" },
  ];
  expect(read([pod({ containers: [{ ...container(1), env }] })]).jobs).toMatchObject([{ job: { id } }]);
});

it("a resource claim makes the node incomplete", () => {
  expect(read([pod({ containers: [{}], resourceClaims: [{ name: "gpu" }] })]).gap).toContain("Dynamic");
});

it("reads outages from the node's status", () => {
  const nodes = [read([]), read([], {}, "True", true), read([], {}, "Unknown", true)];
  expect(nodes.map(({ outage }) => outage)).toEqual([null, "drained", "down"]);
});

it("a claim that holds no GPU leaves the node complete", () => {
  const daemon = pod({ containers: [{}], resourceClaims: [{ name: "compute-domain-daemon" }] });
  expect(read([daemon, pod({ resourceClaims: [{ name: "channel" }] })]).gap).toBeNull();
});

it("a Slurm worker pod is not an allocation", () => {
  const worker = pod({}, "a", { "nodeset.slinky.slurm.net/pod-name": "pod-a" });
  expect(read([worker])).toMatchObject({ jobs: [], slurmWorkers: ["pod-a"] });
});
