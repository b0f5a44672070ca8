import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import type { ScheduledNode } from "../adapter.ts";
import { ApiServer } from "./api-server.test.kit.ts";
import { createKubernetes } from "./kubernetes.ts";

const cordonedAt = "2026-12-22T21:30:00Z";
const order = { alert: "k3f9x2m1aa", by: "", reason: "Xid 79" };
const mark = "ringrift:k3f9x2m1aa Xid 79";
const pod = { metadata: { name: "train-0" }, spec: { nodeName: "gpu-1" } };

/** @param manager Who cordoned it, or null. */
function nodeObject(manager: string | null, reason: string = mark, name: string = "gpu-1") {
  const managedFields =
    manager === null ? [] : [{ manager, fieldsV1: { "f:spec": { "f:unschedulable": {} } } }];
  const annotations = { "ringrift.io/drained": `${cordonedAt} ${reason}` };
  return {
    metadata: { name, uid: "uid-1", resourceVersion: "7", annotations, managedFields },
    spec: { unschedulable: manager !== null },
    status: {
      conditions: [
        { type: "DiskPressure", status: "False" },
        { type: "Ready", status: "True" },
      ],
    },
  };
}

/** The adapter on a simulated API server. */
function kubernetesWith(...nodes: object[]) {
  const api: ApiServer = Object.assign(new ApiServer(), { nodes, mayWatch: false });
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.parse(cordonedAt) + 10_000);
  const kubernetes = createKubernetes({}, api.polling);
  return { api, clock, kubernetes, read: async () => (await kubernetes.look("gpu-1")) as ScheduledNode };
}

it("cordons and uncordons only the version of the node that it has read", async () => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject(null));
  await kubernetes.drain(await read(), order);
  api.nodes = [nodeObject("ringrift")];
  await kubernetes.undrain(await read());
  expect(api.patches).toMatchObject([
    { metadata: { uid: "uid-1", resourceVersion: "7" }, spec: { unschedulable: true } },
    {
      metadata: { resourceVersion: "7", annotations: { "ringrift.io/drained": null } },
      spec: { unschedulable: null },
    },
  ]);
});

it.each([
  ["drain", "cordoned with kubectl", [nodeObject("kubectl")]],
  ["drain", "drained by an operator", [nodeObject("ringrift", "new fans (by anna)")]],
  ["drain", "deleted", []],
  ["undrain", "cordoned with kubectl", [nodeObject("kubectl")]],
  ["undrain", "drained by an operator", [nodeObject("ringrift", "new fans (by anna)")]],
  ["undrain", "drained for another alert", [nodeObject("ringrift", "ringrift:otherxxxxx Xid 79")]],
  ["undrain", "deleted", []],
] as const)("does not %s a node that was %s before or during the patch", async (action, _, changed) => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject(action === "drain" ? null : "ringrift"));
  const found = await read();
  api.hasConflict = () => {
    Object.assign(api, { nodes: changed, hasConflict: () => false });
    return true;
  };
  for (const moment of ["during", "before"])
    await expect(kubernetes[action](found, order as never), moment).rejects.toMatchObject({
      code: "NODE_CHANGED",
    });
  expect(api.patches).toEqual([]);
});

it.each([
  [4, "fulfilled"],
  [5, "rejected"],
])("after %d conflicts with unrelated changes, a drain is %s", async (conflicts, status) => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject(null));
  let attempts = 0;
  api.hasConflict = () => ++attempts <= conflicts;
  expect(await Promise.allSettled([kubernetes.drain(await read(), order)])).toMatchObject([{ status }]);
});

it("serves polls from the watch, but never a fresh read or a list that predates its own change", async () => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject(null));
  api.mayWatch = true;
  await kubernetes.allocations?.();
  await nextTurn();
  await kubernetes.drain(await read(), order);
  api.nodes = [nodeObject("ringrift")];
  expect(await kubernetes.drains()).toHaveLength(1);
  expect(api.lists.splice(0).at(-1)).toBe("/api/v1/nodes?fieldSelector=spec.unschedulable=true");
  api.watches.nodes?.send("MODIFIED", nodeObject("ringrift"), "7");
  api.pods = [pod];
  expect(await kubernetes.drains()).toMatchObject([{ jobs: 0 }]);
  await Promise.all([kubernetes.allocations?.(), kubernetes.nodeNames?.(), kubernetes.nodeApi.list()]);
  expect(api.lists).toEqual([]);
  expect((await read()).drain?.jobs).toBe(1);
});

it.each([
  ["no pods", 0, []],
  ["a pod", 1, [pod]],
  ["a failed pod listing", null, null],
  [
    "an unconfirmed Slurm worker",
    null,
    [{ metadata: { name: "w", labels: { "nodeset.slinky.slurm.net/pod-name": "w" } } }],
  ],
])("with %s, the job count is %s", async (_, jobs, pods) => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject("ringrift"));
  api.pods = pods;
  expect([(await read()).drain, ...(await kubernetes.drains())]).toMatchObject([{ jobs }, { jobs }]);
});

it("a fresh read bypasses the API server's cache, and names only the first jobs", async () => {
  const { api, read } = kubernetesWith(nodeObject("ringrift"));
  api.pods = Array.from({ length: 30 }, () => ({ metadata: { name: "x".repeat(200) } }));
  const { drain } = await read();
  expect([drain?.jobs, drain?.jobIds.length, drain?.jobIds[0]?.length]).toEqual([30, 8, 100]);
  expect(api.lists).toEqual([
    "/api/v1/pods?fieldSelector=spec.nodeName=gpu-1,status.phase!=Succeeded,status.phase!=Failed",
  ]);
});

it("does not list a node as empty within 10 s of its cordon", async () => {
  const { clock, kubernetes } = kubernetesWith(nodeObject("ringrift"));
  clock.mockReturnValue(Date.parse(cordonedAt) + 9999);
  expect(await kubernetes.drains()).toMatchObject([{ jobs: null }]);
});

it("counts the jobs of 20 nodes, repairs first, and leaves the other counts unknown", async () => {
  const others = Array.from({ length: 20 }, (_, index) => nodeObject("ringrift", mark, `other-${index}`));
  const { kubernetes } = kubernetesWith(
    ...others,
    nodeObject("ringrift", "ringrift-repair:k3f9x2m1aa:0badcafe"),
  );
  expect(await kubernetes.drains()).toHaveLength(21);
  expect((await kubernetes.drains()).filter(({ jobs }) => jobs !== 0)).toMatchObject([
    { node: "other-19", jobs: null },
  ]);
});

it.each([
  ["True", false],
  ["False", true],
  ["Unknown", true],
  [null, true],
])("a node whose Ready condition is %s is down: %s", async (status, isDown) => {
  const node = nodeObject(null);
  node.status.conditions.splice(1, 1, ...(status === null ? [] : [{ type: "Ready", status }]));
  const found = await kubernetesWith(node).read();
  expect([found.isDown, found.down?.alert]).toEqual([isDown, isDown && status !== null ? null : undefined]);
});

it("a fresh read sees an uncordon during its job count", async () => {
  const { api } = kubernetesWith(nodeObject("ringrift"));
  api.pods = [{ metadata: { name: "worker", labels: { slurmd: "" } } }];
  const countWorkerJobs = async () => {
    api.nodes = [nodeObject(null)];
    return { jobs: 0, jobIds: [] };
  };
  const kubernetes = createKubernetes({}, { workerLabels: ["slurmd"], countWorkerJobs });
  expect(await kubernetes.look("gpu-1")).toMatchObject({ drain: null });
});

it("replaces the mark of an automatic cordon with an operator's reason", async () => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject("ringrift"));
  await kubernetes.drain(await read(), { alert: null, by: "anna", reason: "new fans" });
  const annotations = { "ringrift.io/drained": expect.stringMatching(/Z new fans \(by anna\)$/) };
  expect(api.patches).toMatchObject([{ metadata: { annotations }, spec: { unschedulable: true } }]);
});
