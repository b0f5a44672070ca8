import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import { describe, expect, it } from "vitest";
import { judgeKernelLog } from "./core/judge-kernel-log.ts";
import { emptyHost, nowSeconds, write } from "./kernel-log.test.kit.ts";
import { createKernelLog } from "./kernel-log.ts";

const iscsi = "platform/host7/session3/target7:0:0/7:0:0:0/block/sdb";
const sata = "pci0000:00/0000:00:17.0/ata1/host0/target0:0:0/0:0:0:0/block/sdb";
const ofPod = "/var/lib/kubelet/pods/1a2b/volumes/kubernetes.io~csi/pvc-1/mount";
const broken = (disk: string) => [
  `I/O error, dev ${disk}, sector 8 op 0x1:(WRITE)`,
  `EXT4-fs (${disk}): Remounting filesystem read-only`,
];

/** The faults of a host with these disks, of which the last one is mounted and lies on the others. */
async function faultsOf(paths: readonly string[], mountPoint: string, lines: readonly string[], model = "") {
  const { folder, log } = emptyHost();
  mkdirSync(join(folder, "sys/class/block"), { recursive: true });
  const places = paths.map((path) => join(folder, "sys/devices", path));
  for (const [index, place] of places.entries()) {
    for (const inside of ["slaves", "holders", "device"]) mkdirSync(join(place, inside), { recursive: true });
    writeFileSync(join(place, "dev"), `8:${index + 1}\n`);
    writeFileSync(join(place, "device/model"), model);
    symlinkSync(place, join(folder, "sys/class/block", basename(place)));
    for (const below of places.slice(0, index)) {
      symlinkSync(below, join(place, "slaves", basename(below)));
      symlinkSync(place, join(below, "holders", basename(place)));
    }
  }
  mkdirSync(join(folder, "proc/1"));
  const source = paths.length === 0 ? "/dev/sdb" : "/dev/disk";
  writeFileSync(
    join(folder, "proc/1/mountinfo"),
    `30 1 8:${paths.length} / ${mountPoint} rw - ext4 ${source} rw\n`,
  );
  write(log, ...lines);
  const options = { log, memoryFile: null, procRoot: join(folder, "proc"), hostRoot: folder, nowSeconds };
  const kernelLog = createKernelLog({ ...options, roster: createGpuRoster() });
  const evidence = await kernelLog.poll();
  kernelLog.close();
  return judgeKernelLog(evidence, { logWanted: true }, nowSeconds()).faults.map(
    ({ severity, kind, subject }) => `${severity} ${kind} ${subject}`,
  );
}

describe("errors of a disk", () => {
  it("are one note where it is a pod's volume of another machine", async () => {
    expect(await faultsOf([iscsi], ofPod, broken("sdb"))).toEqual(["info volume_disconnected disk:sdb"]);
  });

  it("are one note where a pod's encrypted volume lies on it", async () => {
    expect(await faultsOf([iscsi, "virtual/block/dm-1"], ofPod, broken("dm-1"))).toEqual([
      "info volume_disconnected disk:dm-1",
    ]);
  });

  it("are one note where the disk below a pod's encrypted volume fails first", async () => {
    const lines = ["I/O error, dev sdb, sector 8 op 0x1:(WRITE)", ...broken("dm-1")];
    expect(await faultsOf([iscsi, "virtual/block/dm-1"], ofPod, lines)).toEqual([
      "info volume_disconnected disk:sdb",
    ]);
  });

  it("are one note where it is a pod's cloud disk", async () => {
    const path = "pci0000:00/0000:00:1f.0/nvme/nvme1/nvme1n1";
    expect(await faultsOf([path], ofPod, broken("nvme1n1"), "Amazon Elastic Block Store")).toEqual([
      "info volume_disconnected disk:nvme1n1",
    ]);
  });

  it("leave the node's own file system critical, wherever its data lies", async () => {
    expect(await faultsOf([iscsi], "/scratch", broken("sdb"))).toEqual([
      "warning volume_disconnected disk:sdb",
      "critical filesystem_read_only disk:sdb",
    ]);
  });

  it("leave the node's own file system critical, where the disk is gone", async () => {
    expect(await faultsOf([], "/scratch", ["EXT4-fs (sdb): shut down requested (2)"])).toEqual([
      "critical filesystem_read_only mount:/scratch",
    ]);
  });

  it("are those of a drive of the node, also where a pod uses it and some connection broke", async () => {
    const lines = ["connection1:0: detected conn error (1020)", ...broken("sdb")];
    expect(await faultsOf([sata], ofPod, lines)).toEqual([
      "warning disk_errors disk:sdb",
      "warning filesystem_read_only disk:sdb",
    ]);
  });
});
