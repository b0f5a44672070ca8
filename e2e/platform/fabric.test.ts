import type { Validation } from "@ringrift/protocol/internal";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { guests, type RdmaCluster, startRdmaCluster } from "../harness/rdma/rdma-cluster.ts";

const slow = { timeout: 900_000 };
const poll = { interval: 1000, timeout: 300_000 };
/** The defaults need faster links than an emulator has. */
const rdma = { args: "-s 4096 -t 8 -Q 1 -u 20".split(" "), timeoutSeconds: 60 };
let cluster: RdmaCluster;

beforeAll(async () => {
  cluster = await startRdmaCluster({ servers: 3 });
  const off = { enabled: false };
  for (const name of guests)
    await cluster.configure(name, { dcgm: off, nccl: off, rdma: { ...rdma, enabled: true } });
}, 600_000);

afterEach(() => cluster?.heal());
afterAll(() => cluster?.stop());

/** The outcome of each node, and the ports that did not pass. */
async function testFabric(): Promise<readonly string[]> {
  const { output } = await cluster.ringrift("validate", "--fabric", ...guests, "--json");
  const { results }: { results: { node: string; outcome: string; validation: Validation | null }[] } =
    JSON.parse(output.slice(output.indexOf("{"), output.lastIndexOf("}") + 1));
  return results.map(({ node, outcome, validation }) => {
    const bad = validation?.fabric?.ports?.filter((port) => port.outcome !== "passed") ?? [];
    console.info(node, validation?.result?.summary);
    return [node, outcome, ...bad.map(({ port }) => port)].join(" ");
  });
}

async function testProcesses(): Promise<number> {
  const lists = await Promise.all(guests.map((name) => cluster.guest(name, "pidof ib_write_bw")));
  return lists.filter(({ output }) => /\d/.test(output)).length;
}

it("real ib_write_bw passes in loopback", slow, async () => {
  const { code, output } = await cluster.ringrift("validate", "gpu-1");
  expect(output).toContain("2 ports in loopback");
  expect(code).toBe(0);
});

it("a fabric test names a slow port and a lossy port", slow, async () => {
  await cluster.throttle("gpu-2", 1, 300);
  await cluster.drop("gpu-3", 2, 2);
  expect(await testFabric()).toEqual(["gpu-1 passed", "gpu-2 failed rail1/1", "gpu-3 failed rail2/1"]);
  expect(await testProcesses()).toBe(0);
});

it(
  "a fabric test names a dead port although the leader is killed, and clears the healed ones",
  slow,
  async () => {
    await cluster.drop("gpu-1", 1, 100);
    const outcomes = testFabric();
    await expect.poll(testProcesses, poll).toBeGreaterThan(0);
    await cluster.killLeader();
    expect(await outcomes).toEqual(["gpu-1 failed rail1/1", "gpu-2 passed", "gpu-3 passed"]);
    expect(await testProcesses()).toBe(0);
  },
);

it("an abort leaves no test process", slow, async () => {
  const outcomes = testFabric();
  await expect.poll(testProcesses, poll).toBeGreaterThan(0);
  await cluster.ringrift("validate", "--abort", ...guests);
  expect(await outcomes).toEqual(guests.map((name) => `${name} could_not_test`));
  expect(await testProcesses()).toBe(0);
});
