import { setTimeout as sleep } from "node:timers/promises";
import { hostTrees, type ProgramRun } from "@ringrift/probe-kit/internal";
import {
  createSmi,
  parseSmi,
  readGpuHardware,
  readMissingGpus,
  type SmiReport,
} from "@ringrift/probes-gpu/internal";
import type { HostOptions } from "../config/maintenance-options.ts";
import { withDeadline } from "./deadline.ts";
import type { GpuSurvey } from "./occupancy.ts";

export type SurveyGpus = (timeoutMs: number, signal?: AbortSignal) => Promise<GpuSurvey>;

/** Without persistence mode, eight GPUs can take 40 s to initialize. */
export const patientSurveyMs = 80_000;
const retryMs = 200;
const driverFileTimeoutMs = 10_000;

/** Queries the driver and the PCI bus. It never starts a second nvidia-smi beside one that hangs. */
export function createGpuSurvey({ hostRoot, nvidiaSmi, expectedGpus }: HostOptions): SurveyGpus {
  const { procRoot, sysRoot } = hostTrees(hostRoot);
  const nowSeconds = (): number => performance.now() / 1000;
  const smi = createSmi({ program: nvidiaSmi, hostRoot, timeoutMs: patientSurveyMs, nowSeconds });

  /** An earlier nvidia-smi, such as the agent's, can be uninterruptible for seconds on a healthy host. */
  async function query(signal: AbortSignal): Promise<ProgramRun> {
    for (;;) {
      const run = await smi(["-q", "-x"], signal);
      if (run.kind !== "hung") return run;
      await sleep(retryMs, null, { signal });
    }
  }

  return async (timeoutMs, signal) => {
    const timeout = AbortSignal.timeout(timeoutMs);
    const limit = AbortSignal.any(signal === undefined ? [timeout] : [timeout, signal]);
    const hardware = await readGpuHardware(procRoot, sysRoot, signal ?? new AbortController().signal);
    const run = await query(limit).catch((error: unknown): ProgramRun => {
      if (!timeout.aborted) throw error;
      return { kind: "timed_out", afterSeconds: timeoutMs / 1000 };
    });
    const gpus = gpusOf(run);
    const hasGpus =
      gpus.length > 0 ||
      hardware.driverLoaded ||
      (hardware.pciGpus?.length ?? 0) > 0 ||
      (expectedGpus ?? 0) > 0;
    const listed = new Set(gpus.map(({ busId }) => busId));
    const unlisted = (hardware.pciGpus ?? []).map(({ busId }) => busId).filter((busId) => !listed.has(busId));
    const missing =
      gpus.length === 0
        ? []
        : await withDeadline(driverFileTimeoutMs, (deadline) =>
            readMissingGpus(hardware, listed, { procRoot, devRoot: "/dev" }, deadline),
          ).catch(() => unlisted);
    return {
      gpus,
      missing,
      isHung: run.kind === "hung" || run.kind === "timed_out",
      expected: Math.max(expectedGpus ?? 0, gpus.length + missing.length),
      problem: hasGpus && gpus.length === 0 ? `nvidia-smi ${problemOf(run)}` : null,
    };
  };
}

function gpusOf(run: ProgramRun): SmiReport["gpus"] {
  try {
    return run.kind === "exited" ? parseSmi(run.stdout).gpus : [];
  } catch {
    return [];
  }
}

function problemOf(run: ProgramRun): string {
  if (run.kind === "missing") return "was not found";
  if (run.kind === "hung" || run.kind === "timed_out") return "is not responding";
  if (run.kind === "failed") return `failed (${run.reason})`;
  return run.kind === "exited" && run.code !== 0 ? `exited with code ${run.code}` : "listed no GPUs";
}
