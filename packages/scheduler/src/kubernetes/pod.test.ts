import { expect, it } from "vitest";
import { type Pod, podSchema } from "./pod.ts";

const slinky = { "nodeset.slinky.slurm.net/pod-name": "worker-0" };
const parse = (metadata: object, spec: object = {}, states: readonly string[] = []): Pod =>
  podSchema({ jobLabels: [], workerLabels: ["app=slurmd", "nodeset"] }).parse({
    metadata: { name: "worker-0", ...metadata },
    spec: { nodeName: "n1", ...spec },
    status: { conditions: states.map((state) => ({ type: `SlurmNodeState${state}`, status: "True" })) },
  });

it.each([
  [{ ownerReferences: [{ kind: "Job" }] }, true, false],
  [{ labels: { app: "slurmctld" } }, true, false],
  [{ ownerReferences: [{ kind: "DaemonSet" }] }, false, false],
  [{ annotations: { "kubernetes.io/config.mirror": "x" } }, false, false],
  [{ labels: slinky }, false, true],
  [{ labels: { nodeset: "" } }, false, true],
  [{ labels: { app: "slurmd" }, ownerReferences: [{ kind: "DaemonSet" }] }, false, true],
])("a pod with %j is a job: %s, a Slurm worker: %s", (metadata, isJob, isWorker) => {
  const pod = parse(metadata);
  expect([pod.isJob, pod.worker !== null]).toEqual([isJob, isWorker]);
});

it.each([
  [{}, "worker-0"],
  [{ hostname: "gpu-0" }, "gpu-0"],
  [{ hostname: "gpu-0", hostNetwork: true }, "n1"],
])("a worker with %j is the Slurm node %s", (spec, name) => {
  expect(parse({ labels: slinky }, spec).worker?.slurmName).toBe(name);
});

it.each([
  [[], false],
  [["Idle", "Drain"], false],
  [["Idle"], true],
  [["Mixed", "Drain"], true],
  [["Idle", "Drain", "Completing"], true],
])("a worker in the states %j is active: %s", (states, isActive) => {
  expect(parse({ labels: slinky }, {}, states).worker?.isActive).toBe(isActive);
});
