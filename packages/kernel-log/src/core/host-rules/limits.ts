import { advise, type Remedy, shellWord } from "@ringrift/protocol/internal";
import { day, type FaultRule, minute, type Wording } from "../fault-rule.ts";

/** A table or a reserve of the kernel that is full. @param subject What it holds. */
function limit(subject: string, summary: string, remedy: Remedy, ...shapes: readonly RegExp[]): FaultRule {
  return {
    name: "limit",
    kind: "kernel_limit",
    part: "limit",
    summary,
    remedy,
    shapes,
    // All share one name, so each fault keeps its own summary.
    words: () => ({ subject, summary }),
    windowSeconds: 10 * minute,
  };
}

const ownLimit = "A container, job or user reached its process and thread limit";

/** A service of the node needs a person. A container, a job or a user has only met its own limit. */
function processLimit(group: string): Wording {
  const service = /^\/system\.slice\/([^/]+)\.service$/.exec(group)?.[1];
  if (service === undefined) return { subject: "processes", summary: ownLimit, severity: "info" };
  return {
    subject: service,
    summary: "Service % reached its process and thread limit",
    remedy: [
      advise.task(
        `Inspect the service's tasks (systemctl status ${shellWord(service)}), or increase its TasksMax.`,
      ),
    ],
  };
}

/** Limits of the kernel that were reached. Watches, keys and mappings run out without a line. */
export const limitRules: readonly FaultRule[] = [
  {
    name: "open_files",
    kind: "open_files_low",
    summary: "The system-wide open file limit was reached",
    shapes: [/^VFS: file-max limit \d+ reached/],
    severity: "critical",
    windowSeconds: 10 * minute,
  },
  {
    name: "connections",
    kind: "connections_low",
    summary: "The conntrack table is full; packets are being dropped",
    shapes: [/^(?:(?:nf|ip)_conntrack: )+table full(?: in netns \d+)?, dropping packet/],
    severity: "critical",
    windowSeconds: 10 * minute,
  },
  limit(
    "neighbours",
    "The neighbor table is full; connections may fail intermittently",
    [
      advise.task(
        "Increase net.ipv4.neigh.default.gc_thresh3 and gc_thresh2 above the number of addresses that the node communicates with.",
      ),
      advise.note("For ndisc_cache, use the net.ipv6 settings."),
    ],
    /^(?:\w+: ){0,2}neighbou?r table overflow/i,
  ),
  limit(
    "routes",
    "The route cache is full; packets are being dropped",
    [advise.task("Increase net.ipv6.route.max_size or net.ipv4.route.max_size.")],
    /^(?:\w+: )?Route cache is full/,
    /^(?:\w+: )?dst cache overflow/,
  ),
  limit(
    "socket_memory",
    "TCP socket memory is exhausted; connections may stall or reset",
    [advise.task("Find sockets with full queues (ss -tmp), or increase net.ipv4.tcp_mem.")],
    /^(?:TCP: )?out of memory -- consider tuning tcp_mem/,
    /^(?:TCP: )?Out of socket memory/,
  ),
  limit(
    "closed_sockets",
    "Too many orphaned or TIME_WAIT TCP sockets; the kernel is dropping them",
    [
      advise.task(
        "Find the source of the connection churn (ss -s), or increase net.ipv4.tcp_max_orphans and net.ipv4.tcp_max_tw_buckets.",
      ),
    ],
    /^(?:TCP: )?too many (?:of )?orphaned sockets/,
    /^TCP: time wait bucket table overflow/,
  ),
  {
    ...limit(
      "listen_queue",
      "A TCP listen queue overflowed",
      [
        advise.note(
          "If ranks time out when a large job starts, increase net.core.somaxconn and net.ipv4.tcp_max_syn_backlog.",
        ),
      ],
      /^TCP: (?:\w+: )?Possible SYN flooding on port/,
    ),
    // The kernel answers with cookies, and the connections come about.
    severity: "info",
  },
  {
    ...limit(
      "processes",
      ownLimit,
      [
        advise.task(
          "Reduce the thread count (OMP_NUM_THREADS), or increase pids.max (podPidsLimit, --pids-limit, TasksMax). This is not a node fault.",
        ),
      ],
      /^cgroup: fork rejected by pids controller in ?(\S*)/,
    ),
    words: ([group = ""]) => processLimit(group),
  },
  limit(
    "swiotlb",
    "The DMA bounce buffer (swiotlb) is full",
    [advise.service("Boot with a larger buffer, such as swiotlb=524288 for 1 GiB.")],
    // Drivers of graphics cards once asked for 2 MiB first, and took less without harm.
    /^(?:\S+ \S+: )?swiotlb buffer is full(?! \(sz: 2097152 bytes\)$)/,
    /^(?:\S+ \S+: )?DMA: Out of SW-IOMMU space/,
  ),
  limit(
    "kernel_memory",
    "A kernel memory allocation failed",
    [
      advise.task("Check `free -h` and /proc/buddyinfo.", "free -h"),
      advise.note(
        "If memory is free but fragmented, increase vm.min_free_kbytes and write 1 to /proc/sys/vm/compact_memory.",
      ),
    ],
    /^.{1,40}: page allocation failure[:.] order:\d/,
    /^XFS: .*possible memory allocation deadlock/,
    /^vmap allocation for size \d+ failed/,
    /^percpu: allocation failed, .*atomic=0/,
  ),
  {
    ...limit(
      "hugepages",
      "The kernel reserved fewer huge pages than requested",
      [
        advise.task(
          "Compare HugePages_Total in /proc/meminfo with the hugepages boot option, and request fewer pages.",
        ),
      ],
      /^HugeTLB: allocating \d+ of page size .* failed/,
    ),
    windowSeconds: day,
  },
  {
    ...limit(
      "rdma_memory",
      "RDMA memory registration failed; jobs cannot use the adapter",
      [
        advise.task("Check for processes left by finished jobs (rdma resource show), and check free memory."),
        advise.note("If this persists, reboot the node when convenient."),
      ],
      /^(?:infiniband )?mlx5_\w+:.*async reg mr failed/,
    ),
    needed: 10,
  },
  limit(
    "interrupts",
    "No CPU interrupt vectors are left for a device",
    [advise.task("Reduce the number of NIC queues (ethtool -L) or virtual functions.")],
    /^(?:\w+: )?Managed startup irq \d+, no vector available/,
  ),
];
