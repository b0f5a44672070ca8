// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { inKernelLog } from "./common-advice.ts";
import { advise } from "./remedy-step.ts";

/** Faults of disks, file systems and mounts. */
export const diskFaults = faultsOfPart({
  disk_full: {
    title: "Disk full",
    severity: "critical",
    meaning:
      "A file system has less than 3% and less than 2 GiB free. The severity is warning below 10% and 20 GiB, and for network file systems, /boot, /dev/shm and a memory-backed /tmp. Volumes that belong to a single pod or container are excluded.",
    howToTell: "Run `df -h` on the node to see the free space.",
    remedy: [advise.task("Delete old checkpoints. Find large directories with: du -xh --max-depth=2")],
    jobEffect: "storage",
    directReport: inKernelLog,
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  disk_filling: {
    title: "Disk filling up",
    severity: "warning",
    meaning: "A file system is projected to fill up within 4 hours, based on its growth over the last hour.",
    howToTell: "Run `df -h` on the node twice, a few minutes apart.",
    remedy: [advise.task("Identify the writing process (du, lsof +D) and free up space.")],
    jobEffect: "none",
    lookAgainSeconds: 60,
  },
  inodes_low: {
    title: "Inodes low",
    severity: "warning",
    meaning:
      "A file system has less than 5% of its inodes free, so file creation will soon fail. The severity is critical when no inodes are left.",
    howToTell: "Run `df -i` on the node to see inode usage.",
    remedy: [advise.task("Delete unneeded small files (df -i shows inode usage).")],
    jobEffect: "storage",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  filesystem_read_only: {
    title: "File system read-only",
    severity: "critical",
    meaning:
      "The kernel remounted a file system read-only or shut it down after an error. The severity is warning if only pods use the drive.",
    howToTell:
      "`touch MOUNT/test` on the node fails with `Read-only file system` or `Input/output error`. The mount options in `/proc/self/mountinfo` include `ro`, `emergency_ro` or `shutdown`, except on XFS, and on ext4 with some kernels, such as 6.12. For ext4, `grep . /sys/fs/ext4/*/errors_count` shows the errors since the last fsck.",
    remedy: [advise.drain(), advise.service("Check dmesg for I/O errors, then run fsck on the file system.")],
    jobEffect: "storage",
    looks: 1,
    needsInspection: true,
  },
  filesystem_damaged: {
    title: "File system corrupted",
    severity: "critical",
    meaning:
      "The kernel detected file system corruption. The severity is warning if only pods use the drive, and for Btrfs checksum errors.",
    howToTell:
      "`dmesg -T --level=emerg,alert,crit,err,warn` on the node shows the error and the affected file system.",
    remedy: [
      advise.service("Unmount the file system and run fsck."),
      advise.task("Check the drive (smartctl -a, nvme smart-log)."),
    ],
    jobEffect: "storage",
    looks: 1,
    needsInspection: true,
  },
  // A separate kind, because a recovery policy for `filesystem_damaged` also drains for a warning.
  filesystem_needs_check: {
    title: "File system needs a check",
    severity: "warning",
    meaning:
      "An ext4 or Btrfs file system has recorded errors from before this boot, or of unknown age. The node can keep running jobs.",
    howToTell:
      "`grep . /sys/fs/ext4/*/errors_count` or `btrfs device stats MOUNT` on the node shows a count above 0.",
    remedy: [
      advise.task(
        "During the next maintenance, unmount the file system and run fsck -f. For the root file system, boot with fsck.mode=force.",
      ),
    ],
    jobEffect: "none",
    looks: 1,
  },
  disk_hung: {
    title: "Disk hung",
    severity: "critical",
    meaning: "A disk or file system has been unresponsive for 30 s.",
    howToTell: "`timeout -s KILL 5 df MOUNT` on the node times out.",
    remedy: [advise.drain(), advise.task("Check dmesg for disk and controller I/O errors.")],
    jobEffect: "storage",
    blocks: "storage",
    slows: ["data_loader", "node_fault"],
    holdsProcesses: true,
    directReport: "If a file system query has remained blocked across several check runs",
    lookAgainSeconds: 15,
    alertAfterSeconds: 15,
  },
  disk_slow: {
    title: "High disk latency",
    severity: "warning",
    meaning: "Average disk latency exceeds 0.5 s, measured over at least 20 requests.",
    howToTell:
      "Run `iostat -x 5 2` on the node. The `r_await` and `w_await` columns show latency in milliseconds.",
    remedy: [
      advise.task("Check the drive (smartctl -a, nvme smart-log) and look for heavy writers (iotop)."),
    ],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    expectedDuring: "load_test",
    lookAgainSeconds: 15,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  disk_errors: {
    title: "Disk I/O errors",
    severity: "warning",
    meaning: "A disk is returning read or write errors.",
    howToTell: "`dmesg -T | grep -i 'i/o error'` on the node identifies the disk.",
    remedy: [
      advise.task(
        "Check the drive (smartctl -a, nvme smart-log), its cable and its controller. Move the data to another drive.",
      ),
    ],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    looks: 1,
    needsInspection: true,
  },
  disk_pressure: {
    title: "I/O pressure",
    severity: "warning",
    meaning: "All non-idle tasks were stalled on I/O for more than 80% of the last minute.",
    howToTell: "Run `cat /proc/pressure/io` on the node and check `avg60` on the `full` line.",
    remedy: [advise.task("Find the heaviest I/O workload (pidstat -d 5) and move it.")],
    jobEffect: "none",
    slows: ["data_loader"],
    expectedDuring: "load_test",
    lookAgainSeconds: 30,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  drive_missing: {
    title: "Drive missing",
    severity: "warning",
    meaning:
      "An NVMe drive in the hardware baseline is missing, has failed or has lost capacity. The severity is critical if it held a mounted file system without redundancy, unless only pods used it. The I/O, file system and mount faults that the loss causes raise no alerts of their own. This fault persists across reboots.",
    howToTell: "`lsblk -d -o NAME,SIZE,SERIAL` on the node does not list the drive, or shows a smaller size.",
    remedy: [advise.task("Check the kernel log for nvme messages and reseat the drive."), advise.accept()],
    jobEffect: "storage",
    expectedDuring: "boot",
    lookAgainSeconds: 15,
  },
  drive_failing: {
    title: "Drive failing",
    severity: "warning",
    meaning:
      "The drive's SMART data indicates imminent failure, data loss, low spare capacity or wear-out. The severity is critical if the drive has become read-only.",
    howToTell:
      "Run `smartctl -a DEVICE` or `nvme smart-log DEVICE` on the node and look for `FAILED`, a critical warning or uncorrectable errors.",
    remedy: [advise.task("Back up the data and replace the drive.")],
    jobEffect: "none",
    lookAgainSeconds: 60,
    needsInspection: true,
  },
  array_degraded: {
    title: "RAID array degraded",
    severity: "warning",
    meaning:
      "A RAID array or ZFS pool has lost a drive and is running degraded or on a spare. The severity is critical if the data is unreadable.",
    howToTell:
      "`cat /proc/mdstat` on the node shows `_` for a missing drive, as in `[U_]`. For ZFS, run `zpool status -x`. If the array is intentionally degraded, run `ringrift accept NODE`.",
    remedy: [advise.task("Replace the drive soon: another failure could cause data loss.")],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    lookAgainSeconds: 15,
  },
  mount_missing: {
    title: "Mount missing",
    severity: "warning",
    meaning:
      "A file system in the hardware baseline is not mounted. Jobs that use it will fail or fill the system disk.",
    howToTell: "`findmnt MOUNT` on the node prints nothing.",
    remedy: [advise.task("Mount the file system (`mount -a`).", "mount -a"), advise.accept()],
    jobEffect: "none",
    expectedDuring: "boot",
    lookAgainSeconds: 15,
  },
  network_mount_down: {
    title: "Network file system unavailable",
    severity: "critical",
    meaning:
      "A network file system has been unresponsive for 45 s or is denying access to this node. Processes that use it hang or fail. For an unresponsive mount, the alert fires after another 10 s. The severity is warning if the only evidence is in the kernel log.",
    howToTell: "`timeout -s KILL 10 stat -f MOUNT` on the node times out or reports `Stale file handle`.",
    remedy: [
      advise.task("Check the file server and the network path to it."),
      advise.note("If other nodes can reach it, remount it on this node (umount -l MOUNT, mount MOUNT)."),
    ],
    jobEffect: "storage",
    blocks: "storage",
    slows: ["data_loader", "node_fault"],
    holdsProcesses: true,
    expectedDuring: "boot",
    directReport: "If a query to the file server has remained blocked across several check runs",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
});
