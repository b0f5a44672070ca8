import { expect, it } from "vitest";
import { type WatchedHost, watchedHost } from "./host-files.test.kit.ts";

type Gid = readonly [gid: string, link: string];

const empty = "0000:0000:0000:0000:0000:0000:0000:0000";
const linkLocal = "fe80:0000:0000:0000:0a88:c2ff:fe01:0203";
const ipv4 = "0000:0000:0000:0000:0000:ffff:0a00:0102";
const lost = ["warning: RoCE port mlx5_0 lost its IP address"];

/** Writes a port whose GID table has the default entry, then these entries by index. */
function writePort(host: WatchedHost, gids: Readonly<Record<number, Gid>> = {}, card = 0): void {
  const device = `sys/class/infiniband/mlx5_${card}`;
  const port = `${device}/ports/1`;

  host.write({
    [`${device}/device/net/rail${card}/flags`]: "0x1003",
    [`${port}/state`]: "4: ACTIVE",
    [`${port}/rate`]: "400 Gb/sec (4X NDR)",
    [`${port}/link_layer`]: "Ethernet",
  });
  for (let index = 0; index < 16; index += 1) {
    const [gid, link] = gids[index] ?? (index === 0 ? [linkLocal, `rail${card}`] : [empty]);
    host.write({ [`${port}/gids/${index}`]: gid });
    host.write({ [`${port}/gid_attrs/ndevs/${index}`]: link ?? "" });
  }
}

const faultsOf = (host: WatchedHost): Promise<string[]> => host.start().find("infiniband");

/** An earlier agent has saved the baseline, so every test includes a restart. */
async function hostThatHad(gid: Gid = [ipv4, "rail0"], uptimeSeconds = 86_400): Promise<WatchedHost> {
  const host = watchedHost();
  host.card("0000:01:00.0", "020000 8086:1521", "igb");
  host.write({
    "proc/uptime": `${uptimeSeconds} 9`,
    "sys/class/net/rail0.7/lower_rail0/flags": "0x1003",
    "sys/class/net/eth0/flags": "0x1003",
  });
  writePort(host, { 3: gid });
  expect(await faultsOf(host)).toEqual([]);
  host.write({ "proc/uptime": "86400 9" });
  return host;
}

it.each<[string, Gid, string[]]>([
  ["an IPv4 address", [ipv4, "rail0"], lost],
  ["an IPv6 address", ["fd00:0000:0000:0000:0000:0000:0000:0002", "rail0"], lost],
  ["an address on a VLAN", [ipv4, "rail0.7"], lost],
  ["a link-local IPv6 address", [linkLocal, "rail0"], []],
  ["a link-local IPv4 address", ["0000:0000:0000:0000:0000:ffff:a9fe:0102", "rail0"], []],
  ["the address of a pod", [ipv4, "net1"], []],
  ["the address of a pod whose interface has the name of a host interface", [ipv4, "eth0"], []],
])("a port that no longer has %s", async (_, gid, faults) => {
  const host = await hostThatHad(gid);
  writePort(host);
  expect(await faultsOf(host)).toEqual(faults);
});

it("an address that only existed during boot is not missed", async () => {
  const host = await hostThatHad([ipv4, "rail0"], 20);
  writePort(host);
  expect(await faultsOf(host)).toEqual([]);
});

it.each<[string, Gid]>([
  ["moved within the table", [ipv4, "rail0"]],
  ["was lent to a pod", [ipv4, "net1"]],
])("an address that %s is not lost", async (_, gid) => {
  const host = await hostThatHad();
  writePort(host, { 15: gid });
  expect(await faultsOf(host)).toEqual([]);
});

it("a port whose interface is in a pod has no fault", async () => {
  const host = await hostThatHad();
  writePort(host);
  host.remove("sys/class/infiniband/mlx5_0/device/net/rail0");
  expect(await faultsOf(host)).toEqual([]);
});

it("accepting the baseline resolves the fault, until the port gets and loses another address", async () => {
  const host = await hostThatHad();
  const agent = host.start();
  writePort(host);
  expect(await agent.find("infiniband")).toEqual(lost);
  await agent.parts.accept();
  expect(await faultsOf(host)).toEqual([]);
  writePort(host, { 2: [ipv4, "rail0"] });
  await faultsOf(host);
  writePort(host);
  expect(await faultsOf(host)).toEqual(lost);
});

it("an unused port is not compared with its peers, and many lost addresses are one fault", async () => {
  const host = watchedHost();
  const used = [0, 1, 2];
  writePort(host, {}, 3);
  for (const card of used) writePort(host, { 3: [ipv4, `rail${card}`] }, card);
  expect(await faultsOf(host)).toEqual([]);
  for (const card of used) writePort(host, {}, card);
  expect(await faultsOf(host)).toEqual([
    "warning: 3 RoCE ports lost their IP addresses: mlx5_0, mlx5_1, mlx5_2",
  ]);
});
