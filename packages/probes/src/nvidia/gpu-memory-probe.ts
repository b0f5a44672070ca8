import { join } from "node:path";
import { hostProbe } from "../host/host-probe.ts";
import { parseProcessState } from "../host/processes.ts";
import { byteText } from "../judgement.ts";
import { readIfPossible } from "../kernel-file.ts";
import type { Probe } from "../probe.ts";
import { judgeGpuMemory, ownMemoryBytes, type ProcessView } from "./gpu-memory.ts";
import type { LatestGpuReport } from "./latest-gpu-report.ts";
import type { GpuFacts } from "./smi-parse.ts";

/** An answer of nvidia-smi that is older says nothing of now. */
const staleSeconds = 120;
/** More than any real host lists. */
const maxLookedAt = 512;

export interface GpuMemoryOptions {
  readonly latest: LatestGpuReport;
  /** This process' own view of processes, which is that of the nvidia-smi it starts. */
  readonly ownProcRoot: string;
  readonly nowSeconds: () => number;
}

export function createGpuMemoryProbe({ latest, ownProcRoot, nowSeconds }: GpuMemoryOptions): Probe {
  /** Processes that have ended, with the time when that was seen. */
  let ended: ReadonlyMap<number, number> = new Map();
  return hostProbe(
    {
      name: "gpu-memory",
      title: "GPU memory without a process",
      reads:
        "what the gpu check got from nvidia-smi, and /proc: does the memory in use belong to processes that live",
      intervalSeconds: 30,
      timeoutSeconds: 30,
      rules: [
        {
          state: "degraded",
          when: `over ${byteText(ownMemoryBytes)} of a GPU are in use beyond what its running processes hold, in three runs in a row`,
          advice:
            "Find the process that holds the GPU (fuser -v /dev/nvidia*) and ask its owner to end it. If there is none, drain the node and reset the GPU.",
        },
        {
          state: "unknown",
          when: "such memory is there, and a container's own process numbers or an error hide who holds it",
          advice: "Let the agent see all processes (hostPID, --pid=host, CAP_SYS_PTRACE).",
        },
        {
          state: "unknown",
          when: "nvidia-smi gave no answer; see the check gpu",
          advice: "Do what the check gpu says.",
        },
        {
          state: "not_applicable",
          when: "no NVIDIA hardware is here and none is expected, the GPUs have no memory of their own, or the driver does not list all that use it (WSL, MIG)",
          advice: "Nothing.",
        },
      ],
      cost: "a file of /proc for each process on a GPU; nvidia-smi is not run again",
      async check(signal) {
        const { report, absent, isForeignDriver = false, at } = await latest.read(signal);
        if (absent)
          return {
            judgement: {
              faults: [],
              absence: "not_applicable",
              reason: "no NVIDIA GPU here and none is expected",
            },
          };
        if (report === null || nowSeconds() - at > staleSeconds)
          return {
            judgement: {
              faults: [],
              absence: "unknown",
              reason: "nvidia-smi gave no answer",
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
        const measures = judgement.measures?.map((measure) => ({ ...measure, observedAt: at }));
        return { judgement: { ...judgement, measures: measures ?? [] } };
      },
    },
    nowSeconds,
  );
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
