import { afterAll, beforeAll, expect, it } from "vitest";
import { type RdmaCluster, startRdmaCluster } from "../harness/rdma/rdma-cluster.ts";

const slow = { timeout: 300_000 };
let cluster: RdmaCluster;

beforeAll(async () => {
  cluster = await startRdmaCluster({ servers: 3 });
}, 600_000);

afterAll(() => cluster?.stop());

/** The bandwidth from gpu-1 into the first rail of gpu-2, in kbit/s. */
async function measureBandwidth(): Promise<number> {
  const command = "timeout 60 ib_write_bw -d rail1 -x 1 -F --report_gbits -D 4 -s 4096 -t 8 -Q 1 -u 20";
  const listener = cluster.guest("gpu-2", command);
  await cluster.guest(
    "gpu-2",
    "for i in $(seq 100); do netstat -ltn | grep -q :18515 && break; sleep 0.2; done",
  );
  const { code, output } = await cluster.guest("gpu-1", `${command} 10.0.0.2`);
  await listener;
  expect(code, output).toBe(0);
  return Number(/^ *4096\s+\d+\s+\S+\s+(\S+)/m.exec(output)?.[1]) * 1e6;
}

it("a switch fault reduces the RDMA bandwidth into a port until it is healed", slow, async () => {
  await cluster.throttle("gpu-2", 1, 300);
  expect(await measureBandwidth()).toBeLessThan(400);
  await cluster.drop("gpu-2", 1, 100);
  expect(await measureBandwidth()).toBe(0);
  await cluster.heal();
  expect(await measureBandwidth()).toBeGreaterThan(700);
});

it("a guest passes validation through a server", slow, async () => {
  const { code, output } = await cluster.ringrift("validate", "gpu-1");
  expect(output).toContain("Passed: 1 test (hostname)");
  expect(code).toBe(0);
});

it("a new leader reports the failure of a guest's site test", slow, async () => {
  const off = { enabled: false };
  await cluster.configure("gpu-2", { dcgm: off, nccl: off, tests: [{ name: "broken", command: ["false"] }] });
  const killed = await cluster.killLeader();
  const leader = async (): Promise<string> =>
    JSON.parse((await cluster.ringrift("status", "--json")).output).cluster.leaderId ?? killed;
  await expect.poll(leader, { interval: 1000 }).not.toBe(killed);
  const { code, output } = await cluster.ringrift("validate", "gpu-2");
  expect(output).toContain("Failed: broken");
  expect(code).toBe(2);
});
