// core: pure

import { bandwidthText } from "@ringrift/presentation/internal";
import type { Fault } from "@ringrift/protocol";
import {
  blocksUndrain,
  clip,
  minPeerRatio,
  type PeerBandwidth,
  type ValidationResult,
  validationLimits,
} from "@ringrift/protocol/internal";
import { judgeHealth } from "../validation/core/health-verdict.ts";

/** Adds the comparison with peers, or says that there was nothing to compare with. */
export function comparedResult(result: ValidationResult, peers: PeerBandwidth | null): ValidationResult {
  if (result.bandwidth === undefined) return result;
  if (peers === null) return result.bandwidth.hasMinimum ? result : withUnjudgedBandwidth(result);
  const bandwidth = { ...result.bandwidth, peers };
  if (bandwidth.busBytesPerSecond >= minPeerRatio * peers.medianBytesPerSecond)
    return { ...result, bandwidth };
  const failure = {
    outcome: "failed",
    summary: `All-reduce bandwidth is ${bandwidthText(bandwidth)}; the minimum is ${minPeerRatio * 100}%.`,
    nextStep: "Compare the node's NVLink status, PCIe links, power limits and driver version with its peers.",
  } as const;
  const tests = result.tests.map((test) => (test.name === "nccl" ? { ...test, ...failure } : test));
  return { ...result, ...failure, tests, bandwidth, mayRetry: undefined };
}

function withUnjudgedBandwidth(result: ValidationResult): ValidationResult {
  if (result.outcome !== "passed") return result;
  const remark =
    " Bus bandwidth was not judged: there are no peers to compare with, and nccl.minBusBandwidthGBps is not set.";
  return { ...result, summary: clip(result.summary, validationLimits.text - remark.length) + remark };
}

/** An inspection hold is only a note, because nothing but the undrain that follows a pass can end it. */
export function withClusterFaults(result: ValidationResult, faults: readonly Fault[]): ValidationResult {
  if (result.outcome !== "passed" || faults.length === 0) return result;
  const { text, notes: maxNotes } = validationLimits;
  const blocker = faults.find((fault) => fault.kind !== "inspection_required" && blocksUndrain(fault));
  if (blocker !== undefined) {
    const summary = clip(`The tests passed, but the node has a fault: ${blocker.summary}.`, text);
    return { ...result, outcome: "failed", summary, nextStep: clip(blocker.action, text) };
  }
  const notes = faults.map(({ summary, action }) =>
    clip(`Not covered by the tests: ${summary}. ${action}`, text),
  );
  return { ...result, notes: [...notes, ...(result.notes ?? [])].slice(0, maxNotes) };
}

/** The tests read the agent's faults from a file, which omits daemons and is outdated while it is unwritable. */
export function withAgentFaults(result: ValidationResult, agentFaults: readonly Fault[]): ValidationResult {
  const health = { agentFaults, faults: [], timedOut: [], incomplete: [], isBooting: false };
  const problem = judgeHealth(health, [], "after");
  if (result.outcome !== "passed" || problem === undefined) return result;
  const { summary, nextStep } = untestedResult(problem.summary, problem.nextStep);
  return { ...result, outcome: problem.outcome, summary, nextStep, mayRetry: problem.mayRetry };
}

export function untestedResult(
  summary: string,
  nextStep: string = "Run the validation again.",
): ValidationResult {
  const { text } = validationLimits;
  return {
    outcome: "could_not_test",
    summary: clip(summary, text),
    nextStep: clip(nextStep, text),
    tests: [],
    gpus: [],
  };
}
