// core: pure

import { eventReason } from "@ringrift/node-state/internal";
import {
  type CheckReport,
  type HealthCheckResultData,
  type NodeReport,
  type NodeState,
  type OpenFault,
  RingRiftError,
} from "@ringrift/protocol";
import { createCustomFault, healthCheckResultSchema, maxChecksPerReport } from "@ringrift/protocol/internal";
import { z } from "zod";

/** The current results of all checks of one node, by check name. */
export type CheckResults = Readonly<
  Record<string, Pick<HealthCheckResultData, "status"> & Partial<HealthCheckResultData>>
>;

const resultsSchema = z.record(
  z.string(),
  healthCheckResultSchema.partial({ message: true, details: true, timestamp: true }),
);

/** @throws RingRiftError `NODE_REPORT_INVALID` naming the invalid argument or field. */
export function validateResults(nodeId: string, results: CheckResults): void {
  if (typeof nodeId !== "string" || nodeId === "") throw invalid("node ID: expected a non-empty string");
  const [issue] = resultsSchema.safeParse(results).error?.issues ?? [];
  if (issue !== undefined)
    throw invalid(`${["results", ...issue.path].join(".")} of ${nodeId}: ${issue.message}`);
  if (Object.keys(results).length > maxChecksPerReport)
    throw invalid(`results of ${nodeId}: expected at most ${maxChecksPerReport} checks`);
}

/** Converts results to the fields of a node report. Results older than `staleSeconds` are unknown. */
export function reportFields(
  results: CheckResults,
  staleSeconds: number,
  nowSeconds: number,
): Pick<NodeReport, "checks" | "state" | "faults"> {
  const checks = Object.entries(results).map(([check, result]): CheckReport => {
    const { status, message = "", details = {}, timestamp = nowSeconds } = result;
    const isStale = nowSeconds - timestamp > staleSeconds;
    return {
      check,
      state: isStale || details.unknown === true ? "unknown" : status,
      reason: isStale ? "the result is stale" : eventReason(message),
      details,
      readings: [],
      observedAt: timestamp,
      durationSeconds: 0,
    };
  });
  return {
    checks,
    state: stateOf(checks),
    faults: checks.filter(({ state }) => state !== "healthy").map(faultOf),
  };
}

function stateOf(checks: readonly CheckReport[]): NodeState {
  if (checks.every(({ state }) => state === "unknown")) return "unknown";
  if (checks.some(({ state }) => state === "unhealthy")) return "unhealthy";
  return checks.every(({ state }) => state === "healthy") ? "healthy" : "degraded";
}

function faultOf({ check, state, reason }: CheckReport): OpenFault {
  const fault = createCustomFault(check, {
    severity: state === "unhealthy" ? "critical" : "warning",
    summary: `${check}: ${reason || state}`,
    action: "Inspect the details of the check.",
  });
  return { ...fault, ageSeconds: 0 };
}

function invalid(problem: string): RingRiftError {
  return new RingRiftError(`Invalid ${problem}.`, {
    code: "NODE_REPORT_INVALID",
    nextStep: 'Pass results by check name, such as reportNode("gpu-1", { sync: sync.healthCheck() }).',
  });
}
