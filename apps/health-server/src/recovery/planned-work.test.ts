import { expect, it, vi } from "vitest";
import { type RecoveryServer, serverWithFault } from "./server-recovery.test.kit.ts";

const silence = (server: RecoveryServer, fields: object = {}): Promise<unknown> =>
  server.request("POST", "silences", {
    node: "gpu-1,gpu-2",
    durationSeconds: 3600,
    endsWithDrain: true,
    ...fields,
  });
const silenced = ({ overview }: RecoveryServer): unknown =>
  overview.operatorDecisions().silences.map(({ node }) => node);

async function start(rules: string = ""): Promise<RecoveryServer> {
  const server = await serverWithFault(rules);
  await server.tick(10, 3);
  return server;
}

it("ends a drain silence node by node, and names a silence that remains", async () => {
  const server = await start();
  server.slurm.set("gpu-1", "new fans");
  await silence(server);
  expect(await server.request("POST", "nodes/gpu-1/undrain")).toMatchObject({
    changed: true,
    unsilenced: true,
  });
  expect(silenced(server)).toEqual(["gpu-2"]);
  await silence(server, { id: "other", endsWithDrain: false });
  expect(await server.request("POST", "nodes/gpu-2/undrain")).toMatchObject({ silence: { id: "other" } });
  expect(silenced(server)).toEqual(["gpu-1,gpu-2"]);
});

it("ends the drain silence of a node that was undrained in the scheduler", async () => {
  const server = await start();
  for (const node of ["gpu-1", "gpu-2"]) server.slurm.set(node, "new PDU");
  await silence(server);
  await server.tick(30, 3);
  server.slurm.set("gpu-1", null);
  await server.tick(10, 3);
  expect(silenced(server)).toEqual(["gpu-2"]);
});

it.each<[string, number, boolean, (server: RecoveryServer) => unknown]>([
  ["nothing else applies", 9, false, () => undefined],
  ["it is less than a minute old", 4, true, () => undefined],
  ["the replicated state is unconfirmed", 9, true, (server) => server.confirmDecisions(false)],
  [
    "the listings predate a new drain",
    9,
    true,
    ({ slurm }) => {
      vi.spyOn(slurm, "drains").mockResolvedValue([]);
      vi.spyOn(slurm, "inService").mockResolvedValue(["gpu-2"]);
      slurm.set("gpu-2", "new PDU");
    },
  ],
])(
  "if a node with a drain silence is listed as in service and %s, after %d ticks the silence remains: %s",
  async (_, ticks, remains, change) => {
    const server = await start();
    await silence(server, { node: "gpu-2" });
    change(server);
    await server.tick(10, ticks);
    expect(silenced(server)).toEqual(remains ? ["gpu-2"] : []);
  },
);

it("replaces a repeated drain silence, but never shortens one", async () => {
  const server = await start();
  await silence(server, { node: "gpu-2", durationSeconds: 86_400 });
  await silence(server);
  await silence(server);
  expect(silenced(server)).toEqual(["gpu-2", "gpu-1,gpu-2"]);
  expect(await silence(server, { node: "gpu-*" })).toMatchObject({ status: 400 });
});

it.each([true, false])(
  "keeps a recovered node drained only during planned work: %s",
  async (endsWithDrain) => {
    const server = await start("gpu_lost: { recovery: act }");
    await silence(server, { endsWithDrain, durationSeconds: 300 });
    server.node.boot();
    await server.tick(20, 10);
    expect(server.slurm.isDrained("gpu-1")).toBe(endsWithDrain);
    await server.tick(20, 12);
    expect(server.slurm.isDrained("gpu-1")).toBe(false);
  },
);

it("records the start of a scheduled silence in its event", async () => {
  const server = await start();
  await silence(server);
  await silence(server, { endsWithDrain: false, from: server.overview.wallSeconds() + 7200 });
  await server.tick(2);
  expect(
    JSON.stringify(await server.request("GET", "events")).match(/"what":"[^"]*scheduled from/g),
  ).toHaveLength(1);
});

it("selects nodes by label, and lists the existing values if none matches", async () => {
  const server = await start();
  server.node.report({ labels: { rack: "r2" } });
  await server.tick(2);
  expect(await server.request("GET", "nodes?label=rack=r*")).toMatchObject({
    label: "rack=r*",
    nodes: [{ id: "gpu-1" }],
  });
  expect(await server.request("GET", "nodes?label=rack=r9")).toMatchObject({
    status: 404,
    detail: expect.stringContaining("Existing labels: rack=r2"),
  });
});
