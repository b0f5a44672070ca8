import { hostTrees } from "@ringrift/probe-kit/internal";
import { type Fault, RingRiftError, type ValidationProgress } from "@ringrift/protocol";
import { errorText, type ValidationResult } from "@ringrift/protocol/internal";
import type { MaintenanceConfig } from "../config/config-schema.ts";
import { loadMaintenanceConfig } from "../config/maintenance-config.ts";
import { createGpuSurvey, patientSurveyMs } from "../host/gpu-survey.ts";
import { readOccupancy } from "../host/host-jobs.ts";
import type { GpuSurvey } from "../host/occupancy.ts";
import { lockValidation } from "../host/validation-lock.ts";
import type { FabricLink } from "../host-actions.ts";
import { type HealthVerdict, healthNotes, judgeHealth, type Phase } from "./core/health-verdict.ts";
import { allGpus, type FinishedTest, judgePresence, validationResult } from "./core/validation-result.ts";
import { type Finding, postponed, untested, worstProblem } from "./core/verdict.ts";
import { createHealthReader, type HealthOptions } from "./host-health.ts";
import { guardAgainstJobs } from "./job-guard.ts";
import type { PlannedTest } from "./node-tests.ts";
import { planTests } from "./plan-tests.ts";

type OnProgress = (progress: ValidationProgress) => void;

const retryStep = "Validate again when the node is drained and has no jobs or GPU processes.";
const noGpus = untested(
  "No NVIDIA GPUs were found.",
  "Check that nvidia-smi lists the GPUs. On a node without GPUs, disable dcgm and nccl in maintenance.yaml.",
);

/**
 * Runs the host's tests between two runs of its health checks, unless it has a job, and stops them if one appears.
 * The caller must keep the node drained.
 * Never rejects: whatever prevents a test gives the outcome `could_not_test`.
 *
 * @param signal Its reason should be a sentence.
 * @param fabric Selects the fabric test instead of the host's own tests.
 */
export async function runValidation(
  options: HealthOptions,
  onProgress: OnProgress,
  signal: AbortSignal,
  fabric?: FabricLink,
): Promise<ValidationResult> {
  try {
    const config = loadMaintenanceConfig(options);
    const unlock = lockValidation(hostTrees(options.hostRoot));
    const result = await validate(options, config, onProgress, signal, fabric).finally(unlock);
    // A fabric test says nothing about a GPU, unless a health check blames it.
    return fabric ? { ...result, gpus: result.gpus.filter(({ outcome }) => outcome === "failed") } : result;
  } catch (error) {
    return validationResult([], [], problemOf(error, signal));
  }
}

async function validate(
  options: HealthOptions,
  config: MaintenanceConfig,
  onProgress: OnProgress,
  outer: AbortSignal,
  fabric: FabricLink | undefined,
): Promise<ValidationResult> {
  const { hostRoot } = options;
  const host = { ...hostTrees(hostRoot), monitoringProcesses: config.monitoringProcesses };
  const survey = createGpuSurvey(options);
  const readHealth = createHealthReader(options);
  async function surveyIdleHost(): Promise<GpuSurvey> {
    const found = await survey(patientSurveyMs, outer);
    outer.throwIfAborted();
    const occupied = await readOccupancy(host, found);
    if (occupied !== null) throw busy(occupied);
    return found;
  }
  const first = await surveyIdleHost();
  const gpus = allGpus(first);
  const problems: HealthVerdict[] = [];
  const finished: FinishedTest[] = [];
  const notes: string[] = [];
  const faults: Fault[] = [];
  const result = (): ValidationResult => validationResult(finished, gpus, worstProblem(problems), notes);

  async function checkHealth(found: GpuSurvey, phase: Phase, signal: AbortSignal): Promise<void> {
    const presence: HealthVerdict | undefined = judgePresence(found, gpus);
    if (presence?.outcome === "failed") return void problems.unshift(presence);
    const health = await readHealth(found, signal);
    faults.push(...health.faults, ...health.agentFaults);
    notes.push(...healthNotes(health, phase));
    // A warning that was already there is reported as such, unless something worse has followed.
    for (const problem of [judgeHealth(health, gpus, phase), presence])
      if (problem !== undefined) problems[problem.allowsTests ? "push" : "unshift"](problem);
  }

  const [abort, done] = [new AbortController(), new AbortController()];
  const signal = AbortSignal.any([outer, abort.signal]);
  const stop = (reason: unknown): void => abort.abort(reason);

  async function run(test: PlannedTest, total: number): Promise<Finding> {
    if (signal.aborted) return untested("Not run.", "");
    if (test.coversGpus && gpus.length === 0) return noGpus;
    onProgress({ test: test.name, completed: finished.length, total });
    const { survivors = [], ...verdict } = await test.run(signal);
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
    await checkHealth(first, "before", signal);
    if (problems.some(({ allowsTests }) => !allowsTests)) return result();
    // A job can have started during the checks.
    await surveyIdleHost();
    const onJob = (job: string): void => stop(busy(`Aborted. ${job}`));
    const guarding = guardAgainstJobs(host, survey, onJob, done.signal).catch(stop);
    const tests = await planTests(config, { hostRoot, gpus, faults }, fabric);
    for (const test of tests) {
      const startedAt = performance.now();
      const verdict = await run(test, tests.length);
      const seconds = Math.round((performance.now() - startedAt) / 100) / 10;
      if (test.isOptional && verdict.outcome === "could_not_test")
        notes.push(`The ${test.name} test did not run. ${verdict.summary} ${verdict.nextStep ?? ""}`);
      else finished.push({ ...verdict, name: test.name, coversGpus: test.coversGpus, seconds });
    }
    done.abort();
    await guarding;
    const last = await survey(patientSurveyMs, signal);
    signal.throwIfAborted();
    await checkHealth(last, "after", signal);
  } catch (error) {
    problems.push(problemOf(error, signal));
  } finally {
    done.abort();
  }
  return result();
}

function busy(reason: string): RingRiftError {
  return new RingRiftError(reason, { code: "NODE_BUSY", nextStep: retryStep });
}

function problemOf(error: unknown, { aborted, reason }: AbortSignal): Finding {
  const cause: unknown = aborted ? reason : error;
  if (cause instanceof RingRiftError)
    return (cause.code === "NODE_BUSY" ? postponed : untested)(cause.message, cause.nextStep ?? retryStep);
  return aborted
    ? untested(`Aborted. ${typeof cause === "string" ? cause : errorText(cause)}`, retryStep)
    : untested(`Failed to run the validation: ${errorText(cause)}`, "Run `ringrift doctor` on the node.");
}
