import { describe, expect, it } from "vitest";
import { type WatchedHost, watchedHost } from "../host/host-files.test.kit.ts";

type Ports = Readonly<Record<string, readonly [link: string, rate: number]>>;
const roce = ["Ethernet", 100] as const;
const fabric = ["InfiniBand", 400] as const;

function setPorts(host: WatchedHost, ports: Ports): void {
  host.write({ "sys/class/infiniband/any": "" });
  host.remove("sys/class/infiniband");
  for (const [name, [link, rate]] of Object.entries(ports)) {
    const port = `sys/class/infiniband/${name}/ports/1`;
    host.write({
      [`${port}/state`]: "4: ACTIVE",
      [`${port}/link_layer`]: link,
      [`${port}/rate`]: `${rate} Gb/sec`,
    });
  }
}

/** What one agent finds after each change. */
async function after(...steps: Ports[]): Promise<string[][]> {
  const host = watchedHost();
  const agent = host.start();
  const found: string[][] = [];
  for (const ports of steps) {
    setPorts(host, ports);
    found.push(await agent.find("infiniband"));
  }
  return found.slice(1);
}

describe("RoCE ports", () => {
  const two = { mlx5_0: roce, mlx5_1: roce };

  it.each([100, 200])("may become a bond of %i Gb/s, and two ports again", async (rate) => {
    expect(await after(two, { mlx5_bond_0: ["Ethernet", rate] }, two)).toEqual([[], []]);
  });

  it("may give their names to other cards as they become a bond", async () => {
    expect(await after({ ...two, mlx5_2: fabric }, { mlx5_0: fabric, mlx5_bond_0: roce })).toEqual([[]]);
  });

  it("are missed where they are more than the bond has, and a bond is missed too", async () => {
    const missing = (name: string, kind = "RoCE") => [
      `critical: ${kind} port ${name} is missing: the driver no longer lists it`,
    ];
    expect(await after({ ...two, mlx5_2: roce }, { mlx5_bond_0: roce })).toEqual([missing("mlx5_2")]);
    expect(await after({ ...two, mlx5_2: fabric }, { mlx5_bond_0: roce })).toEqual([
      missing("mlx5_2", "InfiniBand"),
    ]);
    expect(await after({ mlx5_bond_0: roce, mlx5_bond_1: roce }, { mlx5_bond_0: roce })).toEqual([
      missing("mlx5_bond_1"),
    ]);
  });

  it("may become a bond that udev calls as its first port", async () => {
    const host = watchedHost();
    const agent = host.start();
    setPorts(host, { rocep5s0f0: roce, rocep5s0f1: roce });
    await agent.find("infiniband");
    setPorts(host, { rocep5s0f0: roce });
    host.card("0000:05:00.0", "020000 15b3:101d", "mlx5_core", "infiniband/rocep5s0f0");
    host.link("sys/class/infiniband/rocep5s0f0/device", "../../../bus/pci/devices/0000:05:00.0");
    expect(await agent.find("infiniband")).toHaveLength(1);
    host.card("0000:05:00.1", "020000 15b3:101d", "mlx5_core", "net/eth1/bonding_slave");
    expect(await agent.find("infiniband")).toEqual([]);
  });
});

describe("a bond", () => {
  function bondedHost(state: string): WatchedHost {
    const host = watchedHost();
    host.card("0000:05:00.0", "020000 15b3:101d", "mlx5_core", "infiniband/mlx5_bond_0");
    host.link("sys/class/net/eth0/device", "../../../bus/pci/devices/0000:05:00.0");
    host.write({ "sys/class/net/eth0/operstate": state, "sys/class/net/eth0/bonding_slave/state": "active" });
    return host;
  }
  const lost = ["warning: Ethernet port eth0 is down: its bond is degraded"];

  it("that loses a member is a fault, though its RDMA device stays active", async () => {
    const host = bondedHost("up");
    const agent = host.start();
    expect(await agent.find("parts")).toEqual([]);
    host.write({ "sys/class/net/eth0/operstate": "down" });
    expect(await agent.find("parts")).toEqual(lost);
  });

  it("is not saved where older agents would miss its members, and may be dissolved", async () => {
    const host = bondedHost("up");
    const agent = host.start();
    await agent.find("parts");
    expect(agent.parts.known("ethernet")).toEqual([]);
    host.remove("sys/class/net/eth0/bonding_slave");
    expect(await agent.find("parts")).toEqual([]);
  });

  it("may leave a port that had no RDMA device with one", async () => {
    const host = bondedHost("up");
    const card = "sys/bus/pci/devices/0000:05:00.0";
    host.remove(`${card}/infiniband`);
    await host.start().find("parts");
    host.remove("sys/class/net/eth0/bonding_slave");
    host.write({ [`${card}/infiniband/mlx5_1/uevent`]: "" });
    expect(await host.start().find("parts")).toEqual([]);
  });

  it("has time to get its members while the host boots", async () => {
    const host = bondedHost("down");
    host.write({ "proc/uptime": "20.00 1.00" });
    expect(await host.start().find("parts")).toEqual([]);
  });

  it("that lacks a member at the first start is a fault until it is accepted", async () => {
    const host = bondedHost("down");
    const agent = host.start();
    expect(await agent.find("parts")).toEqual(lost);
    await agent.parts.accept();
    expect(await host.start().find("parts")).toEqual([]);
  });
});
