import type { ValidationList } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram } from "../harness/cluster/program.ts";
import { idleHost } from "../harness/hosts/idle-host.ts";
import { installPerftest } from "../harness/rdma/simulated-perftest.ts";

it("names a slow port through real agents and workers, and keeps the failure until a fabric test passes", async () => {
  const hosts = [idleHost(), idleHost(), idleHost()] as const;
  const tools = hosts.map((host, index) => installPerftest(host, 18_600 + 10 * index));
  tools[1]?.set({ mlx5_1: { in: 0.3 } });
  const cluster = await startCluster({
    servers: 1,
    agents: 3,
    hostOf: (id) => (hosts[Number(id.at(-1)) - 1] ?? hosts[0]).host,
    // Hides the Slurm commands that other tests need.
    serverEnv: { PATH: hosts[0].hostRoot },
  });
  onTestFinished(() => cluster.stop());
  const { url } = cluster.servers[0] as Member;
  const [first, slow, last] = cluster.agents.map(({ id }) => id) as [string, string, string];
  const results = async (): Promise<ValidationList["validations"][number]["validation"][]> =>
    ((await (await fetch(`${url}/v1/validations`)).json()) as ValidationList).validations
      .toSorted((a, b) => a.node.localeCompare(b.node))
      .map(({ validation }) => validation);

  for (const node of [first, slow, last])
    await expect
      .poll(async () => {
        const request = {
          method: "POST",
          headers: { "content-type": "application/json" },
          body: '{"run":"r1"}',
        };
        return (await fetch(`${url}/v1/nodes/${node}/validate/fabric`, request)).status;
      })
      .toBe(200);
  await expect
    .poll(async () => (await results()).map(({ result }) => result?.outcome), { timeout: 120_000 })
    .toEqual(["passed", "failed", "passed"]);
  const failure = (await results())[1];
  expect(failure?.fabric?.ports?.map(({ outcome }) => outcome)).toEqual(["passed", "failed"]);
  expect(failure?.result?.summary).toBe(
    `fabric: mlx5_1/1: Receives 117 Gb/s, 30% of the expected 390 Gb/s. Tested with ${first} and ${last}, which passed.`,
  );
  expect(tools.flatMap((tool) => tool.running())).toEqual([]);

  const validation = startProgram("cli", ["validate", slow, "--server", url], {});
  expect(await validation.exited, validation.output()).toBe(3);
  expect(validation.output()).toMatch(/do not cover an earlier failure.*2 ports in loopback.*--fabric/s);
}, 180_000);
