// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of disks, file systems and mounts. */
export const diskFaults = faultsOfPart({
  disk_full: {
    severity: "critical",
    meaning:
      "Almost no space is left on a file system: under 3 % and 2 GiB. It is a warning under 10 % and 20 GiB, and on a file system of another host, /boot, /dev/shm and a /tmp in memory. The volume of one pod or container does not count.",
    howToTell: "`df -h` on the node shows the file system with its free space.",
    action: "Delete old checkpoints. Find large folders with: du -xh --max-depth=2",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  disk_filling: {
    severity: "warning",
    meaning: "At the rate of the last hour, a file system is full within 4 hours.",
    howToTell: "Run `df -h` on the node twice, a few minutes apart.",
    action: "Find what writes (du, lsof +D) and free space.",
    lookAgainSeconds: 60,
  },
  inodes_low: {
    severity: "warning",
    meaning:
      "A file system has under 5 % of its inodes left, so that it soon takes no new files. It is critical once none is left.",
    howToTell: "`df -i` on the node shows the file system with its free inodes.",
    action: "Delete small files that nobody needs (df -i shows the file system).",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  filesystem_read_only: {
    severity: "critical",
    meaning:
      "The kernel made a file system read-only after an error, or shut it down. It is a warning on a drive that only pods use.",
    howToTell:
      "`touch MOUNT/test` on the node fails with `Read-only file system` or `Input/output error`. The options of the file system in `/proc/self/mountinfo` have `ro`, `emergency_ro` or `shutdown`, but XFS shows none of them.",
    action: "Drain the node, read dmesg for I/O errors, then check the file system (fsck).",
    drainAdvice: "drain",
    looks: 1,
  },
  filesystem_damaged: {
    severity: "critical",
    meaning: "The kernel found damaged data in a file system. It is a warning on a drive that only pods use.",
    howToTell:
      "`dmesg -T --level=emerg,alert,crit,err,warn` on the node shows the error with the name of the file system.",
    action: "Unmount it and check it (fsck). Check the drive (smartctl -a, nvme smart-log).",
    looks: 1,
  },
  disk_hung: {
    severity: "critical",
    meaning: "A disk or a file system has not answered for 30 s.",
    howToTell: "`timeout -s KILL 5 df MOUNT` on the node ends without an answer.",
    action: "Drain the node. Read dmesg for I/O errors of the disk and its controller.",
    drainAdvice: "drain",
    lookAgainSeconds: 15,
    alertAfterSeconds: 15,
  },
  disk_slow: {
    severity: "warning",
    meaning: "Requests to a disk take over 0.5 s on average, over at least 20 requests.",
    howToTell:
      "`iostat -x 5 2` on the node: the columns `r_await` and `w_await` show the milliseconds of a request.",
    action: "Check the drive (smartctl -a, nvme smart-log) and who writes (iotop).",
    lookAgainSeconds: 15,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  disk_errors: {
    severity: "warning",
    meaning: "Reads or writes of a disk fail.",
    howToTell: "`dmesg -T | grep -i 'i/o error'` on the node names the disk.",
    action: "Check the drive (smartctl -a, nvme smart-log), its cable and its controller. Move the data.",
    looks: 1,
  },
  disk_pressure: {
    severity: "warning",
    meaning: "All tasks of the node had to wait for disks for over 80 % of the last minute.",
    howToTell: "`cat /proc/pressure/io` on the node: `avg60` of the line `full` is high.",
    action: "Find what uses the disks most (pidstat -d 5) and move it.",
    lookAgainSeconds: 30,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  drive_missing: {
    severity: "warning",
    meaning:
      "An NVMe drive that the node had is missing, does not work or became smaller. A restart of the node does not end this fault.",
    howToTell: "`lsblk -d -o NAME,SIZE,SERIAL` on the node does not list the drive, or with a smaller size.",
    action:
      "Read the kernel log for nvme lines and reseat the drive. If the change is wanted, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 15,
  },
  drive_failing: {
    severity: "warning",
    meaning:
      "The drive says itself that it fails, loses data, has too few spare blocks or is worn out. It is critical once it takes no more writes.",
    howToTell:
      "`smartctl -a DEVICE`, or `nvme smart-log DEVICE`, on the node shows `FAILED`, a critical warning, or uncorrected errors.",
    action: "Move the data and have the drive replaced.",
    lookAgainSeconds: 60,
  },
  array_degraded: {
    severity: "warning",
    meaning:
      "A RAID array or a ZFS pool lost a drive and works without it, or with a spare. It is critical once data cannot be read.",
    howToTell:
      "`cat /proc/mdstat` on the node shows `_` in the place of a drive, such as `[U_]`. For ZFS, `zpool status -x` names the pool. If an array lacks a drive on purpose, run `ringrift accept NODE`.",
    action: "Replace the drive soon: one more that fails can cost the data.",
    lookAgainSeconds: 15,
  },
  mount_missing: {
    severity: "warning",
    meaning:
      "A file system that the node had is not mounted. Jobs that use it fail, or fill the system disk.",
    howToTell: "`findmnt MOUNT` on the node prints nothing.",
    action: "Mount it (`mount -a`). If the change is wanted, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 15,
  },
  network_mount_down: {
    severity: "critical",
    meaning:
      "A file system of another host has not answered for 45 s, or refuses this node. Programs that use it hang or fail. Such a silence is an alert after 10 s more. It is a warning when only the kernel log shows it.",
    howToTell:
      "`timeout -s KILL 10 stat -f MOUNT` on the node ends without an answer, or says `Stale file handle`.",
    action:
      "Check the file server and the network to it. If other nodes reach it, mount it again on this one (umount -l MOUNT, mount MOUNT).",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
});
