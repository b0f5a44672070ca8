import type { Files, FileTree } from "./file-tree.ts";

const gigabytes = 1024 ** 2;

export const drives: readonly string[] = Array.from({ length: 8 }, (_, index) => `nvme${index}`);
const infinibandPorts = 12;
/** The traffic counters of all ports link to this file, so that one write moves them all. */
export const infinibandTraffic = "sys/devices/infiniband-traffic";
/** Ports of the host's own, then ends of containers, as a node of Kubernetes has them beside its jobs. */
const ports: readonly string[] = [
  "eno1",
  "eno2",
  "ens3",
  ...Array.from({ length: 8 }, (_, index) => `ibs${index}`),
];
export const interfaces: readonly string[] = [
  "lo",
  "bond0",
  "docker0",
  "cni0",
  ...ports,
  ...Array.from({ length: 100 }, (_, index) => `veth${index.toString(16).padStart(8, "0")}`),
];

/** Ports of network and InfiniBand, drives and memory, as the kernel shows them in sysfs and procfs. */
export function writeHardware(tree: FileTree): void {
  for (const [index, name] of interfaces.entries()) writeInterface(tree, name, index);
  for (let index = 0; index < infinibandPorts; index += 1) {
    const device = `sys/class/infiniband/mlx5_${index}`;
    tree.write({
      [`${device}/hca_type`]: "MT4129",
      [`${device}/fw_ver`]: "28.43.2026",
      [`${device}/board_id`]: "MT_0000000001",
      [`${device}/ports/1/rate`]: "400 Gb/sec (4X NDR)",
      [`${device}/ports/1/link_layer`]: "InfiniBand",
    });
    for (const counter of ["symbol_error", "link_error_recovery", "link_downed", "port_rcv_errors"])
      tree.write({ [`${device}/ports/1/counters/${counter}`]: 0 });
    for (const counter of ["port_rcv_data", "port_xmit_data"])
      tree.link(`${device}/ports/1/counters/${counter}`, `../../../../../../../${infinibandTraffic}`);
  }
  setInfinibandPorts(tree, infinibandPorts, true);
  for (const [index, name] of drives.entries()) {
    const device = `sys/class/nvme/${name}`;
    tree.write({
      [`${device}/serial`]: `S0000000000${index}`,
      [`${device}/model`]: "Data centre NVMe 3.84 TB",
      [`${device}/transport`]: "pcie",
      [`${device}/state`]: "live",
      [`${device}/address`]: `0000:a${index}:00.0`,
      [`${device}/${name}n1/size`]: 7_501_476_528,
    });
  }
  tree.write({
    ...memoryFiles(1),
    "sys/devices/system/cpu/online": "0-223",
    "sys/class/dmi/id/bios_date": "05/31/2024",
    "sys/class/dmi/id/sys_vendor": "RingRift",
    "sys/class/dmi/id/product_name": "Training host with 8 GPUs",
  });
}

/** @param usedShare 1 while jobs run on all GPUs, 0 without any. */
export function memoryFiles(usedShare: number): Files {
  return {
    "proc/meminfo": [
      `MemTotal: ${2048 * gigabytes} kB`,
      `MemFree: ${100 * gigabytes} kB`,
      `MemAvailable: ${Math.round((2000 - 1300 * usedShare) * gigabytes)} kB`,
      `SwapTotal: ${8 * gigabytes} kB`,
      `SwapFree: ${8 * gigabytes} kB`,
    ].join("\n"),
  };
}

/** The first `count` InfiniBand ports get a link, or lose it. */
export function setInfinibandPorts(tree: FileTree, count: number, isUp: boolean): void {
  for (let index = 0; index < count; index += 1) {
    const port = `sys/class/infiniband/mlx5_${index}/ports/1`;
    tree.replace({
      [`${port}/state`]: isUp ? "4: ACTIVE" : "1: DOWN",
      [`${port}/phys_state`]: isUp ? "5: LinkUp" : "2: Polling",
    });
  }
}

function writeInterface(tree: FileTree, name: string, index: number): void {
  const isPort = ports.includes(name);
  const device = `0000:${index.toString(16).padStart(2, "0")}:00.0`;
  const folder = isPort ? `devices/pci0000:00/${device}/net/${name}` : `devices/virtual/net/${name}`;
  tree.link(`sys/class/net/${name}`, `../../${folder}`);
  tree.folder(`sys/${folder}`);
  if (!isPort) return;
  tree.link(`sys/${folder}/device`, `../../../${device}`);
  tree.write({
    [`sys/${folder}/operstate`]: "up",
    [`sys/${folder}/carrier_changes`]: 2,
    [`sys/${folder}/speed`]: 100_000,
    // Of InfiniBand and of Ethernet.
    [`sys/${folder}/type`]: name.startsWith("ib") ? 32 : 1,
    [`sys/${folder}/dev_port`]: 0,
  });
}
