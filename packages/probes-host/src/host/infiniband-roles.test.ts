import { describe, expect, it } from "vitest";
import { type WatchedHost, watchedHost } from "./host-files.test.kit.ts";

type Files = Readonly<Record<string, string>>;

const up: Files = {
  state: "4: ACTIVE",
  phys_state: "5: LinkUp",
  rate: "400 Gb/sec (4X NDR)",
  link_layer: "InfiniBand",
};
const polling: Files = { ...up, state: "1: DOWN", phys_state: "2: Polling" };
const roce: Files = { ...up, link_layer: "Ethernet" };
const disabled: Files = { ...roce, state: "1: DOWN", phys_state: "3: Disabled" };

function writePort(host: WatchedHost, device: string, files: Files, port = 1): void {
  for (const [file, text] of Object.entries(files))
    host.write({ [`sys/class/infiniband/${device}/ports/${port}/${file}`]: text });
}

/** A host with one device for each function, by its address without the domain. */
function hostWith(functions: Readonly<Record<string, Files>>): WatchedHost {
  const host = watchedHost();
  for (const [index, [address, files]] of Object.entries(functions).entries()) {
    host.card(`0000:${address}`, "020700 15b3:1021", "mlx5_core", "infiniband", "infiniband_verbs");
    host.write({ [`sys/class/infiniband/mlx5_${index}/hca_type`]: "MT4129" });
    host.link(`sys/class/infiniband/mlx5_${index}/device`, `../../../bus/pci/devices/0000:${address}`);
    writePort(host, `mlx5_${index}`, files);
  }
  return host;
}

const faultsOf = (host: WatchedHost): Promise<string[]> => host.start().find("infiniband");

describe("a port that was never up", () => {
  it("is compared with those in its position: second ports need no cable", async () => {
    const cards = (last: Files): WatchedHost =>
      hostWith({
        ...{ "01:00.0": up, "02:00.0": up, "03:00.0": up, "04:00.0": up, "05:00.0": last },
        ...{ "01:00.1": up, "02:00.1": polling, "03:00.1": polling },
      });
    expect(await faultsOf(cards(up))).toEqual([]);
    expect(await faultsOf(cards(polling))).toEqual([
      "critical: InfiniBand port mlx5_4 is down (DOWN, Polling); its peers are up",
    ]);
  });

  it("is missed with RoCE, where its interface is switched on", async () => {
    const host = hostWith({ "01:00.0": disabled, "02:00.0": roce, "03:00.0": roce, "04:00.0": roce });
    const flags = "sys/bus/pci/devices/0000:01:00.0/net/eth0/flags";
    host.write({ [flags]: "0x1002" });
    expect(await faultsOf(host)).toEqual([]);
    host.write({ [flags]: "0x1003" });
    expect(await faultsOf(host)).toEqual([
      "warning: RoCE port mlx5_0 is down (DOWN, no link); its peers are up",
    ]);
    writePort(host, "mlx5_0", { ...roce, rate: "200 Gb/sec (4X HDR)" });
    await faultsOf(host);
    writePort(host, "mlx5_0", disabled);
    expect(await faultsOf(host)).toEqual(["critical: RoCE port mlx5_0 is down (DOWN, no link)"]);
  });

  it("leaves room for the planes of all cards", async () => {
    const host = watchedHost();
    for (let card = 0; card < 8; card += 1)
      for (let port = 1; port <= 12; port += 1)
        writePort(host, `roce_r${card}`, port % 3 === 0 ? roce : disabled, port);
    const agent = host.start();
    expect((await agent.run("infiniband")).report.reason).toBe("32 of 32 ports active");
    // Older agents stop at the 64th port, spare or not.
    expect(agent.parts.known("infiniband").filter(({ id }) => id >= "roce_r6")).toEqual([]);
    writePort(host, "roce_r7", disabled, 9);
    expect(await agent.find("infiniband")).toEqual([
      "critical: RoCE port roce_r7/9 is down (DOWN, Disabled)",
    ]);
    writePort(host, "roce_r7", roce, 9);
    host.remove("sys/class/infiniband/roce_r0");
    expect(await agent.find("infiniband")).toEqual([expect.stringMatching(/^critical: 4 .*roce_r0/)]);
  });
});

describe("a port that carries no data of jobs", () => {
  it.each(["rxe0", "siw_eth0", "mlx5_an0"])("may go: %s", async (device) => {
    const host = watchedHost();
    writePort(host, device, roce);
    const agent = host.start();
    expect((await agent.run("infiniband")).report.state).toBe("not_applicable");
    host.remove(`sys/class/infiniband/${device}`);
    expect(await agent.find("infiniband")).toEqual([]);
  });

  it("is not missed where an older agent has saved it", async () => {
    const host = watchedHost();
    writePort(host, "roce_eth0", roce);
    await faultsOf(host);
    host.write({ "sys/class/infiniband/roce_eth0/parent": "eth0" });
    expect(await faultsOf(host)).toEqual([]);
  });

  it("waits for no subnet manager where it leads to the NVSwitches", async () => {
    const waiting = { ...up, state: "2: INIT" };
    const host = hostWith({ "05:00.0": up, "05:00.1": up, "05:00.2": up, "05:00.3": waiting });
    expect(await faultsOf(host)).toHaveLength(1);
    host.card("0000:10:00.0", "030200 10de:2901", "nvidia");
    expect(await faultsOf(host)).toEqual([]);
  });
});

describe("the only port of a host", () => {
  it.each([
    ["10 Gb/sec (4X SDR)", 10],
    ["25 Gb/sec (1X EDR)", 25],
  ])("is slow at %s, until that is accepted", async (rate, gigabits) => {
    const agent = hostWith({ "01:00.0": { ...up, rate } }).start();
    expect(await agent.find("infiniband")).toEqual([
      `warning: InfiniBand port mlx5_0 has fallen back to ${gigabits} Gb/s`,
    ]);
    await agent.parts.accept();
    expect(await agent.find("infiniband")).toEqual([]);
    expect(await faultsOf(hostWith({ "01:00.0": { ...roce, rate } }))).toEqual([]);
  });

  it.each([
    [{ link_downed: 255 }, "a saturated link_downed counter"],
    [{ link_error_recovery: 255 }, "a saturated link_error_recovery counter"],
    [{ port_rcv_errors: 65_535, local_link_integrity_errors: 15, symbol_error: 255 }, "2 saturated counters"],
  ])("has one note with %j", async (counts, what) => {
    const files = Object.entries(counts).map(([name, count]) => [`counters/${name}`, String(count)]);
    const host = hostWith({ "01:00.0": { ...up, ...Object.fromEntries(files) } });
    expect(await faultsOf(host)).toEqual([`info: InfiniBand port mlx5_0 has ${what}`]);
  });

  it("tells of a counter that is full, and of each error of one with 4 bits", async () => {
    const integrity = "counters/local_link_integrity_errors";
    const host = hostWith({ "01:00.0": { ...up, "counters/symbol_error": "65535", [integrity]: "0" } });
    const agent = host.start();
    expect(await agent.find("infiniband")).toEqual([
      "info: InfiniBand port mlx5_0 has a saturated symbol_error counter",
    ]);
    writePort(host, "mlx5_0", { [integrity]: "2" });
    expect(await agent.find("infiniband")).toEqual([
      "warning: InfiniBand port mlx5_0 has 2 new local_link_integrity_errors",
    ]);
  });
});
