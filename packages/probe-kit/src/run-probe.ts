import { RingRiftError } from "@ringrift/protocol";
import { advise, errorText, type Remedy } from "@ringrift/protocol/internal";
import { toFinding } from "./judgement.ts";
import type { Probe, ProbeOutcome } from "./probe.ts";
import { systemSeconds } from "./system-clock.ts";

/** Probes whose last run has not come back yet, with its start; a second run never joins a hung one. */
const running = new WeakMap<Probe, number>();

/**
 * Runs a probe once within its time-out. Never rejects: a probe that throws, hangs or is still busy with an earlier run
 * gives state `unknown` with the reason.
 *
 * @param nowSeconds Wall clock, seconds since 1970.
 * @example
 * for (const probe of createProbes()) console.log((await runProbe(probe)).report.state);
 */
export async function runProbe(
  probe: Probe,
  nowSeconds: () => number = systemSeconds,
): Promise<ProbeOutcome> {
  if (probe.ready !== undefined) await probe.ready();
  const startedAt = nowSeconds();
  const since = running.get(probe);
  if (since !== undefined) {
    const ageSeconds = Math.max(0, Math.round(startedAt - since));
    return failed(
      probe,
      `The previous run is still in progress after ${ageSeconds} s. This run was skipped.`,
      [
        advise.task("Look for processes in uninterruptible sleep (ps -eo state,pid,cmd | grep ^D)."),
        advise.note("A hung driver or disk needs a reboot."),
      ],
      startedAt,
      startedAt,
      true,
    );
  }
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timedOut = new Promise<"timed out">((resolve) => {
    timer = setTimeout(() => resolve("timed out"), probe.timeoutSeconds * 1000);
  });
  running.set(probe, startedAt);
  const run = start(probe, controller.signal).finally(() => running.delete(probe));
  // A run that fails after its time-out is not waited for any more.
  run.catch(() => {});
  try {
    const outcome = await Promise.race([run, timedOut]);
    if (outcome === "timed out") {
      controller.abort(new Error("time-out"));
      return failed(
        probe,
        `timed out after ${probe.timeoutSeconds} s`,
        [advise.task(`Inspect the check's data sources: ${probe.reads}.`)],
        nowSeconds(),
        startedAt,
        true,
      );
    }
    const durationSeconds = Math.max(0, nowSeconds() - startedAt);
    return { ...outcome, report: { ...outcome.report, durationSeconds } };
  } catch (error) {
    const nextStep = error instanceof RingRiftError ? error.nextStep : undefined;
    return failed(
      probe,
      errorText(error),
      nextStep ? [advise.task(nextStep)] : undefined,
      nowSeconds(),
      startedAt,
      false,
    );
  } finally {
    clearTimeout(timer);
  }
}

/** A probe may throw before it returns a promise; that is a rejection like any other. */
async function start(probe: Probe, signal: AbortSignal): Promise<ProbeOutcome> {
  return probe.run(signal);
}

function failed(
  probe: Probe,
  reason: string,
  remedy: Remedy | undefined,
  observedAt: number,
  startedAt: number,
  hung: boolean,
): ProbeOutcome {
  const judgement = {
    faults: [],
    absence: "unknown" as const,
    reason,
    ...(remedy === undefined ? {} : { remedy }),
    details: { checkError: reason, ...(hung ? { hung: true } : {}) },
  };
  return {
    ...toFinding(probe.name, probe.reads, judgement, observedAt, startedAt),
    ...unknownParts[probe.name],
  };
}

/** What stops being known when a probe fails: a stale value must not live on as if it were fresh. */
const unknownParts: Readonly<Record<string, Omit<ProbeOutcome, "report" | "faults">>> = {
  cpu: { resources: { cpuUtilizationRatio: null } },
  memory: { resources: { memoryUsedRatio: null } },
  gpu: { gpus: null, jobs: null, resources: { gpuUtilizationRatio: null } },
};
