import { hostTrees } from "@ringrift/probe-kit/internal";
import { errorText, RingRiftError } from "@ringrift/protocol";
import type { ValidationProgress, ValidationResult } from "@ringrift/protocol/internal";
import type { MaintenanceConfig } from "../config/config-schema.ts";
import { loadMaintenanceConfig } from "../config/maintenance-config.ts";
import type { HostOptions } from "../config/maintenance-options.ts";
import { createGpuSurvey, patientSurveyMs } from "../host/gpu-survey.ts";
import { readOccupancy } from "../host/host-jobs.ts";
import { lockValidation } from "../host/validation-lock.ts";
import {
  allGpus,
  type FinishedTest,
  judgePresence,
  refusedValidation,
  validationResult,
} from "./core/validation-result.ts";
import { type Finding, untested } from "./core/verdict.ts";
import { guardAgainstJobs } from "./job-guard.ts";
import { type NodeTest, nodeTests, runNodeTest } from "./node-tests.ts";

type OnProgress = (progress: ValidationProgress) => void;

const retryStep = "Validate again when the node is drained and has no jobs or GPU processes.";
const noGpus = untested(
  "No NVIDIA GPUs were found.",
  "Check that nvidia-smi lists the GPUs. On a node without GPUs, disable dcgm and nccl in maintenance.yaml.",
);

/**
 * Runs the host's tests, unless it has a job, and stops them if one appears. The caller must keep the node drained.
 * Never rejects: whatever prevents a test gives the outcome `could_not_test`.
 *
 * @param signal Its reason should be a sentence.
 */
export async function runValidation(
  options: HostOptions,
  onProgress: OnProgress,
  signal: AbortSignal,
): Promise<ValidationResult> {
  try {
    const config = loadMaintenanceConfig(options);
    const unlock = lockValidation(hostTrees(options.hostRoot));
    return await validate(options, config, onProgress, signal).finally(unlock);
  } catch (error) {
    return validationResult([], [], problemOf(error, signal));
  }
}

async function validate(
  options: HostOptions,
  config: MaintenanceConfig,
  onProgress: OnProgress,
  outer: AbortSignal,
): Promise<ValidationResult> {
  const { hostRoot } = options;
  const host = { ...hostTrees(hostRoot), monitoringProcesses: config.monitoringProcesses };
  const survey = createGpuSurvey(options);
  const before = await survey(patientSurveyMs, outer);
  outer.throwIfAborted();
  const occupied = await readOccupancy(host, before);
  if (occupied !== null) return refusedValidation(occupied, retryStep);
  const gpus = allGpus(before);
  const absence = judgePresence(before, gpus);
  if (absence !== undefined) return validationResult([], gpus, absence);

  const [abort, done] = [new AbortController(), new AbortController()];
  const signal = AbortSignal.any([outer, abort.signal]);
  const stop = (reason: unknown): void => abort.abort(reason);
  const guarding = guardAgainstJobs(host, survey, stop, done.signal).catch(stop);
  const tests = nodeTests(config, gpus, hostRoot);
  const finished: FinishedTest[] = [];

  async function run(test: NodeTest): Promise<Finding> {
    if (signal.aborted) return untested("Not run.", "");
    if (test.coversGpus && gpus.length === 0) return noGpus;
    onProgress({ test: test.name, completed: finished.length, total: tests.length });
    const { survivors = [], ...verdict } = await runNodeTest(test, hostRoot, signal);
    if (survivors.length === 0) return verdict;
    const message = `Process ${survivors.join(", ")} of the ${test.name} test cannot be killed.`;
    stop(
      new RingRiftError(message, {
        code: "TEST_STUCK",
        nextStep: "The GPU driver may be hung. Reboot the node.",
      }),
    );
    return { ...verdict, summary: `${verdict.summary} ${message}` };
  }

  try {
    for (const test of tests) {
      const startedAt = performance.now();
      const verdict = await run(test);
      const seconds = Math.round((performance.now() - startedAt) / 100) / 10;
      finished.push({ ...verdict, name: test.name, coversGpus: test.coversGpus, seconds });
    }
    done.abort();
    await guarding;
    // The load can take a GPU off the bus without the last test noticing.
    const after = await survey(patientSurveyMs, signal);
    signal.throwIfAborted();
    return validationResult(finished, gpus, judgePresence(after, gpus));
  } catch (error) {
    return validationResult(finished, gpus, problemOf(error, signal));
  } finally {
    done.abort();
  }
}

function problemOf(error: unknown, { aborted, reason }: AbortSignal): Finding {
  const cause: unknown = aborted ? reason : error;
  if (cause instanceof RingRiftError) return untested(cause.message, cause.nextStep ?? retryStep);
  return aborted
    ? untested(`Aborted. ${typeof cause === "string" ? cause : errorText(cause)}`, retryStep)
    : untested(`Failed to run the validation: ${errorText(cause)}`, "Run `ringrift doctor` on the node.");
}
