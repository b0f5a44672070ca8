import { describe, expect, it } from "vitest";
import { watchedHost } from "./host-files.test.kit.ts";

/** Four cards with two planes each. Every function also has an enabled representor without link. */
function tray(isDown: (rail: number, plane: number) => boolean) {
  const host = watchedHost();
  const pathOf = (rail: number, plane: number): string => `sys/bus/pci/devices/000${rail}:03:00.${plane}`;
  const set = (rail: number, plane: number, file: string, text: string): void =>
    host.write({ [`${pathOf(rail, plane)}/net/r${rail}p${plane}/${file}`]: text });
  for (const rail of [0, 1, 2, 3]) {
    for (const port of [1, 2, 3])
      host.write({ [`${pathOf(rail, 0)}/infiniband/rail${rail}/ports/${port}/state`]: "" });
    for (const plane of [0, 1]) {
      host.card(`000${rail}:03:00.${plane}`, "020000 15b3:1023", "mlx5_core", "infiniband_verbs");
      const uplink = {
        flags: "0x1003",
        phys_port_name: `p${plane}`,
        operstate: isDown(rail, plane) ? "down" : "up",
      };
      for (const [file, text] of Object.entries(uplink)) set(rail, plane, file, text);
      for (const [file, text] of Object.entries({ ...uplink, phys_port_name: "pf0vf0", operstate: "down" }))
        host.write({ [`${pathOf(rail, plane)}/net/eth${rail}${plane}/${file}`]: text });
    }
  }
  return { ...host, set };
}
const warning = (rail: number, uplinks: string): string =>
  `warning: RoCE card rail${rail} has no link on ${uplinks}`;

describe("uplinks of multi-plane cards", () => {
  it.each<[string, Parameters<typeof tray>[0], string[]]>([
    ["all up", () => false, []],
    ["a dead rail", (rail) => rail === 2, [warning(2, "2 uplinks")]],
    ["one dead plane", (rail, plane) => rail === 1 && plane === 1, [warning(1, "1 uplink")]],
    ["two dead rails", (rail) => rail < 2, [warning(0, "2 uplinks"), warning(1, "2 uplinks")]],
    ["a plane that is cabled nowhere", (_, plane) => plane === 1, []],
  ])("%s", async (_, isDown, expected) => {
    expect(await tray(isDown).start().find("infiniband")).toEqual(expected);
  });

  it("are ignored when disabled, and during boot", async () => {
    const host = tray((rail) => rail === 2);
    host.set(2, 0, "flags", "0x1002");
    expect(await host.start().find("infiniband")).toEqual([warning(2, "1 uplink")]);
    host.write({ "proc/uptime": "60.00 9.00" });
    expect(await host.start().find("infiniband")).toEqual([]);
  });

  it("are resolved by a link or by acceptance", async () => {
    const host = tray((rail) => rail === 2);
    const agent = host.start();
    await agent.run("infiniband");
    host.set(2, 0, "operstate", "up");
    expect(await agent.find("infiniband")).toEqual([warning(2, "1 uplink")]);
    await agent.parts.accept();
    expect(await host.start().find("infiniband")).toEqual([]);
  });
});
