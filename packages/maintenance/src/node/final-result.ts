// core: pure
import {
  bandwidthText,
  clip,
  type PeerBandwidth,
  type ValidationResult,
  validationLimits,
} from "@ringrift/protocol/internal";
import { minPeerRatio } from "../validation/core/verdict.ts";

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
