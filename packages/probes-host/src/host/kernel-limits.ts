import { join } from "node:path";
import {
  badInput,
  type Check,
  fieldsOf,
  type Host,
  type Judgement,
  parseCount,
  percent,
  reading,
  readKernelFile,
  requireKernelFile,
} from "@ringrift/probe-kit/internal";
import { createFault, type FaultKind } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";

/** How much is in use of what the kernel gives to all processes together. */
export interface LimitUse {
  readonly used: number;
  readonly limit: number;
}

/** Shares of a limit above which it is scarce, and above which what asks for more is about to be refused. */
export const scarce = 0.8;
export const nearlyNone = 0.95;

interface Limit {
  readonly fault: FaultKind;
  /** What is counted, after its number. */
  readonly things: string;
  readonly reading: string;
  readonly nearlyNoneAdvice: string;
  readonly scarceAdvice: string;
}

/** @param use Null where the kernel has no such limit. */
export function judgeLimit(use: LimitUse | null, check: Limit): Judgement {
  if (use === null)
    return { faults: [], absence: "not_applicable", reason: `the kernel does not report ${check.things}` };
  const { used, limit } = use;
  const ratio = used / limit;
  const summary = `${used} ${check.things} (${percent(ratio)} of the ${limit} limit)`;
  const urgency =
    ratio > nearlyNone
      ? { severity: "critical" as const, remedy: [advise.task(check.nearlyNoneAdvice)] }
      : { severity: "warning" as const, remedy: [advise.task(check.scarceAdvice)] };
  return {
    faults: ratio > scarce ? [createFault(check.fault, "node", summary, urgency)] : [],
    // The limit of a large host is too long a number to be useful here.
    reason: `${used} ${check.things}`,
    details: { used, limit },
    measures: [
      { name: check.reading, value: used },
      { name: `${check.reading}_limit`, value: limit },
    ],
  };
}

/** @throws ProbeError when the text is not a /proc/sys/fs/file-nr. */
export function parseOpenFiles(text: string): LimitUse {
  const [allocated, unused, limit] = fieldsOf(text).map(parseCount);
  if (typeof allocated !== "number" || typeof unused !== "number" || typeof limit !== "number" || limit <= 0)
    throw badInput("/proc/sys/fs/file-nr", "three numbers: allocated, unused, limit");
  return { used: Math.max(0, allocated - unused), limit };
}

/** Null is a file that is not there, as without the kernel's module. @throws ProbeError when a text is no number. */
export function parseConntrack(countText: string | null, limitText: string | null): LimitUse | null {
  if (countText === null || limitText === null) return null;
  const used = parseCount(countText.trim());
  const limit = parseCount(limitText.trim());
  if (used === null || limit === null || limit === 0)
    throw badInput(
      "/proc/sys/net/netfilter/nf_conntrack_count and _max",
      "one number in each file, with a limit greater than 0",
    );
  return { used, limit };
}

const openFiles: Limit = {
  fault: "open_files_low",
  things: "open files",
  reading: "open_files",
  nearlyNoneAdvice:
    "Find the process with the most open files (lsof | awk '{print $1}' | sort | uniq -c | sort -n) and restart it.",
  scarceAdvice: "Use lsof to find the processes with the most open files, or increase fs.file-max.",
};

export const filesCheck: Check<Pick<Host, "procRoot">> = {
  name: "files",
  title: "Open files",
  reads: "/proc/sys/fs/file-nr: system-wide open file count and limit",
  intervalSeconds: 30,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: [openFiles.fault],
  readings: [
    reading("open_files", "open file handles, system-wide"),
    reading("open_files_limit", "maximum number of open file handles"),
  ],
  start: ({ procRoot }) => ({
    async check(signal) {
      const text = await requireKernelFile(join(procRoot, "sys/fs/file-nr"), signal);
      return { judgement: judgeLimit(parseOpenFiles(text), openFiles) };
    },
  }),
};

const connections: Limit = {
  fault: "connections_low",
  things: "tracked connections",
  reading: "conntrack_entries",
  nearlyNoneAdvice:
    "New connections will soon be dropped. Increase net.netfilter.nf_conntrack_max, or find the source of the connections (ss -s).",
  scarceAdvice: "Find the source of the connections (ss -s).",
};

export const conntrackCheck: Check<Pick<Host, "procRoot">> = {
  name: "conntrack",
  title: "Connection tracking",
  reads: "/proc/sys/net/netfilter/nf_conntrack_count and nf_conntrack_max: conntrack table usage",
  intervalSeconds: 30,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: [connections.fault],
  readings: [
    reading("conntrack_entries", "current number of conntrack entries"),
    reading("conntrack_entries_limit", "maximum number of conntrack entries"),
  ],
  start: ({ procRoot }) => ({
    async check(signal) {
      const read = (name: string) => readKernelFile(join(procRoot, "sys/net/netfilter", name), signal);
      const use = parseConntrack(await read("nf_conntrack_count"), await read("nf_conntrack_max"));
      return { judgement: judgeLimit(use, connections) };
    },
  }),
};
