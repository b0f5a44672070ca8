import { describe, expect, it } from "vitest";
import { type WatchedHost, watchedHost } from "../host/host-files.test.kit.ts";

const infiniband = "020700 15b3:1021";
const nvme = "010802 144d:a80a";
const h100 = "030200 10de:2330";

/** Speed and width, as `32x16`. */
function setLink(host: WatchedHost, path: string, max: string, current = max): void {
  for (const [which, text] of Object.entries({ max, current })) {
    const [speed, width] = text.split("x");
    host.write({
      [`sys/devices/pci0000:00/${path}/${which}_link_speed`]: `${speed}.0 GT/s PCIe`,
      [`sys/devices/pci0000:00/${path}/${which}_link_width`]: `${width}`,
    });
  }
}

/** Puts a card that can do `32x16` below a port, and gives its path. */
function plug(
  host: WatchedHost,
  bus: number,
  id: string,
  current: string,
  port = "32x16",
  above = "",
): string {
  const [address, portPath] = [`0000:1${bus}:00.0`, `${above}0000:00:0${bus}.0`];
  const path = `${portPath}/${address}`;
  setLink(host, portPath, port);
  setLink(host, path, "32x16", current);
  host.link(`sys/bus/pci/devices/${address}`, `../../../devices/pci0000:00/${path}`);
  host.card(address, id, "any", "nvme");
  return path;
}

describe("the PCIe link of an RDMA card", () => {
  it("must do what card and slot can, until less is accepted", async () => {
    const host = watchedHost();
    plug(host, 0, infiniband, "32x8");
    const agent = host.start();
    expect(await agent.find("parts")).toEqual([
      "warning: InfiniBand card 0000:10:00.0 has PCIe x8 at 32 GT/s, expected x16 at 32 GT/s",
    ]);
    await agent.parts.accept();
    expect(await agent.find("parts")).toEqual([]);
  });

  it.each([
    ["an older slot", "16x16"],
    ["the made-up port of a virtual machine", "32x32"],
  ])("is right in %s", async (_, port) => {
    const host = watchedHost();
    plug(host, 0, infiniband, "16x16", port);
    expect(await host.start().find("parts")).toEqual([]);
  });
});

describe("the PCIe link of a drive", () => {
  const slow = ["warning: NVMe controller 0000:10:00.0 has PCIe x2 at 32 GT/s, expected x16 at 32 GT/s"];

  it("may be narrow, but not narrower than before; that is seen within 10 minutes", async () => {
    const host = watchedHost();
    const path = plug(host, 0, nvme, "32x4");
    const agent = host.start();
    expect(await agent.find("parts")).toEqual([]);
    setLink(host, path, "32x16", "32x2");
    expect(await agent.find("parts")).toEqual([]);
    host.clock.now += 600;
    expect(await agent.find("parts")).toEqual(slow);
    host.write({ [`sys/devices/pci0000:00/${path}/power/runtime_status`]: "suspended" });
    expect(await agent.find("parts")).toEqual([]);
  });

  it("is compared with its like", async () => {
    const host = watchedHost();
    for (const bus of [0, 1, 2, 3]) plug(host, bus, nvme, bus === 0 ? "32x2" : "32x4");
    expect(await host.start().find("parts")).toEqual(slow);
  });
});

it("misses the lanes of a switch above a GPU, but not its speed, nor the GPU's own link", async () => {
  const host = watchedHost();
  const upstream = "0000:00:09.0/0000:05:00.0";
  setLink(host, "0000:00:09.0", "32x16");
  setLink(host, upstream, "32x16");
  const gpu = plug(host, 0, h100, "32x16", "32x16", `${upstream}/`);
  await host.start().run("parts");
  setLink(host, gpu, "32x16", "8x8");
  setLink(host, upstream, "32x16", "8x16");
  expect(await host.start().find("parts")).toEqual([]);
  setLink(host, upstream, "32x16", "32x8");
  expect(await host.start().find("parts")).toEqual([
    "warning: PCIe switch 0000:05:00.0 has PCIe x8 at 32 GT/s, expected x16 at 32 GT/s",
  ]);
});
