import { describe, expect, it } from "vitest";
import { StorageHost } from "./storage-host.test.kit.ts";

const missing = "critical drive_missing drive:S1";
const data = "/data ext4 /dev/nvme10n1 rw";
const shutdown = (device: string) => [
  `EXT4-fs (${device}): shut down requested (2)`,
  `Aborting journal on device ${device}-8.`,
  `Buffer I/O error on dev ${device}, logical block 0, lost sync page write`,
  `EXT4-fs (${device}): I/O error while writing superblock`,
];

/** /scratch is on drive S1 (nvme1), and /data on S2 (nvme10). */
async function twoDrives(device = "nvme1n1", files: Record<string, string> = {}) {
  const host = new StorageHost();
  const insert = (name: string, slot: number) =>
    host.files.write({
      [`sys/class/nvme/${name}/serial`]: `S${slot}`,
      [`sys/class/nvme/${name}/address`]: `0000:0${slot}:00.0`,
      [`sys/class/nvme/${name}/state`]: "live",
      [`sys/class/nvme/${name}/${name}c7n1/size`]: "2097152",
      [`sys/class/block/${name}n1/${name}n1p1/partition`]: "1",
    });
  const pull = (name = "nvme1") => {
    host.files.remove(`sys/class/nvme/${name}`);
    host.files.remove(`sys/class/block/${name}n1`);
  };
  insert("nvme1", 1);
  insert("nvme10", 2);
  host.files.link("sys/bus/pci/devices/0000:01:00.0", "../../../devices/0000:00:03.0/0000:01:00.0");
  host.files.write(files);
  host.mount(data, `/scratch ext4 /dev/${device} rw`);
  expect(await host.alerts()).toEqual([]);
  return { host, insert, pull };
}

const stacked = (name: string, level = "") => ({
  [`sys/class/block/nvme1n1/holders/${name}`]: "",
  [`sys/class/block/${name}/slaves/nvme1n1`]: "",
  [`sys/class/block/${name}/md/level`]: level,
});

describe("a lost NVMe drive", () => {
  it.each([
    ["nvme1n1", {}],
    ["nvme1n1p1", {}],
    ["dm-0", stacked("dm-0")],
    ["md0", stacked("md0", "raid0")],
  ])("under %s is one critical fault, until it is accepted", async (device, files) => {
    const { host, pull } = await twoDrives(device, files);
    pull();
    expect(host.isOutdated("parts")).toBe(true);
    host.log("pcieport 0000:00:03.0: pciehp: Slot(1): Link Down", ...shutdown(device));
    host.mount(data, `/scratch ext4 /dev/${device} rw,shutdown`);
    expect(await host.alerts()).toEqual([missing]);
    expect(JSON.stringify(host.outcomes.map(({ faults }) => faults))).not.toContain("fsck");
    expect(host.isOutdated("parts")).toBe(false);
    host.mount(data);
    host.restartAgent();
    expect(await host.alerts()).toEqual([missing]);
    await host.parts.accept();
    host.restartAgent();
    expect(await host.alerts()).toEqual([]);
  });

  it.each(["deleting", "dead"])("explains its errors while its controller is %s", async (state) => {
    const { host } = await twoDrives();
    host.files.write({ "sys/class/nvme/nvme1/state": state });
    host.log("nvme nvme1: Disabling device after reset failure: -19", ...shutdown("nvme1n1"));
    expect(await host.alerts(["kernel-log"])).toEqual([]);
    expect(host.isOutdated("parts")).toBe(true);
    expect(await host.alerts()).toEqual([missing]);
  });

  it("replaces its earlier errors, but not the faults of another drive", async () => {
    const { host, pull } = await twoDrives();
    host.log("I/O error, dev nvme1n1, sector 8 op 0x0:(READ)", ...shutdown("nvme10n1"));
    expect(await host.alerts()).toContain("warning disk_errors disk:nvme1n1");
    pull();
    host.mount();
    expect(await host.alerts(["parts", "kernel-log"])).toEqual([
      missing,
      "critical filesystem_read_only mount:/data",
      "warning disk_errors disk:nvme10n1",
      "warning mount_missing mount:/data",
    ]);
  });

  it("does not hide the drive that gets its name after a reboot", async () => {
    const { host, insert, pull } = await twoDrives("dm-0", stacked("dm-0"));
    pull();
    pull("nvme10");
    insert("nvme1", 2);
    host.mount("/data ext4 /dev/dm-0 rw");
    host.reboot(host.now);
    host.log("EXT4-fs (dm-0): Remounting filesystem read-only", "I/O error, dev nvme1n1, sector 8");
    expect(await host.alerts()).toEqual([
      missing,
      "critical filesystem_read_only mount:/data",
      "warning disk_errors disk:nvme1n1",
    ]);
  });

  it("is a warning if it was unmounted first", async () => {
    const { host, pull } = await twoDrives();
    host.mount(data);
    await host.alerts();
    pull();
    expect(await host.alerts()).toEqual(["warning drive_missing drive:S1"]);
  });

  it.each([
    ["raid0", [missing]],
    ["raid1", ["critical array_degraded array:md0", "warning drive_missing drive:S1"]],
  ])("explains a broken array only without redundancy: %s", async (level, alerts) => {
    const { host, pull } = await twoDrives("md0", stacked("md0", level));
    pull();
    host.files.write({ "proc/mdstat": `md0 : broken ${level} nvme1n1[0] sdb[1]\n      100 blocks` });
    expect(await host.alerts()).toEqual(alerts);
  });

  it("skips confirmation and the boot grace period only if this agent saw it working", async () => {
    const { host, pull } = await twoDrives();
    const isImmediate = async () => {
      await host.alerts(["parts"]);
      return host.outcomes[0]?.faults.some((fault) =>
        host.probes.find(({ name }) => name === "parts")?.isSaidOutright?.(fault),
      );
    };
    pull();
    expect([await isImmediate(), await isImmediate()]).toEqual([true, true]);
    host.reboot(host.now);
    expect(await isImmediate()).toBe(false);
  });
});
