import * as client from "@ringrift/kubernetes-client";
import { afterEach, expect, it, vi } from "vitest";
import type { ScheduledNode } from "../work-scheduler.ts";
import { createKubernetes } from "./kubernetes.ts";

const cordonedAt = "2026-12-22T21:30:00Z";
const order = { alert: "k3f9x2m1aa", by: "", reason: "Xid 79" };
const mark = "ringrift:k3f9x2m1aa Xid 79";
const pod = { metadata: { name: "train-0" } };

afterEach(() => {
  vi.restoreAllMocks();
});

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
  const api = {
    nodes,
    /** Null if pods cannot be listed. */
    podPages: [[]] as object[][] | null,
    hasConflict: (): boolean => false,
    patches: [] as unknown[],
    queries: [] as Record<string, string>[],
  };
  const ask: client.AskKubernetes = async (schema, path, { method, body } = {}) => {
    const [resource, search] = path.split("?");
    const query = Object.fromEntries(new URLSearchParams(search));
    api.queries.push(query);
    if (method === "PATCH" && api.hasConflict()) return null;
    if (method === "PATCH") api.patches.push(body);
    if (resource === "/api/v1/nodes") return schema.parse({ metadata: {}, items: api.nodes });
    if (resource !== "/api/v1/pods") return api.nodes.length === 0 ? null : schema.parse(api.nodes[0]);
    if (api.podPages === null) throw new Error("Forbidden");
    const next = Number(query.continue ?? 0) + 1;
    const metadata = next < api.podPages.length ? { continue: String(next) } : {};
    return schema.parse({ metadata, items: api.podPages[next - 1] });
  };
  vi.spyOn(client, "readCredentials").mockReturnValue({
    server: "",
    tls: { ca: null, own: null },
    token: null,
  });
  vi.spyOn(client, "askKubernetes").mockImplementation((_, work) => work(ask));
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.parse(cordonedAt) + 10_000);
  const kubernetes = createKubernetes({});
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
    await expect(kubernetes[action](found, order), moment).rejects.toMatchObject({ code: "NODE_CHANGED" });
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

it("never accepts a list that predates its last change", async () => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject(null));
  await kubernetes.drain(await read(), order);
  Object.assign(api, { nodes: [], queries: [] });
  await kubernetes.drains();
  await kubernetes.drains();
  const query = {
    fieldSelector: "spec.unschedulable=true",
    resourceVersion: "7",
    resourceVersionMatch: "NotOlderThan",
  };
  expect(api.queries).toMatchObject([query, query]);
});

it.each([
  ["no pods", 0, [[]]],
  ["a pod on a later page", 1, [[], [pod]]],
  ["a failed pod listing", null, null],
])("with %s, the job count is %s", async (_, jobs, podPages) => {
  const { api, kubernetes, read } = kubernetesWith(nodeObject("ringrift"));
  api.podPages = podPages;
  expect([(await read()).drain, ...(await kubernetes.drains())]).toMatchObject([{ jobs }, { jobs }]);
  expect(api.queries.at(-1)?.fieldSelector).toBe(
    "spec.nodeName=gpu-1,status.phase!=Succeeded,status.phase!=Failed",
  );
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
