import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createBootCheck } from "@ringrift/probe-kit/internal";
import { createProbes, type HostParts, type Probe, type ProbeOutcome, runProbe } from "@ringrift/probes";
import type { Fault } from "@ringrift/protocol";
import { asksForDrain, blocksUndrain, remedyOf, withNodeName, withRemedy } from "@ringrift/protocol/internal";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import { untilAborted } from "../host/deadline.ts";
import type { GpuSurvey } from "../host/occupancy.ts";
import { readAgentFaults, readBaseline, withKernelLogState } from "./agent-state.ts";
import type { HostHealth } from "./core/health-verdict.ts";
import { failedRecoveries } from "./core/link-recoveries.ts";

export interface HealthOptions extends MaintenanceOptions {
  /** The `kmsg` setting. */
  readonly kernelLog?: string | null;
  readonly processPatterns?: readonly string[];
  /** The worker has none: it must not run as root what the agent runs unprivileged. It uses the agent's results. */
  readonly customChecks?: () => readonly Probe[];
}

export type ReadHealth = (survey: Pick<GpuSurvey, "isHung">, signal: AbortSignal) => Promise<HostHealth>;

const confirmationMs = 3000;
/** 3 times the default, for an overloaded node. */
const timeoutSeconds = 15;
/** With that timeout, the GPU check omits its NVLink queries after a slower call. */
const slowQuerySeconds = 60;

/** Runs the checks of `ringrift scan`. A fault or a timeout counts only if a second run has it. */
export function createHealthReader(options: HealthOptions): ReadHealth {
  // Shared, so that a component that disappears during the tests is missed even without an agent.
  let baseline: HostParts | undefined;
  let initial: readonly ProbeOutcome[] | undefined;

  async function read(isHung: boolean, signal: AbortSignal): Promise<HostHealth> {
    baseline ??= await readBaseline(options);
    const outcomes = await runChecks(options, baseline, isHung, signal);
    initial ??= outcomes;
    const names = (holds: (outcome: ProbeOutcome) => boolean): readonly string[] =>
      outcomes.filter(holds).map(({ report }) => report.check);
    return {
      faults: outcomes
        .flatMap((outcome) => outcome.faults.filter((fault) => !isSlowDriver(outcome, fault.kind)))
        .concat(failedRecoveries(initial, outcomes))
        .map((fault) => withoutDrainStep(fault, options.nodeId)),
      agentFaults: (await readAgentFaults(options)).map((fault) => withoutDrainStep(fault, options.nodeId)),
      timedOut: names(({ report, gpus }) => report.details.hung === true || gpus === null),
      incomplete: names(isIncomplete),
      isBooting: createBootCheck(join(options.hostRoot, "proc"))(),
    };
  }

  return async ({ isHung = false }, signal) => {
    const first = await untilAborted(read(isHung, signal), signal);
    if (first.timedOut.length === 0 && !first.faults.some(blocksUndrain)) return first;
    await sleep(confirmationMs, null, { signal });
    return await untilAborted(read(isHung, signal), signal);
  };
}

/** Each run gets new probes, because a probe reuses its NVLink status for minutes. */
function runChecks(
  options: HealthOptions,
  parts: HostParts,
  isHung: boolean,
  signal: AbortSignal,
): Promise<readonly ProbeOutcome[]> {
  const { hostRoot, nvidiaSmi, expectedGpus, kernelLog = null, processPatterns = [], customChecks } = options;
  return withKernelLogState(options, async (kernelLogMemory) => {
    const isInPod = Boolean(process.env.KUBERNETES_SERVICE_HOST);
    const host = { hostRoot, nvidiaSmi, expectedGpus, kernelLog, kernelLogMemory, parts, isInPod };
    const probes = [
      ...(customChecks?.() ?? []),
      // The BMC's faults never change the outcome, so a slow BMC must not delay it.
      ...createProbes({ ...host, processPatterns, timeoutSeconds, isSingleRun: true }).filter(
        ({ name }) => name !== "bmc",
      ),
    ];
    // Another nvidia-smi would hang too, but the kernel log may have the cause.
    const runs = probes.filter(({ name }) => !(isHung && name === "gpu")).map((probe) => runProbe(probe));
    try {
      return await untilAborted(Promise.all(runs), signal);
    } finally {
      for (const probe of probes) probe.close?.();
    }
  });
}

function isIncomplete({ report, faults, querySeconds = 0 }: ProbeOutcome): boolean {
  return (
    report.state === "unknown" ||
    report.details.unchecked !== undefined ||
    querySeconds > slowQuerySeconds ||
    faults.some(({ kind }) => kind === "check_gave_no_result")
  );
}

/** The agent needs several timeouts in a row to tell a hung driver from a slow one. */
function isSlowDriver({ gpus }: ProbeOutcome, kind: string): boolean {
  return gpus === null && kind === "gpu_driver_hung";
}

/** A node under validation is already drained. The fault still blocks its undrain. */
function withoutDrainStep(fault: Fault, nodeId: string): Fault {
  if (!asksForDrain(fault)) return withNodeName(fault, nodeId);
  const steps = remedyOf(fault).filter(({ type }) => type !== "drain");
  return withNodeName({ ...withRemedy(fault, steps), drainAdvice: "drain" }, nodeId);
}
