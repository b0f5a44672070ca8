import { shellWord } from "@ringrift/protocol";
import { day, type FaultRule, minute, type Wording } from "../fault-rule.ts";

/** A table or a reserve of the kernel that is full. @param subject What it holds. */
function limit(subject: string, summary: string, advice: string, ...shapes: readonly RegExp[]): FaultRule {
  return {
    name: "limit",
    kind: "kernel_limit",
    part: "limit",
    summary,
    advice,
    shapes,
    // All share one name, so each fault keeps its own summary.
    words: () => ({ subject, summary }),
    windowSeconds: 10 * minute,
  };
}

const ownLimit = "A container, job or user reached its own limit of processes and threads";

/** A service of the node needs a person. A container, a job or a user has only met its own limit. */
function processLimit(group: string): Wording {
  const service = /^\/system\.slice\/([^/]+)\.service$/.exec(group)?.[1];
  if (service === undefined) return { subject: "processes", summary: ownLimit, severity: "info" };
  return {
    subject: service,
    summary: "Service % cannot start more processes or threads",
    advice: `Find what it started (systemctl status ${shellWord(service)}), or raise its TasksMax.`,
  };
}

/** Limits of the kernel that were reached. Watches, keys and mappings run out without a line. */
export const limitRules: readonly FaultRule[] = [
  {
    name: "open_files",
    kind: "open_files_low",
    summary: "Programs could not open files, because the kernel's limit was reached",
    shapes: [/^VFS: file-max limit \d+ reached/],
    severity: "critical",
    windowSeconds: 10 * minute,
  },
  {
    name: "connections",
    kind: "connections_low",
    summary: "The firewall drops packets, because it tracks too many connections",
    shapes: [/^(?:(?:nf|ip)_conntrack: )+table full(?: in netns \d+)?, dropping packet/],
    severity: "critical",
    windowSeconds: 10 * minute,
  },
  limit(
    "neighbours",
    "The table of network neighbours is full, so connections fail by chance",
    "Raise net.ipv4.neigh.default.gc_thresh3 above the number of addresses that the node talks to, and gc_thresh2 with it. For ndisc_cache it is net.ipv6.",
    /^(?:\w+: ){0,2}neighbou?r table overflow/i,
  ),
  limit(
    "routes",
    "The cache of network routes is full, so packets are dropped",
    "Raise net.ipv6.route.max_size, or net.ipv4.route.max_size.",
    /^(?:\w+: )?Route cache is full/,
    /^(?:\w+: )?dst cache overflow/,
  ),
  limit(
    "socket_memory",
    "TCP sockets use all memory that they may, so connections stall or break",
    "Find the sockets with full queues (ss -tmp), or raise net.ipv4.tcp_mem.",
    /^(?:TCP: )?out of memory -- consider tuning tcp_mem/,
    /^(?:TCP: )?Out of socket memory/,
  ),
  limit(
    "closed_sockets",
    "Too many closed TCP connections wait for their end, so the kernel drops them",
    "Find what closes so many connections (ss -s), or raise net.ipv4.tcp_max_orphans and net.ipv4.tcp_max_tw_buckets.",
    /^(?:TCP: )?too many (?:of )?orphaned sockets/,
    /^TCP: time wait bucket table overflow/,
  ),
  {
    ...limit(
      "listen_queue",
      "More connections came at once than a program's queue holds",
      "If ranks time out when a large job starts, raise net.core.somaxconn and net.ipv4.tcp_max_syn_backlog.",
      /^TCP: (?:\w+: )?Possible SYN flooding on port/,
    ),
    // The kernel answers with cookies, and the connections come about.
    severity: "info",
  },
  {
    ...limit(
      "processes",
      ownLimit,
      "Let it start fewer threads (OMP_NUM_THREADS), or raise its pids.max (podPidsLimit, --pids-limit, TasksMax). The node is fine.",
      /^cgroup: fork rejected by pids controller in ?(\S*)/,
    ),
    words: ([group = ""]) => processLimit(group),
  },
  limit(
    "swiotlb",
    "The kernel's buffer for transfers of devices (swiotlb) is full",
    "Boot with a larger buffer, such as swiotlb=524288 for 1 GiB.",
    // Drivers of graphics cards once asked for 2 MiB first, and took less without harm.
    /^(?:\S+ \S+: )?swiotlb buffer is full(?! \(sz: 2097152 bytes\)$)/,
    /^(?:\S+ \S+: )?DMA: Out of SW-IOMMU space/,
  ),
  limit(
    "kernel_memory",
    "The kernel found no free memory for a driver or for itself",
    "Look at `free -h` and /proc/buddyinfo. If memory is free but in small pieces, raise vm.min_free_kbytes and write 1 to /proc/sys/vm/compact_memory.",
    /^.{1,40}: page allocation failure[:.] order:\d/,
    /^XFS: .*possible memory allocation deadlock/,
    /^vmap allocation for size \d+ failed/,
    /^percpu: allocation failed, .*atomic=0/,
  ),
  {
    ...limit(
      "hugepages",
      "The kernel set aside fewer hugepages than it was asked for",
      "Compare HugePages_Total in /proc/meminfo with the boot option hugepages, and ask for fewer.",
      /^HugeTLB: allocating \d+ of page size .* failed/,
    ),
    windowSeconds: day,
  },
  {
    ...limit(
      "rdma_memory",
      "An RDMA card can register no more memory, so jobs fail to use it",
      "Look for processes that ended jobs left behind (rdma resource show), and at free memory. If it stays so, reboot the node when it suits you.",
      /^(?:infiniband )?mlx5_\w+:.*async reg mr failed/,
    ),
    needed: 10,
  },
  limit(
    "interrupts",
    "The CPUs have no interrupt vectors left for a device",
    "Give the network cards fewer queues (ethtool -L) or fewer virtual functions.",
    /^(?:\w+: )?Managed startup irq \d+, no vector available/,
  ),
];
