import { join } from "node:path";
import { parseProcessState } from "@ringrift/files/internal";
import { type Check, gpuReading, readIfPossible, type Started } from "@ringrift/probe-kit/internal";
import type { GpuFacts } from "./gpu-facts.ts";
import { judgeGpuMemory, type ProcessView } from "./gpu-memory.ts";
import type { GpuRoster } from "./gpu-roster.ts";
import type { LatestGpuReport } from "./latest-gpu-report.ts";
import { intervalScale, type SmiInterval } from "./smi-interval.ts";

/** An answer of nvidia-smi that is older says nothing of now. */
const staleSeconds = 120;
/** More than any real host lists. */
const maxLookedAt = 512;

export interface GpuMemoryOptions extends SmiInterval {
  readonly roster?: Pick<GpuRoster, "requestQuery">;
  readonly latest: LatestGpuReport;
  /** This process' own view of processes, which is that of the nvidia-smi it starts. */
  readonly smiProcRoot: string;
  readonly nowSeconds: () => number;
}

export const gpuMemoryCheck: Check<GpuMemoryOptions> = {
  name: "gpu-memory",
  title: "Orphaned GPU memory",
  reads:
    "nvidia-smi output from the gpu check, and /proc: whether allocated memory belongs to running processes",
  intervalSeconds: 30,
  timeoutSeconds: 30,
  cost: "one /proc file per GPU process; no additional nvidia-smi call",
  faults: ["gpu_memory_held"],
  readings: [gpuReading("memory_unowned_bytes", "allocated GPU memory not owned by a running process")],
  start,
};

function start(options: GpuMemoryOptions): Started {
  const { latest, roster, smiProcRoot: ownProcRoot, nowSeconds } = options;
  const scale = intervalScale(options);
  let faultyRuns = 0;
  /** Processes that have ended, with the time when that was seen. */
  let ended: ReadonlyMap<number, number> = new Map();
  return {
    ready: latest.firstRun,
    async check(signal) {
      const { report, absent, isForeignDriver = false, at } = await latest.read(signal);
      if (absent)
        return {
          judgement: {
            faults: [],
            absence: "not_applicable",
            reason: "no NVIDIA GPUs found or expected",
          },
        };
      if (report === null || nowSeconds() - at > staleSeconds * scale)
        return {
          judgement: {
            faults: [],
            absence: "unknown",
            reason: "nvidia-smi returned no data",
            reportedBy: "gpu",
          },
        };
      const found = await readProcessView(ownProcRoot, report.gpus, signal);
      ended = new Map([...found.gone].map((pid) => [pid, ended.get(pid) ?? nowSeconds()]));
      // The memory of one that ended after nvidia-smi answered may be free by now.
      const view = {
        ...found,
        isForeignDriver,
        gone: new Set([...found.gone].filter((pid) => (ended.get(pid) ?? at) < at)),
      };
      const judgement = judgeGpuMemory(report.gpus, view);
      faultyRuns = judgement.faults.length === 0 ? 0 : faultyRuns + 1;
      // Otherwise, all the runs that confirm a fault could see the same sample.
      if (scale > 1 && faultyRuns === 2) roster?.requestQuery();
      const measures = judgement.measures?.map((measure) => ({ ...measure, observedAt: at }));
      return { judgement: { ...judgement, measures: measures ?? [] } };
    },
  };
}

async function readProcessView(
  procRoot: string,
  gpus: readonly GpuFacts[],
  signal: AbortSignal,
): Promise<ProcessView> {
  // Process 2 of a host is the kernel's thread that starts the others. No container with its own
  // numbers shows it, nor does /proc with `hidepid`.
  const second = await readIfPossible(join(procRoot, "2/comm"), signal);
  if (second?.trim() !== "kthreadd") return { seesAll: false, gone: new Set() };
  const pids = new Set(gpus.flatMap(({ processes }) => processes?.map(({ pid }) => pid) ?? []));
  const gone = new Set<number>();
  for (const pid of [...pids].slice(0, maxLookedAt)) {
    const state = parseProcessState((await readIfPossible(join(procRoot, `${pid}/stat`), signal)) ?? "");
    if (state === null || state.letter === "Z" || state.letter === "X") gone.add(pid);
  }
  return { seesAll: true, gone };
}
