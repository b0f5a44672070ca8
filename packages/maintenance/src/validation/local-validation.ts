import { setTimeout as sleep } from "node:timers/promises";
import type { ValidationProgress } from "@ringrift/protocol";
import type { ValidationResult } from "@ringrift/protocol/internal";
import { hostSchedulers } from "../host/inspect-host.ts";
import { createDrainCheck } from "../host/slurm-drain.ts";
import { comparedResult } from "../node/final-result.ts";
import { refusedValidation } from "./core/validation-result.ts";
import type { HealthOptions } from "./host-health.ts";
import { runValidation } from "./run-validation.ts";

interface LocalOptions extends HealthOptions {
  /** Trusts the operator where the drain cannot be verified. It never overrides a scheduler's answer. */
  readonly assumeDrained: boolean;
}

const pollMs = 1000;
/** A busy controller can miss a request. Job steps are still detected in the meantime. */
const maxUnanswered = 3;

/** Validates this host without a server, which otherwise verifies that the node is drained and stays so. */
export async function runLocalValidation(
  options: LocalOptions,
  onProgress: (progress: ValidationProgress) => void,
  signal: AbortSignal,
): Promise<ValidationResult> {
  const schedulers = hostSchedulers(options);
  if (schedulers.includes("kubernetes") && !options.assumeDrained)
    return refusedValidation(
      "A kubelet is running, and a local validation cannot verify that the node is cordoned.",
      "Drain the node with kubectl and add --assume-drained, or run `ringrift validate NODE` through the servers.",
    );
  if (!schedulers.includes("slurm"))
    return comparedResult(await runValidation(options, onProgress, signal), null);

  const stop = new AbortController();
  const either = AbortSignal.any([signal, stop.signal]);
  const checkDrain = createDrainCheck(options);
  const first = await checkDrain(either);
  if (first !== null && !signal.aborted && (first.isCertain || !options.assumeDrained))
    return refusedValidation(first.summary, first.nextStep);

  async function watchDrain(): Promise<string> {
    for (let unanswered = 0; ; ) {
      await sleep(pollMs, null, { signal: either });
      const problem = await checkDrain(either);
      unanswered = problem === null || options.assumeDrained ? 0 : unanswered + 1;
      if (problem !== null && (problem.isCertain || unanswered >= maxUnanswered)) return problem.summary;
    }
  }

  const abort = (reason: unknown): void => stop.abort(reason);
  void watchDrain().then(abort, abort);
  return comparedResult(await runValidation(options, onProgress, either).finally(() => stop.abort()), null);
}
