import { expect, it } from "vitest";
import { watchedHost } from "./host-files.test.kit.ts";

it("a port that goes down three times within an hour has one fault, also while it is up", async () => {
  const host = watchedHost();
  const agent = host.start();
  const after = (seconds: number, state: string, drops: number): Promise<string[]> => {
    const port = "sys/class/infiniband/mlx5_0/ports/1";
    host.write({
      [`${port}/state`]: state,
      [`${port}/phys_state`]: state.includes("DOWN") ? "2: Polling" : "5: LinkUp",
      [`${port}/rate`]: "400 Gb/sec (4X NDR)",
      [`${port}/link_layer`]: "InfiniBand",
      [`${port}/counters/link_downed`]: String(drops),
    });
    host.clock.now += seconds;
    return agent.find("infiniband");
  };
  expect(await after(0, "4: ACTIVE", 7)).toEqual([]);
  await after(30, "4: ACTIVE", 9);
  expect(await after(30, "4: ACTIVE", 9)).toEqual([]);
  expect(await after(600, "1: DOWN", 10)).toEqual([
    "critical: InfiniBand port mlx5_0 went down 3 times in an hour and is currently down",
  ]);
  expect(await after(30, "4: ACTIVE", 11)).toEqual([
    "warning: InfiniBand port mlx5_0 went down 4 times in an hour",
  ]);
  expect(await after(0, "", 11)).toContain("warning: InfiniBand port mlx5_0 went down 4 times in an hour");
  expect(await after(2900, "4: ACTIVE", 11)).toHaveLength(1);
  expect(await after(60, "4: ACTIVE", 11)).toEqual([]);
});

it("counts the observed drops of a port whose link_downed counter is saturated", async () => {
  const host = watchedHost();
  const agent = host.start();
  const port = "sys/class/infiniband/mlx5_0/ports/1";
  host.write({ [`${port}/rate`]: "400 Gb/sec (4X NDR)", [`${port}/counters/link_downed`]: "255" });
  const kindsAfter = async (...states: readonly string[]): Promise<string[]> => {
    for (const state of states) {
      host.write({ [`${port}/state`]: state });
      host.clock.now += 300;
      await agent.run("infiniband");
    }
    return (await agent.run("infiniband")).faults.map(({ kind }) => kind);
  };
  const [up, down] = ["4: ACTIVE", "1: DOWN"];
  expect(await kindsAfter(up, down, down, "", down, up, down, up)).not.toContain("port_flapping");
  expect(await kindsAfter(down, up)).toContain("port_flapping");
});
