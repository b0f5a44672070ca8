import { readdirSync, readFileSync } from "node:fs";

/** What a running process has cost so far. */
interface ProcessCost {
  /** CPU time of its threads and of the children it has waited for, seconds. */
  readonly cpuSeconds: number;
  /** The part of those children. */
  readonly childSeconds: number;
  readonly rssBytes: number;
}

const ticksPerSecond = 100;

/** Reads /proc: run time by thread in nanoseconds, since ticks of 10 ms say nothing of an idle process. */
export function processCost(pid: number): ProcessCost {
  let nanoseconds = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`))
    nanoseconds += Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  const childTicks = Number(stat[13]) + Number(stat[14]);
  const kibibytes = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return {
    cpuSeconds: nanoseconds / 1e9 + childTicks / ticksPerSecond,
    childSeconds: childTicks / ticksPerSecond,
    rssBytes: Number(kibibytes) * 1024,
  };
}

/** Includes running children. Only their anonymous memory counts, because they share program files with other processes. */
export function processTreeCost(pid: number): Pick<ProcessCost, "cpuSeconds" | "rssBytes"> {
  let { cpuSeconds, rssBytes } = processCost(pid);
  for (const child of readdirSync("/proc").map(Number).filter(Number.isInteger))
    try {
      const status = readFileSync(`/proc/${child}/status`, "utf8");
      if (!status.includes(`\nPPid:\t${pid}\n`)) continue;
      cpuSeconds += processCost(child).cpuSeconds;
      rssBytes += Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024;
    } catch {
      // It has just exited.
    }
  return { cpuSeconds, rssBytes };
}
