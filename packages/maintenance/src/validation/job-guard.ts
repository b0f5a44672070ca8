import { setTimeout as sleep } from "node:timers/promises";
import { isTestProcess, processEntry } from "@ringrift/probe-kit/internal";
import { errorText } from "@ringrift/protocol/internal";
import { withDeadline } from "../host/deadline.ts";
import { type InspectedHost, readGpuHolders } from "../host/gpu-holders.ts";
import { patientSurveyMs, type SurveyGpus } from "../host/gpu-survey.ts";
import { findJobStep, readGpuUsage } from "../host/host-jobs.ts";
import { type GpuSurvey, type GpuUser, gpuOccupant } from "../host/occupancy.ts";

const pollMs = 1000;
/** A job must not share its GPU with the tests while a slow nvidia-smi runs. */
const quickSurveyMs = 3500;
const unanswered: GpuSurvey = {
  gpus: [],
  missing: [],
  expected: 0,
  problem: "nvidia-smi is responding slowly",
};
/** nvidia-smi competes with the tests for the driver, so it runs less often unless another process has a GPU open. */
const pollsPerSurvey = 5;

/** Watches an empty host until the signal, and calls `onJob` with a sentence if a job appears or cannot be ruled out. */
export async function guardAgainstJobs(
  host: InspectedHost,
  survey: SurveyGpus,
  onJob: (reason: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const { procRoot, smiProcRoot } = host;
  // The driver has just confirmed that these run nothing on a GPU.
  const monitors = new Set(readGpuHolders(host).holders.map(({ pid }) => pid));

  let query: Promise<GpuSurvey> | null = null;

  /** A slow query continues, and a later round gets its result. */
  async function surveyBriefly(): Promise<GpuSurvey> {
    const current = query ?? survey(patientSurveyMs, signal);
    const isSettled = await withDeadline(quickSurveyMs, () => Promise.allSettled([current])).then(
      () => true,
      () => false,
    );
    query = isSettled ? null : current;
    return isSettled ? await current : unanswered;
  }

  async function findGpuJob(round: number): Promise<string | null> {
    if (round % pollsPerSurvey !== 0 && foreign(procRoot, readGpuHolders(host).holders).length === 0)
      return null;
    const usage = readGpuUsage(host, await surveyBriefly());
    const holders = foreign(procRoot, usage.holders).filter(({ pid, isAmd }) => isAmd || !monitors.has(pid));
    return gpuOccupant({ ...usage, listed: foreign(smiProcRoot, usage.listed), holders });
  }

  async function poll(find: (round: number) => Promise<string | null>): Promise<void> {
    try {
      for (let round = 0; ; round += 1) {
        await sleep(pollMs, null, { signal });
        const job = await find(round);
        if (job !== null && !signal.aborted) return onJob(job);
      }
    } catch (error) {
      if (!signal.aborted) onJob(`Failed to check for jobs: ${errorText(error)}.`);
    }
  }

  // Separately, so that a slow nvidia-smi does not delay the other.
  await Promise.all([poll(() => findJobStep(procRoot)), poll(findGpuJob)]);
  await Promise.allSettled([query]);
}

function foreign<User extends GpuUser>(procRoot: string, users: readonly User[]): readonly User[] {
  const self = [processEntry("self", procRoot) ?? processEntry("self") ?? []].flat();
  // In this order: a test process that has just exited has no ancestors left to recognize it by.
  return users.filter(
    ({ pid }) => !isTestProcess(procRoot, pid, self) && processEntry(pid, procRoot)?.isOver === false,
  );
}
