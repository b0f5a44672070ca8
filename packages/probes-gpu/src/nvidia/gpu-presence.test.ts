import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createHostParts, runProbe } from "@ringrift/probe-kit";
import { hostFolder, startCheck } from "@ringrift/probe-kit/test-kit";
import { expect, it } from "vitest";
import { gpuPresenceCheck } from "./gpu-presence.ts";
import { createGpuRoster } from "./gpu-roster.ts";

const busIds = ["0000:10:00.0", "0000:11:00.0"];
const entryOf = (busId: string) => `proc/driver/nvidia/gpus/${busId}/information`;
const deviceOf = (busId: string) => `sys/bus/pci/devices/${busId}`;

function start() {
  const { procRoot, sysRoot, write, link, remove } = hostFolder();
  for (const busId of busIds) write({ [entryOf(busId)]: "", [`${deviceOf(busId)}/config`]: "registers" });
  const parts = createHostParts();
  const known = busIds.map((place, index) => ({
    id: `GPU-${index}`,
    place,
    name: String(index),
    model: "H100",
    size: 1,
  }));
  parts.update("gpu", known);
  const roster = createGpuRoster();
  const nowSeconds = () => 1;
  const probe = startCheck(gpuPresenceCheck, {
    procRoot,
    sysRoot,
    parts,
    roster,
    nowSeconds,
  });
  const look = async () => (await runProbe(probe, nowSeconds)).faults.map(({ summary }) => summary);
  /** As every register of a device reads that has fallen off the bus. */
  const silence = (busId: string): void =>
    writeFileSync(join(sysRoot, "bus/pci/devices", busId, "config"), Buffer.alloc(4, 0xff));
  return { write, link, remove, silence, look, roster };
}

type Host = ReturnType<typeof start>;

it.each([
  [
    "leaves the PCI bus",
    (host: Host) => host.remove("sys/bus/pci/devices/0000:11:00.0"),
    "no longer on the PCI bus",
  ],
  [
    "is given up by its driver",
    (host: Host) => host.remove("proc/driver/nvidia/gpus/0000:11:00.0"),
    "no longer listed by the driver",
  ],
  [
    "gives no answer on the bus",
    (host: Host) => host.silence("0000:11:00.0"),
    "not responding on the PCI bus",
  ],
])("A GPU that %s is lost, without a word of nvidia-smi", async (_, lose, what) => {
  const host = start();
  expect(await host.look()).toEqual([]);
  lose(host);
  expect(await host.look()).toEqual([`GPU 1 (0000:11:00.0) is lost: ${what}`]);
});

it("A GPU that this process never saw is not missed, as in a container that was not given it", async () => {
  const host = start();
  host.remove("proc/driver/nvidia/gpus/0000:11:00.0");
  expect(await host.look()).toEqual([]);
});

it("A GPU that was handed to a virtual machine, and all of them while the driver is upgraded, are not missed", async () => {
  const host = start();
  await host.look();
  host.remove("proc/driver/nvidia/gpus/0000:11:00.0");
  host.link(`${deviceOf("0000:11:00.0")}/driver`, "../../drivers/vfio-pci");
  expect(await host.look()).toEqual([]);
  host.remove("proc/driver/nvidia");
  expect(await host.look()).toEqual([]);
});

it("nvidia-smi is asked once two looks agree that a GPU is gone, and at once when it is back", async () => {
  const host = start();
  const alarms = async () => {
    await host.look();
    return host.roster.queryRequests;
  };
  expect(await alarms()).toBe(0);
  host.remove("proc/driver/nvidia/gpus/0000:11:00.0");
  expect([await alarms(), await alarms(), await alarms()]).toEqual([0, 1, 1]);
  host.write({ [entryOf("0000:11:00.0")]: "" });
  expect(await alarms()).toBe(2);
});
