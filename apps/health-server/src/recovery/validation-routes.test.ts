import { createFault } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { RecoveryServer, serverWithFault } from "./server-recovery.test.kit.ts";

type Change = (server: RecoveryServer) => unknown;

async function drained(): Promise<RecoveryServer> {
  const server = await RecoveryServer.create();
  await server.request("POST", "nodes/gpu-1/drain");
  await server.tick(2);
  return server;
}

function testFabric(server: RecoveryServer): ReturnType<RecoveryServer["request"]> {
  return server.request("POST", "nodes/gpu-1/validate/fabric", { run: "r1" });
}

async function validating(): Promise<RecoveryServer> {
  const server = await drained();
  expect(await server.request("POST", "nodes/gpu-1/validate")).toMatchObject({
    status: 200,
    validation: { scheduler: "slurm", alert: null, result: null },
  });
  await server.tick(2);
  return server;
}

it.each<[string, string, Change]>([
  ["the node is in service", "NODE_NOT_DRAINED", ({ slurm }) => slurm.set("gpu-1", null)],
  ["a job is running", "NODE_NOT_EMPTY", ({ slurm }) => slurm.amend("gpu-1", { jobs: 1 })],
  ["the job count is unknown", "NODE_NOT_EMPTY", ({ slurm }) => slurm.amend("gpu-1", { jobs: null })],
])("refuses a validation if %s", async (_, code, change) => {
  const server = await drained();
  change(server);
  expect(await server.request("POST", "nodes/gpu-1/validate")).toMatchObject({ status: 409, code });
  expect(await testFabric(server)).toMatchObject({ status: 409, code });
  expect(server.node.orders).toEqual([]);
});

it.each(["drain", "undrain", "validate", "validate/abort"])(
  "%s applies only to known agents",
  async (action) => {
    const server = await RecoveryServer.create();
    expect(await server.request("POST", `nodes/gpu-9/${action}`)).toMatchObject({ code: "NODE_UNKNOWN" });
    expect(await server.request("POST", `nodes/server-1/${action}`)).toMatchObject({
      code: "NODE_IS_SERVER",
    });
    expect(server.slurm.calls).toEqual([]);
  },
);

it("refuses to validate a node while a repair is rebooting it", async () => {
  const server = await serverWithFault();
  server.slurm.set("gpu-2", "validation");
  const earlier = { node: "gpu-2", alert: "1", kind: null, state: "completed", steps: [] } as const;
  server.overview.setRecovery({ ...noRecovery, repairs: [earlier] }, []);
  await server.tick(10, 6);
  expect(await server.request("POST", "nodes/gpu-1/validate")).toMatchObject({ code: "NODE_BUSY" });
  expect(server.node.count("validate")).toBe(0);
  expect(await server.request("POST", "nodes/gpu-2/validate")).toMatchObject({ status: 200 });
  await server.tick(45 * 60);
  expect(await server.request("POST", "nodes/gpu-1/validate")).toMatchObject({ status: 200 });
});

it("refuses a fabric test during a repair, and never attributes one to a failed repair", async () => {
  const server = await serverWithFault();
  await server.tick(10, 6);
  expect(await testFabric(server)).toMatchObject({ code: "NODE_BUSY" });
  await server.tick(45 * 60);
  await testFabric(server);
  await server.request("POST", "nodes/gpu-1/validate");
  expect(server.node.orders.filter((order) => "request" in order)).toMatchObject([
    { type: "validate_fabric", run: "r1", request: { alert: null, scheduler: "slurm" } },
    { type: "validate", request: { alert: expect.any(String) } },
  ]);
});

it("aborts only a running validation, and leaves the node drained", async () => {
  const server = await validating();
  const { node, slurm } = server;
  expect(await server.request("POST", "nodes/gpu-1/validate/abort")).toMatchObject({ status: 200 });
  expect(node.orders.at(-1)).toMatchObject({ type: "abort", id: node.health().maintenance?.validation?.id });
  await server.tick(60, 2);
  expect(await server.request("POST", "nodes/gpu-1/validate/abort")).toMatchObject({ code: "NO_VALIDATION" });
  expect([node.count("abort"), slurm.isDrained("gpu-1")]).toEqual([1, true]);
});

it.each<[string, number, number, Change]>([
  ["the tests stop", 200, 1, () => undefined],
  [
    "the tests are still stopping",
    409,
    1,
    ({ node }) => vi.spyOn(node, "finishValidation").mockReturnValue(),
  ],
  [
    "the agent is unreachable",
    200,
    0,
    ({ node }) => vi.spyOn(node, "receive").mockRejectedValue(new Error()),
  ],
])(
  "an undrain aborts the validation first, and if %s, responds with %d",
  async (_, status, aborts, change) => {
    const server = await validating();
    change(server);
    expect(await server.request("POST", "nodes/gpu-1/undrain")).toMatchObject({ status });
    expect([server.node.count("abort"), server.slurm.isDrained("gpu-1")]).toEqual([aborts, status !== 200]);
  },
);

it("sends the agent the faults that its own checks cannot find", async () => {
  const server = await drained();
  const kinds = ["node_differs", "disk_full"] as const;
  server.node.report({
    faults: kinds.map((kind) => ({ ...createFault(kind, "node", kind), ageSeconds: 0 })),
  });
  await server.tick(2);
  await server.request("POST", "nodes/gpu-1/validate");
  expect(server.node.orders).toMatchObject([{ type: "validate", clusterFaults: [{ kind: "node_differs" }] }]);
});
