import type { AgentCheck } from "./agent-checks.ts";
import { type Finding, finding } from "./finding.ts";

const check = "BMC";
const nextSteps: ReadonlyMap<unknown, string> = new Map([
  ["device", "Run `sudo modprobe -a ipmi_si ipmi_devintf`. A container also needs access to the device."],
  ["permission", "Run the agent as root, or as the ringrift-agent service."],
  ["ipmitool", "Install ipmitool. The agent finds it without a restart."],
]);

/** Whether the BMC is monitored. An agent works without that, so it is at most a warning. */
export function bmcFinding({ state, reason, details }: AgentCheck): Finding {
  const nextStep = nextSteps.get(details.missing);
  if (nextStep !== undefined)
    return finding(check, "warning", `Fans and power supplies are not monitored: ${reason}`, nextStep);
  return state === "healthy" || (state === "not_applicable" && details.isWaiting !== true)
    ? finding(check, "ok", reason)
    : finding(check, "warning", reason, "See `ringrift manual bmc`.");
}
