import { join } from "node:path";
import {
  badInput,
  type Check,
  fieldsOf,
  type Host,
  type Judgement,
  parseCount,
  parseDecimal,
  reading,
  requireKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { parseCpuTimes } from "./cpu.ts";

export interface Load {
  readonly load1: number;
  readonly load5: number;
  readonly load15: number;
  readonly runnable: number;
  readonly tasks: number;
}

/** Waiting tasks per core, over 15 minutes, from which a host no longer keeps up with anything. */
export const overwhelmedPerCore = 10;

/** @throws ProbeError when the text is not a /proc/loadavg. */
export function parseLoad(text: string): Load {
  const [one, five, fifteen, counts = ""] = fieldsOf(text);
  const [runnable, tasks] = counts.split("/").map(parseCount);
  const [load1, load5, load15] = [one, five, fifteen].map(parseDecimal);
  const values = [load1, load5, load15, runnable, tasks];
  if (values.some((value) => typeof value !== "number" || value < 0)) {
    throw badInput("/proc/loadavg", "3 load averages followed by running/total tasks");
  }
  return {
    load1: load1 ?? 0,
    load5: load5 ?? 0,
    load15: load15 ?? 0,
    runnable: runnable ?? 0,
    tasks: tasks ?? 0,
  };
}

/** High load alone is work; only a queue that no host works off is degraded. */
export function judgeLoad(load: Load, cores: number): Judgement {
  const perCore = load.load15 / cores;
  const averages = `${load.load1} / ${load.load5} / ${load.load15} over 1 / 5 / 15 min on ${cores} cores`;
  return {
    // The long average stays high for an hour after the queue has gone.
    faults: perCore > overwhelmedPerCore && load.load1 > cores ? [loadFault(load, cores, averages)] : [],
    reason: averages,
    details: { ...load, cores, load15PerCore: perCore },
    measures: [
      { name: "load_average", labels: { minutes: "1" }, value: load.load1 },
      { name: "load_average", labels: { minutes: "5" }, value: load.load5 },
      { name: "load_average", labels: { minutes: "15" }, value: load.load15 },
    ],
  };
}

/** The load also counts threads in uninterruptible sleep. They need no CPU, so it does not help to move jobs. */
function loadFault({ load1, load15, runnable }: Load, cores: number, evidence: string): Fault {
  if (runnable > cores) {
    const summary = `The 15-minute load average is ${Math.round(load15 / cores)} per CPU core`;
    return createFault("overloaded", "node", summary, { evidence });
  }
  const summary = `About ${Math.round(load1 - runnable)} tasks are blocked on a disk, mount or driver`;
  const remedy = [
    advise.task("Check where the tasks are blocked: ps -eLo state,pid,wchan:30,comm | grep ^D"),
  ];
  return createFault("overloaded", "node", summary, { evidence, remedy });
}

export const loadCheck: Check<Pick<Host, "procRoot">> = {
  name: "load",
  title: "Load average",
  reads: "/proc/loadavg: load averages",
  intervalSeconds: 15,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: ["overloaded"],
  readings: [reading("load_average", "load average over 1, 5 or 15 minutes", "minutes")],
  start,
};

function start({ procRoot }: Pick<Host, "procRoot">): Started {
  return {
    async check(signal) {
      const load = parseLoad(await requireKernelFile(join(procRoot, "loadavg"), signal));
      const { cores } = parseCpuTimes(await requireKernelFile(join(procRoot, "stat"), signal));
      return { judgement: judgeLoad(load, cores) };
    },
  };
}
