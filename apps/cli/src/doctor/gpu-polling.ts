// core: pure
import type { NodeAgentConfig } from "@ringrift/config";
import { defaultSmiIntervalSeconds } from "@ringrift/probes/internal";
import { type Finding, finding } from "./finding.ts";

/** A call that takes this long for each default interval is slow. */
const slowSeconds = 2;
const suggestedSeconds = 120;

/** How long one nvidia-smi call takes, compared with how often the agent makes it. */
export function gpuPollingFinding(
  querySeconds: number,
  config: Pick<NodeAgentConfig, "nvidiaSmiIntervalSeconds" | "healthCheckIntervalSeconds">,
): Finding {
  const check = "GPU polling";
  const interval =
    config.nvidiaSmiIntervalSeconds ?? Math.min(defaultSmiIntervalSeconds, config.healthCheckIntervalSeconds);
  const text = `nvidia-smi -q -x took ${querySeconds.toFixed(2)} s, and runs every ${interval} s`;
  if (querySeconds < slowSeconds * Math.max(1, interval / defaultSmiIntervalSeconds))
    return finding(check, "ok", text);
  const steps = ["Check that persistence mode is enabled (nvidia-persistenced)."];
  if (interval < suggestedSeconds)
    steps.push(
      `To poll less often, set nvidiaSmiInterval (RINGRIFT_NVIDIA_SMI_INTERVAL) to ${suggestedSeconds}. See \`ringrift manual requirements\`.`,
    );
  return finding(check, "warning", text, steps.join(" "));
}
