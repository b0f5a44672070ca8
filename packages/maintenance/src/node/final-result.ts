// core: pure
import {
  bandwidthText,
  clip,
  type PeerBandwidth,
  type ValidationResult,
  validationLimits,
} from "@ringrift/protocol/internal";

const minPeerRatio = 0.8;

/** Adds the comparison with peers. A slow node fails, because a distributed job runs at the speed of its slowest node. */
export function comparedResult(result: ValidationResult, peers: PeerBandwidth | null): ValidationResult {
  if (result.bandwidth === undefined || peers === null) return result;
  const bandwidth = { ...result.bandwidth, peers };
  if (bandwidth.busBytesPerSecond >= minPeerRatio * peers.medianBytesPerSecond)
    return { ...result, bandwidth };
  const failure = {
    outcome: "failed",
    summary: `All-reduce bandwidth is ${bandwidthText(bandwidth)}; the minimum is ${minPeerRatio * 100}%.`,
    nextStep: "Compare the node's NVLink status, PCIe links, power limits and driver version with its peers.",
  } as const;
  const tests = result.tests.map((test) => (test.name === "nccl" ? { ...test, ...failure } : test));
  return { ...result, ...failure, tests, bandwidth };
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
