import type { AgentCheck } from "./agent-checks.ts";
import { type Finding, finding } from "./finding.ts";

const check = "drive health";

/** Whether the drives are monitored. An agent works without that, so it is at most a warning. */
export function driveFinding({ state, reason, details }: AgentCheck): Finding {
  const unmonitored = Array.isArray(details.unmonitored) ? details.unmonitored : [];
  if (unmonitored.length === 0 && state !== "unknown")
    return finding(check, state === "healthy" || state === "not_applicable" ? "ok" : "warning", reason);
  return finding(
    check,
    "warning",
    `Not monitored: ${unmonitored.join(", ") || "drives"} (${reason})`,
    "See `ringrift manual drive-health`.",
  );
}
