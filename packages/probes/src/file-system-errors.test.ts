import { blocksUndrain, needsInspection } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { bootedAt, day, StorageHost } from "./storage-host.test.kit.ts";

const stopped = ["critical filesystem_read_only mount:/data"];
const damaged = ["critical filesystem_damaged mount:/data"];
const inherited = ["warning filesystem_needs_check mount:/data"];
const error = (device = "sdb") => `EXT4-fs error (device ${device}): trigger_test_error:129: comm bash: test`;
const failure = (device = "sdb") => [
  error(device),
  `Aborting journal on device ${device}-8.`,
  `EXT4-fs (${device}): Remounting filesystem read-only`,
];
const mounted = "EXT4-fs (sdb): mounted filesystem with ordered data mode. Opts: errors=remount-ro";
const unrepaired = [
  "EXT4-fs warning (device sdb): ext4_clear_journal_err:6300: Filesystem error recorded from previous mount: IO failure",
  "EXT4-fs (sdb): warning: mounting fs with errors, running e2fsck is recommended",
  mounted,
  "EXT4-fs (sdb): error count since last fsck: 1",
  "EXT4-fs (sdb): last error at time 1799999000: trigger_test_error:129",
];

function ext4(options = "rw,errors=remount-ro", device = "sdb", source = `/dev/${device}`) {
  const host = new StorageHost();
  host.mount(`/srv/bound ext4 ${source} ${options}`, `/data ext4 ${source} ${options}`);
  const record = (count: number | string, at = host.now) =>
    host.files.write({
      [`sys/fs/ext4/${device}/errors_count`]: `${count}`,
      [`sys/fs/ext4/${device}/last_error_time`]: `${at}`,
    });
  record(0, 0);
  const gauge = () =>
    host.outcomes[0]?.report.readings.find(({ name }) => name === "filesystem_read_only")?.value;
  return { host, record, gauge };
}

async function expectLasting(host: StorageHost, alerts: readonly string[]): Promise<void> {
  expect(await host.alerts()).toEqual(alerts);
  host.now += 2 * day;
  expect(await host.alerts()).toEqual(alerts);
  host.restartAgent();
  expect(await host.alerts()).toEqual(alerts);
}

describe("an ext4 error in this boot", () => {
  it.each([
    ["nvme0n1p2", "/dev/nvme0n1p2"],
    ["md127", "/dev/md/scratch"],
    ["dm-3", "/dev/mapper/vg-data"],
    ["sda1", "/dev/root"],
  ])("is one lasting fault on %s mounted as %s", async (device, source) => {
    const { host, record, gauge } = ext4(undefined, device, source);
    host.files.link("sys/dev/block/259:0", `../../devices/block/${device}`);
    expect([await host.alerts(), gauge()]).toEqual([[], 0]);
    record(1);
    host.log(...failure(device));
    expect(await host.alerts(["kernel-log"])).toEqual(stopped);
    expect(host.isOutdated("disks")).toBe(true);
    await expectLasting(host, stopped);
    host.log(error(device));
    expect([await host.alerts(), gauge(), host.isOutdated("disks")]).toEqual([stopped, 1, false]);
  });

  it.each([
    ["errors=continue", "rw", 1, [error()], damaged, 0],
    ["errors=continue and no log", "rw", 1, [], damaged, 0],
    ["errors=continue and an aborted journal", "rw", 1, failure(), stopped, 1],
    ["errors=remount-ro and no log", "rw,errors=remount-ro", 1, [], stopped, 1],
    ["emergency_ro", "rw,emergency_ro", 1, failure(), stopped, 1],
    ["an uncounted shutdown", "rw", 0, ["EXT4-fs (sdb): shut down requested (1)"], stopped, 1],
  ])("lasts with %s", async (_, options, count, lines, alerts, readOnly) => {
    const { host, record, gauge } = ext4(options);
    record(count);
    host.log(...lines);
    await expectLasting(host, alerts);
    expect(gauge()).toBe(readOnly);
  });

  it("follows the superblock's error policy, and leaves a later mount writable", async () => {
    const { host, record } = ext4("rw");
    record(1, bootedAt + 100);
    host.files.write({ "proc/fs/ext4/sdb/options": "rw\nerrors=remount-ro" });
    expect(await host.alerts()).toEqual(stopped);
    host.files.write({
      "sys/fs/ext4/sdb/journal_task": "77",
      "proc/77/stat": `77 (jbd2/sdb-8) S ${"0 ".repeat(18)}20000 0`,
    });
    await expectLasting(host, damaged);
  });

  it("survives unmounting and mounting, and clears after fsck", async () => {
    const { host, record, gauge } = ext4();
    record(1);
    host.log(...failure());
    await host.alerts();
    host.mount();
    host.log(...failure());
    expect(await host.alerts(["kernel-log"])).toEqual(stopped);
    host.mount("/data ext4 /dev/sdb rw,errors=remount-ro");
    host.log(...unrepaired);
    expect([await host.alerts(["disks", "kernel-log"]), gauge()]).toEqual([damaged, 0]);
    record(0, 0);
    host.log(mounted);
    expect(await host.alerts(["disks", "kernel-log"])).toEqual([]);
  });

  it.each([-20 * day, 20 * day])("is recognized although the clock was off by %i s", async (skew) => {
    const [logged, watched] = [ext4(), ext4()];
    await watched.host.alerts();
    logged.host.log(...failure());
    for (const { host, record } of [logged, watched]) record(1, host.now + skew);
    await expectLasting(logged.host, stopped);
    expect([await watched.host.alerts(), await watched.host.alerts()]).toEqual([stopped, stopped]);
  });

  it.each(["loop3", "dm-1"])("raises no alert for an image on %s", async (device) => {
    const { host, record } = ext4("rw,emergency_ro", device);
    host.files.write({ "sys/class/block/dm-1/slaves/loop3": "" });
    record(1);
    host.log(...failure(device));
    await expectLasting(host, []);
  });

  it("does not keep the node drained for a pod's drive", async () => {
    const { host, record } = ext4(undefined, "nvme0n1");
    host.mount("/pods/1/volumes/a ext4 /dev/nvme0n1 rw,errors=remount-ro");
    record(1);
    host.log(...failure("nvme0n1"));
    await expectLasting(host, ["warning filesystem_read_only mount:/pods/1/volumes/a"]);
    expect(host.outcomes[0]?.faults.filter(blocksUndrain)).toEqual([]);
  });
});

describe("ext4 errors from before this boot", () => {
  it("are a warning that never drains, until a new error happens", async () => {
    const { host, record, gauge } = ext4();
    record(1);
    host.log(...failure());
    await host.alerts();
    host.now += 600;
    host.reboot(host.now - 500);
    await expectLasting(host, inherited);
    const faults = host.outcomes[0]?.faults.filter(({ kind }) => kind.startsWith("filesystem")) ?? [];
    expect([gauge(), faults.some(blocksUndrain), faults.some(needsInspection)]).toEqual([0, false, false]);
    record(2);
    expect(await host.alerts()).toEqual(stopped);
  });

  it.each([
    ["the kernel's reminders", bootedAt - 1000, unrepaired],
    ["a hardware clock in local time", bootedAt + 3600, unrepaired],
    ["a timestamp in the future", bootedAt + 100 * day, []],
    ["no timestamp", 0, []],
  ])("stay a warning with %s", async (_, at, lines) => {
    const { host, record } = ext4();
    record(1, at);
    host.log(...lines);
    await expectLasting(host, inherited);
  });
});

it.each(["", "many", "-1"])("an ext4 error count of %j is unknown", async (text) => {
  const { host, record, gauge } = ext4();
  record(text);
  expect([await host.alerts(), gauge()]).toEqual([["warning check_gave_no_result mount:/data"], null]);
});

it.each(["XFS (sdb): Mounting V5 Filesystem", "ringrift: cleared sdb"])(
  "XFS corruption lasts until %j",
  async (line) => {
    const host = new StorageHost();
    host.mount("/data xfs /dev/sdb rw");
    host.log("XFS (sdb): Metadata CRC error detected at xfs_agf_read_verify+0x5e/0x110 [xfs]");
    await expectLasting(host, damaged);
    host.log(line);
    expect(await host.alerts()).toEqual([]);
  },
);

it("Btrfs corruption lasts until its counters are reset", async () => {
  const host = new StorageHost();
  const record = (count: number) =>
    host.files.write({ "sys/fs/btrfs/id/devinfo/1/error_stats": `read_errs 4\ncorruption_errs ${count}` });
  host.mount("/data btrfs /dev/mapper/data rw");
  host.files.write({ "sys/class/block/dm-0/dm/name": "data", "sys/fs/btrfs/id/devices/dm-0": "" });
  record(1);
  expect(await host.alerts()).toEqual(inherited);
  host.log("BTRFS warning (device dm-0): csum failed root 5 ino 257 off 0");
  await expectLasting(host, ["warning filesystem_damaged mount:/data"]);
  record(0);
  expect(await host.alerts()).toEqual([]);
});
