import { describe, expect, it } from "vitest";
import { type WatchedHost, watchedHost } from "../host/host-files.test.kit.ts";

const infiniband = "020700 15b3:1021";
const ethernet = "020000 15b3:1021";
const nvme = "010802 144d:a80a";
const h100 = "030200 10de:2330";
const nvswitch = "068000 10de:22a3";
const mi300 = "120000 1002:74a1";
const verbs = ["infiniband", "infiniband_verbs"];

type Cards = readonly (readonly [id: string, driver: string | null, ...folders: string[]])[];

function hostWith(cards: Cards): WatchedHost {
  const host = watchedHost();
  for (const [index, [id, ...rest]] of cards.entries()) host.card(`0000:0${index}:00.0`, id, ...rest);
  return host;
}

async function faultsOf(host: WatchedHost): Promise<string[]> {
  const agent = host.start();
  return [...(await agent.find("infiniband")), ...(await agent.find("parts"))];
}

const four = (card: Cards[number]): Cards => [card, card, card, card];

describe("a card on the PCI bus", () => {
  it.each<[string, Cards]>([
    ["InfiniBand card 0000:00:00.0 has no driver", [[infiniband, null]]],
    ["4 InfiniBand cards have no RDMA device: is mlx5_ib loaded?", four([infiniband, "mlx5_core"])],
    [
      "4 InfiniBand cards have no verbs device: is ib_uverbs loaded?",
      four([infiniband, "mlx5_core", "infiniband"]),
    ],
    [
      "InfiniBand card 0000:01:00.0 has no verbs device",
      [
        [infiniband, "mlx5_core", ...verbs],
        [infiniband, "mlx5_core", "infiniband"],
      ],
    ],
    [
      "InfiniBand card 0000:01:00.0 has no RDMA device",
      [
        [infiniband, "mlx5_core", ...verbs],
        [infiniband, "mlx5_core"],
      ],
    ],
    [
      "InfiniBand card 0000:01:00.0 has no RDMA device: is mlx4_ib loaded?",
      [
        [infiniband, "mlx5_core", ...verbs],
        [infiniband, "mlx4_core"],
      ],
    ],
    ["EFA card 0000:00:00.0 has no driver (efa)", [["020000 1d0f:efa1", null]]],
    [
      "4 RoCE cards have no RDMA device: is mlx5_ib loaded?",
      [...four([ethernet, "mlx5_core"]), [h100, "nvidia"]],
    ],
    [
      "4 RoCE cards have no RDMA device: is bnxt_re loaded?",
      [...four(["020000 14e4:1760", "bnxt_en"]), [h100, "nvidia"]],
    ],
    ["NIC 0000:00:00.0 has no driver", [[ethernet, null]]],
    ["NVMe controller 0000:00:00.0 has no driver", [[nvme, null]]],
    ["NVMe controller 0000:00:00.0 has no device", [[nvme, "nvme"]]],
    ["4 AMD GPUs have no driver (amdgpu)", four([mi300, null])],
    ["4 AMD GPUs have no compute device (/dev/kfd)", four([mi300, "amdgpu"])],
    ["4 NVSwitches have no driver", [...four([nvswitch, null]), [h100, "nvidia"]]],
  ])("says what it lacks: %s", async (summary, cards) => {
    expect(await faultsOf(hostWith(cards))).toEqual([`warning: ${summary}`]);
  });

  it.each<[string, Cards]>([
    [
      "has all it needs, also where its RDMA device is in a pod",
      [
        [infiniband, "mlx5_core", ...verbs],
        [nvme, "nvme", "nvme"],
      ],
    ],
    [
      "belongs to a virtual machine, DPDK or SPDK",
      [
        [infiniband, "vfio-pci"],
        [infiniband, "mlx5_vfio_pci"],
        [nvme, "uio_pci_generic"],
      ],
    ],
    [
      "is a virtual function",
      [
        [infiniband, null, "physfn"],
        [ethernet, null, "physfn"],
      ],
    ],
    [
      "does plain Ethernet beside GPUs, as on Azure",
      [
        ["020000 15b3:1016", "mlx5_core"],
        [h100, "nvidia"],
      ],
    ],
    ["does plain Ethernet on a host without GPUs", four([ethernet, "mlx5_core"])],
    [
      "draws the screen of a BMC or a processor",
      [
        ["030000 1a03:2000", null],
        ["030000 1002:515e", null],
        ["038000 1002:150e", null],
        [h100, "nvidia"],
      ],
    ],
    [
      "is wireless, or a function that is switched off",
      [
        ["028000 8086:2725", null],
        ["020000 8086:37cc", null],
      ],
    ],
    [
      "lacks the driver of the GPUs, which their check tells",
      [
        [nvswitch, null],
        [h100, null],
      ],
    ],
  ])("is no fault where it %s", async (_, cards) => {
    expect(await faultsOf(hostWith(cards))).toEqual([]);
  });

  it("is no fault while it waits for a virtual machine", async () => {
    const host = hostWith([
      [infiniband, null],
      [nvme, null],
    ]);
    host.write({
      "sys/bus/pci/devices/0000:00:00.0/driver_override": "vfio-pci",
      "sys/bus/pci/devices/0000:01:00.0/driver_override": "(null)",
    });
    expect(await faultsOf(host)).toEqual(["warning: NVMe controller 0000:01:00.0 has no driver"]);
  });

  it("needs one RDMA device for both ports of a bond, and a driver for each", async () => {
    const host = hostWith([...four([ethernet, "mlx5_core", ...verbs]), [h100, "nvidia"]]);
    host.card("0000:00:00.1", ethernet, "mlx5_core");
    host.card("0000:01:00.1", ethernet);
    host.card("0000:02:00.1", "020000 15b3:0001");
    expect(await faultsOf(host)).toEqual(["warning: NIC 0000:01:00.1 has no driver"]);
  });

  it("has time to get its driver while the host boots", async () => {
    const host = hostWith([[infiniband, null]]);
    const agent = host.start();
    const stateAfter = async (seconds: number): Promise<string> => {
      host.write({ "proc/uptime": `${seconds}.00 9.00` });
      return (await agent.run("infiniband")).report.state;
    };
    expect([await stateAfter(299), await stateAfter(300)]).toEqual(["healthy", "degraded"]);
  });

  it("is right without its driver once accepted, also after a restart, until it has worked", async () => {
    const host = hostWith([
      [infiniband, null],
      [nvme, null],
    ]);
    const agent = host.start();
    expect([...(await agent.find("infiniband")), ...(await agent.find("parts"))]).toHaveLength(2);
    await agent.parts.accept();
    expect(await faultsOf(host)).toEqual([]);
    host.card("0000:01:00.0", nvme, "nvme", "nvme");
    expect(await faultsOf(host)).toEqual([]);
    host.remove("sys/bus/pci/devices/0000:01:00.0/nvme");
    expect(await faultsOf(host)).toEqual(["warning: NVMe controller 0000:01:00.0 has no device"]);
  });

  it("is the cause of its missing port or drive, and no second fault", async () => {
    const host = hostWith([
      [infiniband, "mlx5_core", ...verbs],
      [nvme, "nvme", "nvme"],
    ]);
    host.write({
      "sys/class/infiniband/mlx5_0/ports/1/state": "4: ACTIVE",
      "sys/class/infiniband/mlx5_0/ports/1/rate": "400 Gb/sec (4X NDR)",
      "sys/class/nvme/nvme0/address": "0000:01:00.0",
    });
    await faultsOf(host);
    for (const path of [
      "class",
      "bus/pci/devices/0000:00:00.0/infiniband",
      "bus/pci/devices/0000:01:00.0/nvme",
    ])
      host.remove(`sys/${path}`);
    const agent = host.start();
    expect([...(await agent.run("infiniband")).faults, ...(await agent.run("parts")).faults]).toMatchObject([
      { kind: "port_down", action: expect.stringContaining("modprobe mlx5_ib") },
      { kind: "drive_missing", evidence: expect.stringContaining("has no device") },
    ]);
  });

  it.each([
    ["a pod has its device", "mlx5_core", "infiniband/uevent", 0],
    ["a virtual machine has it", "vfio-pci", "infiniband", 0],
    ["its driver gave its device up", "mlx5_core", "infiniband", 1],
  ])("loses its port where %s", async (_, driver, gone, count) => {
    const host = hostWith([[infiniband, "mlx5_core", ...verbs]]);
    const [card, device] = ["sys/bus/pci/devices/0000:00:00.0", "sys/class/infiniband/mlx5_0"];
    host.write({ [`${device}/ports/1/state`]: "4: ACTIVE", [`${device}/ports/1/rate`]: "400 Gb/sec" });
    host.link(`${device}/device`, `../../../../${card}`);
    await faultsOf(host);
    for (const path of [device, `${card}/driver`, `${card}/${gone}`]) host.remove(path);
    host.card("0000:00:00.0", infiniband, driver);
    expect(await faultsOf(host)).toHaveLength(count);
  });

  it("takes its drive along to SPDK", async () => {
    const host = hostWith([[nvme, "nvme", "nvme"]]);
    host.write({ "sys/class/nvme/nvme0/address": "0000:00:00.0" });
    await faultsOf(host);
    for (const path of ["class", "bus"]) host.remove(`sys/${path}`);
    host.card("0000:00:00.0", nvme, "vfio-pci");
    expect(await faultsOf(host)).toEqual([]);
  });

  it("is missed where it is an NVSwitch that has left the bus", async () => {
    const host = hostWith(four([nvswitch, "nvidia-nvswitch"]));
    await faultsOf(host);
    host.remove("sys/bus/pci/devices/0000:02:00.0");
    expect(await faultsOf(host)).toEqual(["critical: NVSwitch 0000:02:00.0 is missing from the PCI bus"]);
  });
});

it("a card that does not tell what it is has not left the bus", async () => {
  const host = watchedHost();
  host.card("0000:05:00.0", "068000 10de:22a3", "nvidia-nvswitch");
  await host.start().find("parts");
  host.remove("sys/bus/pci/devices/0000:05:00.0/class");
  expect(await host.start().find("parts")).toEqual([]);
});
