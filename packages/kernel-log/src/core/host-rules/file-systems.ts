import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, minute } from "../fault-rule.ts";

/** Of RAID 0 the kernel forgets the first colon. */
const md = "^md/raid\\d*:?(md[\\w-]*): ";

/** As the check of mounts names it. Each server of a Lustre or Ceph file system has lines of its own. */
export function storageName(server: string): string {
  return /^(?:mds\d+|libceph)$/.test(server) ? "Ceph" : server.replace(/-(?:MDT|OST)\w+$/, "");
}

/** File systems, arrays and file servers. */
export const fileSystemRules: readonly FaultRule[] = [
  {
    name: "read_only",
    kind: "filesystem_read_only",
    part: "disk",
    summary: "The file system on % was remounted read-only after an error",
    shapes: [
      /^\w+(?:-fs)?:? (?:\(([^)]+)\): )?(?:error: )?Remounting filesystem read-only/i,
      /^EXT4-fs \(([^)]+)\): shut down requested/,
      // The journal has the number of its inode behind the name of the disk.
      /^Aborting journal on device (dm-\d+|[^\s.-]+)/,
      /^BTRFS:? \w+ \(device ([^):\s]+)[^)]*\):? .*forced readonly/,
      /^XFS \(([^)]+)\): .*(?:Shutting down filesystem|filesystem (?:has been )?shut down|xfs_log_force: error)/i,
      /^F2FS-fs \(([^)]+)\): .*read-only/,
    ],
    windowSeconds: day,
  },
  {
    name: "filesystem_error",
    kind: "filesystem_damaged",
    part: "disk",
    summary: "The file system on % is corrupted",
    shapes: [
      /^EXT4-fs (?:error \(device ([^)]+)\)|\(([^)]+)\): I\/O error while writing superblock)/,
      /^XFS \(([^)]+)\): (?:Corruption|Metadata (?:corruption|CRC error|I\/O error)|log I\/O error|Internal error)/i,
      /^BTRFS:? (?:error|critical) \(device ([^):\s]+)[^)]*\)(?!.*(?:mount option|open_ctree|unsupported))/,
      /^BTRFS warning \(device ([^):\s]+)[^)]*\): csum failed/,
    ],
    // Btrfs reads the other copy, where it has one.
    words: (_, message) => (message.startsWith("BTRFS warning") ? { severity: "warning" } : {}),
    windowSeconds: 6 * hour,
  },
  {
    name: "pool_full",
    kind: "disk_full",
    part: "disk",
    summary: "Thin pool % is full; writes to its volumes will block or fail",
    shapes: [/^device-mapper: thin: (\d+:\d+): switching pool to out-of-data-space/],
    severity: "warning",
    remedy: [
      advise.task(
        "Check the pool with `lvs`. Extend it (lvextend), or delete unused volumes and images.",
        "lvs",
      ),
    ],
    windowSeconds: day,
  },
  {
    name: "array_failed",
    kind: "array_degraded",
    part: "array",
    summary: "% has lost too many drives and is unusable",
    shapes: [
      new RegExp(
        `${md}(?:not enough operational|Cannot continue operation|Disk failure on \\S+ detected, failing array)`,
      ),
      /^(?:WARNING: )?Pool '([^']+)' has encountered an uncorrectable I\/O failure and has been suspended/,
    ],
    severity: "critical",
    remedy: [
      advise.drain(),
      advise.service("Check the drives and their controller, then reassemble the array."),
    ],
    windowSeconds: 7 * day,
  },
  {
    name: "array_degraded",
    kind: "array_degraded",
    part: "array",
    summary: "RAID array % is degraded",
    shapes: [new RegExp(`${md}(?:Disk failure on |.*\\bactive with (\\d+) out of (?!\\2\\b)\\d)`)],
    windowSeconds: 7 * day,
  },
  {
    name: "network_mount",
    kind: "network_mount_down",
    part: "server",
    summary: "Network storage % is unresponsive or denying access",
    shapes: [
      /^(?:nfs|lockd): server (\S+) .*not responding/,
      /^NFS: state manager.* failed on NFSv4 server (\S+) with error/,
      /^Lustre(?:Error)?: (?:[\d-]+: )?([^\s:]+?)(?:-(?:mdc|osc|lwp)-[^\s:]+)?: (?:Connection to .* was lost|This client was evicted by)/,
      // Requests 8, 38 and 250 ask a server for a connection.
      /^Lustre: \S+ @@@ Request sent has (?:failed|timed out).* o(?:8|38|250)->(MGC[^@\s]+@\w+|\S+?(?=-(?:mdc|osc)-))/,
      /^CIFS.*(?:\\\\|Server )(\S+) has not responded in/,
      /^ceph: (?:\[[^\]]*\]: )?(mds\d+) (?:closed our session|hung|reconnect (?:denied|rejected)|rejected session|session bl[ao]cklisted)/,
      /^(libceph)\b.*: mon\d+ .*(?:session lost|socket (?:closed|error)|connect error)/,
      /^beegfs: .*Connect failed on all available routes/,
    ],
    words: (_, message) => {
      if (message.startsWith("beegfs")) return { subject: "BeeGFS" };
      // A client goes through the monitors until one of them answers.
      if (message.startsWith("libceph")) return { needed: 8 };
      // A client tries each address of a server, also that of its spare.
      return / @@@ |state manager/.test(message) ? { needed: 3 } : {};
    },
    // The check of mounts sees whether it lasts, and the line that it is over may be missing.
    severity: "warning",
    windowSeconds: 15 * minute,
  },
];
