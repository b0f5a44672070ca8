import type { RankResources } from "@ringrift/protocol/internal";
import { readRecord } from "../owners/process-owners.ts";
import { type CpuQuota, cpuGroups, cpuQuota } from "./cpu-quotas.ts";

type CpuDelays = Pick<RankResources, "cpuWaitSeconds" | "cpuQuotaSeconds">;
type Read = (path: string) => string;

interface Process {
  readonly pid: number;
  readonly startTicks: number;
}

interface Limits {
  readonly readAt: number;
  readonly membership: string;
  readonly groups: readonly string[];
  readonly quotas: readonly CpuQuota[];
}

interface Throttling {
  readonly limits: Limits;
  /** `nr_throttled` by cgroup. */
  readonly periods: ReadonlyMap<string, number>;
  readonly seconds: number;
}

/** A quota can be set or changed while a job runs. */
const limitsEverySeconds = 60;

/** Reads for how long each process was denied a CPU, by PID. */
export function createCpuDelayReader(
  procRoot: string,
  sysRoot: string,
): (processes: readonly Process[], now: number) => ReadonlyMap<number, CpuDelays> {
  let known = new Map<string, Throttling>();

  function limitsOf(pid: number, before: Limits | undefined, read: Read, now: number): Limits {
    if (before !== undefined && now - before.readAt < limitsEverySeconds) return before;
    const membership = readRecord(`${procRoot}/${pid}/cgroup`);
    const groups = membership === before?.membership ? before.groups : cpuGroups(sysRoot, membership);
    return { readAt: now, membership, groups, quotas: groups.flatMap((one) => cpuQuota(one, read) ?? []) };
  }

  return (processes, now) => {
    const [previous, read] = [known, readEachOnce()];
    known = new Map();
    const delays = new Map<number, CpuDelays>();
    for (const { pid, startTicks } of processes) {
      const key = `${pid} ${startTicks}`;
      const before = previous.get(key);
      const throttling = nextThrottling(before, limitsOf(pid, before?.limits, read, now), read);
      known.set(key, throttling);
      // A kernel without scheduler statistics prints zeros.
      const waitNanoseconds = /^[1-9]\d* (\d+)/.exec(readRecord(`${procRoot}/${pid}/schedstat`))?.[1];
      delays.set(pid, {
        ...(waitNanoseconds !== undefined && { cpuWaitSeconds: rounded(Number(waitNanoseconds) / 1e9) }),
        ...(throttling.periods.size > 0 && { cpuQuotaSeconds: rounded(throttling.seconds) }),
      });
    }
    return delays;
  };
}

/** A pod and its container are often throttled in the same periods, so only the larger increase counts. */
function nextThrottling(before: Throttling | undefined, limits: Limits, read: Read): Throttling {
  const periods = new Map<string, number>();
  let increase = 0;
  for (const { directory, periodSeconds } of limits.quotas) {
    const count = Number(/^nr_throttled (\d+)/m.exec(read(`${directory}/cpu.stat`))?.[1]);
    if (Number.isNaN(count)) continue;
    periods.set(directory, count);
    const earlier = before === undefined ? 0 : (before.periods.get(directory) ?? count);
    increase = Math.max(increase, (count - earlier) * periodSeconds);
  }
  return { limits, periods, seconds: (before?.seconds ?? 0) + increase };
}

/** Ranks share most of their cgroups. */
function readEachOnce(): Read {
  const texts = new Map<string, string>();
  return (path) => {
    const text = texts.get(path) ?? readRecord(path);
    texts.set(path, text);
    return text;
  };
}

function rounded(seconds: number): number {
  return Math.round(seconds * 100) / 100;
}
