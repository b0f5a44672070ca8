import { join } from "node:path";
import {
  type Check,
  fieldsOf,
  type HostTrees,
  listKernelFolder,
  parseCount,
  readIfPossible,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, shellWord } from "@ringrift/protocol/internal";

type LimitRoots = Pick<HostTrees, "procRoot" | "sysRoot">;
type Read = (path: string) => Promise<string>;

/** One limit of the kernel. Null is what this kernel does not tell. */
interface Limit {
  /** As the check of the kernel log names it, so that both find one fault. */
  readonly subject: string;
  /** What is counted, after its number. */
  readonly things: string;
  readonly used: number | null;
  readonly limit: number | null;
  readonly action: string;
}

export const nearRatio = 0.9;
/** The kernel lets nothing grow so far beyond its limit. Then the count has things that the limit is not for. */
const beyondRatio = 1.1;
/** The groups without which no job starts. Those of single pods and users are their owners' matter. */
const watchedUnit =
  /^(?:containerd|crio|docker|k0sworker|k3s|kubelet|ringrift-agent|rke2|slurmd)[\w-]*\.service$/;
const podGroups = ["kubepods.slice", "kubepods"];

async function threads(read: Read): Promise<Limit> {
  const limits = [await read("sys/kernel/pid_max"), await read("sys/kernel/threads-max")].map(parseCount);
  const [ids = null, most = null] = limits;
  const setting = most !== null && (ids === null || most < ids) ? "threads-max" : "pid_max";
  return {
    subject: "threads",
    things: "processes and threads",
    used: parseCount(/\/(\d+) /.exec(await read("loadavg"))?.[1]),
    limit: setting === "pid_max" ? ids : most,
    action: `Find the processes with the most threads (ps -eo nlwp,pid,comm --sort=-nlwp | head), or increase kernel.${setting}.`,
  };
}

async function neighbours(read: Read, family: "ipv4" | "ipv6", table: string): Promise<Limit> {
  // A head, then a line of hexadecimal numbers for each CPU. The first number is that of the whole table.
  const [head = "", ...lines] = (await read(`net/stat/${table}`)).split("\n");
  const entries = Number.parseInt(lines[0] ?? "", 16);
  const limit = parseCount(await read(`sys/net/${family}/neigh/default/gc_thresh3`));
  const forced = fieldsOf(head).indexOf("forced_gc_runs");
  // Permanent entries, as network plug-ins make them, are counted but do not fill the table. Then the kernel never had to make room.
  const isCrowded = (): boolean =>
    lines.some((line) => Number.parseInt(fieldsOf(line)[forced] ?? "", 16) > 0);
  const counts = limit !== null && (entries <= limit * nearRatio || isCrowded());
  return {
    subject: "neighbours",
    things: `${family === "ipv4" ? "IPv4" : "IPv6"} neighbor entries`,
    used: counts && Number.isFinite(entries) ? entries : null,
    limit,
    action: `Increase net.${family}.neigh.default.gc_thresh3 and gc_thresh2. When the table is full, connections to other hosts fail intermittently.`,
  };
}

async function socketMemory(read: Read): Promise<Limit> {
  return {
    subject: "socket_memory",
    things: "TCP memory pages",
    used: parseCount(/^TCP:.* mem (\d+)/m.exec(await read("net/sockstat"))?.[1]),
    limit: parseCount(fieldsOf(await read("sys/net/ipv4/tcp_mem"))[2]),
    action: "Find sockets with full queues (ss -tmp), or increase net.ipv4.tcp_mem.",
  };
}

/** Each container takes a key of root. The keys of other users are their own matter. */
async function rootKeys(read: Read): Promise<Limit[]> {
  const [, ...counts] = /^\s*0:\s+\d+ \S+ (\d+)\/(\d+) (\d+)\/(\d+)/m.exec(await read("key-users")) ?? [];
  return (["keys", "bytes"] as const).map((what, index) => ({
    subject: "keys",
    things: what === "keys" ? "root keyring keys" : "root keyring bytes",
    used: parseCount(counts[index * 2]),
    limit: parseCount(counts[index * 2 + 1]),
    action: `Increase kernel.keys.root_max${what}. Containers cannot start when the key quota is exhausted.`,
  }));
}

async function groupTasks(sysRoot: string, signal: AbortSignal): Promise<Limit[]> {
  const limits: Limit[] = [];
  // Control groups of version 2, and of version 1.
  for (const root of [join(sysRoot, "fs/cgroup"), join(sysRoot, "fs/cgroup/pids")]) {
    const read = async (group: string, file: string): Promise<number | null> =>
      parseCount((await readIfPossible(join(root, group, file), signal))?.trim());
    const names = (await listKernelFolder(join(root, "system.slice"), signal).catch(() => null)) ?? [];
    for (const name of [...podGroups, ...names.filter((unit) => watchedUnit.test(unit))]) {
      const isOfPods = podGroups.includes(name);
      const group = isOfPods ? name : `system.slice/${name}`;
      const limit = await read(group, "pids.max");
      if (limit === null) continue;
      limits.push({
        subject: name.replace(/\.\w+$/, ""),
        things: `tasks for ${isOfPods ? "all pods" : name}`,
        used: await read(group, "pids.current"),
        limit,
        action: isOfPods
          ? "Find the pod with the most tasks (systemd-cgtop -t). Set the kubelet's podPidsLimit to cap each pod."
          : `Inspect the tasks (systemctl status ${shellWord(name)}), or increase the limit: systemctl set-property ${shellWord(name)} TasksMax=infinity`,
      });
    }
  }
  return limits;
}

function faultsOf({ subject, things, used, limit, action }: Limit): Fault[] {
  if (used === null || limit === null || used <= limit * nearRatio || used > limit * beyondRatio) return [];
  const summary = `Using ${used} of ${limit} allowed ${things}`;
  return [createFault("kernel_limit", `limit:${subject}`, summary, { remedy: [advise.task(action)] })];
}

export const limitsCheck: Check<LimitRoots> = {
  name: "limits",
  title: "Kernel limits",
  reads:
    "/proc and /sys/fs/cgroup: usage and limits for threads, neighbor tables, TCP memory, root keyring quotas, and tasks in services that launch jobs",
  intervalSeconds: 300,
  keepsInterval: true,
  timeoutSeconds: 5,
  cost: "under 1 ms",
  faults: ["kernel_limit"],
  readings: [],
  start,
};

function start({ procRoot, sysRoot }: LimitRoots): Started {
  return {
    async check(signal) {
      const read: Read = async (path) => (await readIfPossible(join(procRoot, path), signal))?.trim() ?? "";
      const limits = [
        await threads(read),
        await neighbours(read, "ipv4", "arp_cache"),
        await neighbours(read, "ipv6", "ndisc_cache"),
        await socketMemory(read),
        ...(await rootKeys(read)),
        ...(await groupTasks(sysRoot, signal)),
      ].filter(({ used, limit }) => used !== null && limit !== null);
      if (limits.length === 0)
        return {
          judgement: { faults: [], absence: "not_applicable", reason: "no kernel limits found" },
        };
      const reason = `${limits.length} ${limits.length === 1 ? "limit has" : "limits have"} enough headroom`;
      return { judgement: { faults: limits.flatMap(faultsOf), reason } };
    },
  };
}
