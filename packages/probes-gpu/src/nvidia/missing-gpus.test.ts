import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readMissingGpus } from "./missing-gpus.ts";
import { readGpuHardware } from "./pci-devices.ts";

interface Gpu {
  /** Driver that sysfs shows; null is none. */
  readonly driver: string | null;
  /** Whether /proc/driver/nvidia/gpus has an entry for it. */
  readonly entry: boolean;
  /** Whether its device node is in /dev. */
  readonly node: boolean;
  readonly excluded?: boolean;
  readonly virtualFunction?: boolean;
}

const good: Gpu = { driver: "nvidia", entry: true, node: true };
const busId = (index: number) => `0000:${(0x18 + index).toString(16)}:00.0`;

/** What is missing on a host with these GPUs, of which nvidia-smi lists those at `listed`. */
async function missing(gpus: readonly Gpu[], listed: readonly number[]): Promise<readonly string[]> {
  const root = mkdtempSync(join(tmpdir(), "missing-gpus-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [procRoot, sysRoot, devRoot] = [join(root, "proc"), join(root, "sys"), join(root, "dev")];
  mkdirSync(devRoot);
  mkdirSync(procRoot);
  for (const [index, { driver, entry, node, excluded, virtualFunction }] of gpus.entries()) {
    const device = join(sysRoot, "bus/pci/devices", busId(index));
    mkdirSync(device, { recursive: true });
    writeFileSync(join(device, "vendor"), "0x10de\n");
    writeFileSync(join(device, "class"), "0x030200\n");
    if (driver !== null) symlinkSync(`../../../../bus/pci/drivers/${driver}`, join(device, "driver"));
    if (virtualFunction === true) symlinkSync("../0000:18:00.0", join(device, "physfn"));
    // Minors do not follow the order of the bus.
    const minor = gpus.length - 1 - index;
    if (node) writeFileSync(join(devRoot, `nvidia${minor}`), "");
    if (!entry) continue;
    const folder = join(procRoot, "driver/nvidia/gpus", busId(index));
    mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(folder, "information"),
      `Model: \t\t NVIDIA H100 80GB HBM3\nDevice Minor: \t ${minor}\nGPU Excluded:\t ${excluded ? "Yes" : "No"}\n`,
    );
  }
  const { signal } = new AbortController();
  const hardware = await readGpuHardware(procRoot, sysRoot, signal);
  return readMissingGpus(hardware, new Set(listed.map(busId)), { procRoot, devRoot }, signal);
}

describe("a GPU that is on the PCI bus and not in nvidia-smi", () => {
  it("is missing when it died: the driver still has it, with its entry and its device node", async () => {
    expect(await missing([good, good, good], [0, 2])).toEqual([busId(1)]);
    expect(await missing([good, good, good], [0, 1, 2])).toEqual([]);
  });

  it("is missing when the driver could not start it at boot, so that no driver is bound", async () => {
    const failed = { driver: null, entry: false, node: false };
    expect(await missing([good, failed], [0])).toEqual([busId(1)]);
  });

  it("is missing where /proc has no entry of any GPU, or /dev no device node", async () => {
    const bare = { driver: "nvidia", entry: false, node: false };
    expect(await missing([bare, bare], [0])).toEqual([busId(1)]);
    const withEntry = { ...bare, entry: true };
    expect(await missing([withEntry, withEntry], [0])).toEqual([busId(1)]);
  });

  it.each(["vfio-pci", "nouveau"])("is not missing when %s has it", async (driver) => {
    expect(await missing([good, { driver, entry: false, node: false }], [0])).toEqual([]);
  });

  it("is not missing in a container whose runtime hides its entry in /proc", async () => {
    const hidden = { driver: "nvidia", entry: false, node: false };
    expect(await missing([good, hidden, hidden, hidden], [0])).toEqual([]);
    // As with --privileged, which brings every device node.
    expect(await missing([good, { ...hidden, node: true }], [0])).toEqual([]);
  });

  it("is not missing in a container that has no device node for it", async () => {
    const withheld = { driver: "nvidia", entry: true, node: false };
    expect(await missing([withheld, good, withheld, withheld], [1])).toEqual([]);
  });

  it("is missing in a container that was given it, and nothing is told of GPUs without a driver there", async () => {
    const withheld = { driver: "nvidia", entry: true, node: false };
    const failed = { driver: null, entry: false, node: false };
    expect(await missing([good, good, withheld, failed], [0])).toEqual([busId(1)]);
  });

  it("is not missing when an operator excluded it, or when it is a slice for a virtual machine", async () => {
    expect(await missing([good, { ...good, excluded: true }], [0])).toEqual([]);
    expect(await missing([good, { ...good, virtualFunction: true }], [0])).toEqual([]);
  });

  it("is missing when nvidia-smi finds none at all, but not in a container that was given none", async () => {
    expect(await missing([good, good], [])).toEqual([busId(0), busId(1)]);
    const hidden = { driver: "nvidia", entry: false, node: false };
    expect(await missing([hidden, hidden], [])).toEqual([]);
  });

  it("is not missing when nvidia-smi describes another host, as a replayed answer does", async () => {
    expect(await missing([good, good], [0, 7])).toEqual([]);
  });
});

it("The driver of a Jetson's screen is none for GPUs that are missing", async () => {
  const root = mkdtempSync(join(tmpdir(), "jetson-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const folder of ["sys/kernel", "driver/nvidia", "bus/pci/devices"])
    mkdirSync(join(root, folder), { recursive: true });
  const isLoaded = async (kernel: string) => {
    writeFileSync(join(root, "sys/kernel/osrelease"), kernel);
    return (await readGpuHardware(root, root, new AbortController().signal)).driverLoaded;
  };
  expect([await isLoaded("5.15.0-171-generic\n"), await isLoaded("5.10.120-tegra\n")]).toEqual([true, false]);
});
