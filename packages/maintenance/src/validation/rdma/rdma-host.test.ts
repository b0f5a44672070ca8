import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { maintenanceConfigSchema } from "../../config/config-schema.ts";
import { type Adapter, link, rdmaHost } from "./rdma-host.test.kit.ts";
import { type RdmaHost, readRdmaHost } from "./rdma-host.ts";

const route = (name: string, metric: number, mask: string = "00000000"): string =>
  `${name}\t00000000\t0100000A\t0003\t0\t0\t${metric}\t${mask}\t0\t0\t0\n`;
const gid = (index: number, address: string, type: string, name: string): Record<string, string> => ({
  [`ports/1/gids/${index}`]: address,
  [`ports/1/gid_attrs/types/${index}`]: type,
  [`ports/1/gid_attrs/ndevs/${index}`]: name,
});
const mapped = "0000:0000:0000:0000:0000:ffff:0a00:0105";
const roce = (name: string, netdev: string): Adapter => ({
  name,
  layer: "Ethernet",
  files: gid(3, mapped, "RoCE v2", netdev),
});
const two = [{ name: "mlx5_0" }, { name: "mlx5_1" }];

function read(adapters: readonly Adapter[], rdma: object = {}): Promise<RdmaHost> {
  const routes = route("rail0", 500) + route("rail1", 0, "00FFFFFF") + route("bond0", 100);
  const hostRoot = rdmaHost(adapters, { "proc/net/route": routes });
  link(
    join(hostRoot, "sys/devices/0000:15:01.0/0000:18:00.0"),
    join(hostRoot, "sys/bus/pci/devices/0000:18:00.0"),
  );
  const gpu = { index: 0, uuid: "", serial: null, name: "", busId: "0000:18:00.0" };
  return readRdmaHost(maintenanceConfigSchema.parse({ rdma: { tcpPort: 18_700, ...rdma } }).rdma, hostRoot, [
    gpu,
  ]);
}

it.each<[string, readonly Adapter[], string]>([
  [
    "in PCI order",
    [
      { name: "a", pci: "0000:c0:00.0" },
      { name: "b", pci: "0000:1a:00.0" },
    ],
    "b/1 a/1",
  ],
  [
    "beside a GPU, and not the storage ports",
    [...two, { name: "near", pci: "0000:15:01.0/0000:19:00.0" }],
    "near/1",
  ],
  [
    "of the model with the most capacity",
    [{ name: "dpu", model: "MT41692", rate: 200 }, ...two],
    "mlx5_0/1 mlx5_1/1",
  ],
  [
    "without the preferred default route",
    [roce("a", "bond0"), roce("b", "rail0"), roce("c", "rail1")],
    "b/1 c/1",
  ],
  ["including one that is down", [{ name: "down", state: "1: DOWN" }, { name: "up" }], "down/1 up/1"],
  ["not if all are down", [{ name: "down", state: "1: DOWN" }], ""],
  ["but no EFA device", [{ name: "rdmap0s6", layer: "Unspecified" }], ""],
  ["but no virtual function", [{ name: "mlx5_9", files: { "device/physfn": "" } }], ""],
  [
    "but no NVSwitch bridge",
    [0, 1, 2, 3].map((each) => ({ name: `b${each}`, pci: `0000:05:00.${each}` })),
    "",
  ],
])("finds the compute ports %s", async (_, adapters, names) => {
  expect((await read(adapters)).ports.map(({ port }) => port.name).join(" ")).toBe(names);
});

it("names the active ports that it leaves out", async () => {
  expect((await read([...two, { name: "dpu", model: "other" }])).notes).toEqual([
    expect.stringMatching(/: dpu\/1\.$/),
  ]);
});

it("takes configured ports in their order, and rejects an unknown one", async () => {
  const adapters = [roce("a", "bond0"), ...two];
  const { ports } = await read(adapters, { ports: ["mlx5_1/1", "a"] });
  expect(ports.map(({ port, tcpPort }) => `${port.name} ${tcpPort}`)).toEqual([
    "mlx5_1/1 18700",
    "a/1 18701",
  ]);
  await expect(read(adapters, { ports: ["mlx5_7"] })).rejects.toThrow("mlx5_7");
});

it("chooses the routable RoCE v2 GID wherever it is, and reports a port without one", async () => {
  const unusable = {
    ...gid(0, "fe80:0000:0000:0000:0000:00ff:fe00:0101", "RoCE v2", "rail0"),
    ...gid(1, "0000:0000:0000:0000:0000:0000:0000:0000", "RoCE v2", ""),
    ...gid(2, mapped, "IB/RoCE v1", "rail0"),
  };
  const usable = {
    ...gid(5, "fd00:0000:0000:0000:0000:0000:0000:0001", "RoCE v2", "rail0"),
    ...gid(11, mapped, "RoCE v2", "rail0"),
  };
  const { ports } = await read([
    { name: "a", layer: "Ethernet", files: { ...unusable, ...usable } },
    { name: "b", layer: "Ethernet", files: unusable },
  ]);
  expect(ports).toMatchObject([
    { port: { gid: { index: 11, ipv4: "10.0.1.5" } }, problem: undefined },
    { problem: expect.stringContaining("RoCE v2") },
  ]);
});

it("does not use a TCP port on which another service listens", async () => {
  const server = createServer().listen(0, "0.0.0.0");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { ports } = await read([{ name: "a" }], { tcpPort: (server.address() as AddressInfo).port });
  expect(ports[0]?.problem).toContain("is in use");
});

it.each([[["mlx5_0:1"]], [["mlx5_0", "mlx5_0/1"]], [[]]])("rejects the ports %j", (ports) => {
  expect(maintenanceConfigSchema.safeParse({ rdma: { ports } }).success).toBe(false);
});
