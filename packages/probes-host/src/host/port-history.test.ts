import { expect, it } from "vitest";
import { watchedHost } from "./host-files.test.kit.ts";

type Files = (events: number) => Record<string, string>;

const infiniband =
  (counter: string, step: number): Files =>
  (events) => {
    const port = "sys/class/infiniband/mlx5_0/ports/1";
    return {
      [`${port}/state`]: "4: ACTIVE",
      [`${port}/phys_state`]: "5: LinkUp",
      [`${port}/rate`]: "400 Gb/sec (4X NDR)",
      [`${port}/link_layer`]: "InfiniBand",
      [`${port}/counters/${counter}`]: String(5 + step * events),
    };
  };

const ethernet =
  ({ errors = 0, drops = 0, changes = 0, file = "uevent" }): Files =>
  (events) => ({
    "proc/net/dev": `Inter-|\n face |\neth0: 1 ${20_000 * events} ${errors * events} ${drops * events} 0 0 0 0 1 1 0 0 0 0 0 0`,
    "sys/class/net/eth0/carrier_changes": String(2 + changes * events),
    [`sys/devices/nic/${file}`]: "",
  });

it.each<[string, string, Files, string?]>([
  ["infiniband", "recoveries", infiniband("link_error_recovery", 1), "mlx5_0 had 3 link recoveries"],
  ["infiniband", "link losses", infiniband("link_downed", 1), "mlx5_0 went down 3 times"],
  ["infiniband", "many symbol errors", infiniband("symbol_error", 200), "mlx5_0 had 600 symbol errors"],
  ["infiniband", "few symbol errors", infiniband("symbol_error", 20)],
  ["infiniband", "congestion", infiniband("port_xmit_discards", 500)],
  ["network", "errors", ethernet({ errors: 50 }), "eth0 had 3 bursts of receive errors"],
  ["network", "link losses", ethernet({ changes: 2 }), "eth0 is flapping: 6 carrier changes"],
  ["network", "a busy virtual function", ethernet({ changes: 2, errors: 5, drops: 5000, file: "physfn" })],
])("the %s check judges %s every 40 minutes", async (check, _, files, warning = undefined) => {
  const host = watchedHost();
  host.link("sys/class/net/eth0/device", "../../../devices/nic");
  const agent = host.start();
  const found: string[][] = [];
  for (const events of [0, 1, 2, 3]) {
    host.write(files(events));
    await agent.run(check);
    host.clock.now += 2400;
    found.push(await agent.find(check));
  }
  expect(found).toEqual([[], [], [], warning ? [expect.stringContaining(`${warning} in 6 hours`)] : []]);
  host.clock.now += 3 * 3600;
  expect(await agent.find(check)).toEqual([]);
});
