import { z } from "zod";
import type { Shape } from "../shape.ts";
import { errorText } from "./errors.ts";

export const healthStatuses = ["healthy", "degraded", "unhealthy"] as const;
export type HealthStatus = (typeof healthStatuses)[number];

/** JSON shape of a health check's answer. */
export const healthCheckResultSchema = z
  .object({
    status: z.enum(healthStatuses),
    message: z.string(),
    details: z.record(z.string(), z.unknown()),
    /** Seconds since 1970. */
    timestamp: z.number(),
  })
  .meta({ id: "HealthCheckResult" });
export interface HealthCheckResultData extends Shape<typeof healthCheckResultSchema> {}

/**
 * What every health check at every layer returns.
 *
 * @example
 * import { HealthCheckResult } from "@ringrift/protocol";
 *
 * const result = new HealthCheckResult({ status: "degraded", message: "queue is long" });
 * console.log(result.isHealthy); // false
 */
export class HealthCheckResult implements HealthCheckResultData {
  readonly status: HealthStatus;
  readonly message: string;
  readonly details: Readonly<Record<string, unknown>>;
  /** Seconds since 1970. */
  readonly timestamp: number;

  constructor(fields: Pick<HealthCheckResultData, "status"> & Partial<HealthCheckResultData>) {
    this.status = fields.status;
    this.message = fields.message ?? "";
    this.details = fields.details ?? {};
    this.timestamp = fields.timestamp ?? Date.now() / 1000;
  }

  get isHealthy(): boolean {
    return this.status === "healthy";
  }

  /**
   * The result of a check that has no data. `status` has no unknown value, so the result is degraded and
   * `details.unknown` is true.
   */
  static unknown(
    reason: string,
    { details, ...rest }: Partial<Pick<HealthCheckResultData, "details" | "timestamp">> = {},
  ): HealthCheckResult {
    return new HealthCheckResult({
      ...rest,
      status: "degraded",
      message: `unknown: ${reason}`,
      details: { ...details, unknown: true },
    });
  }

  /** The answer of a check that threw or timed out: a check error is never health. */
  static checkError(thrown: unknown, timestamp?: number): HealthCheckResult {
    const checkError = errorText(thrown);
    return new HealthCheckResult({
      status: "unhealthy",
      message: `check error: ${checkError}`,
      details: { checkError },
      ...(timestamp === undefined ? {} : { timestamp }),
    });
  }
}

/** The worse of two statuses. */
export function worseStatus(a: HealthStatus, b: HealthStatus): HealthStatus {
  return healthStatuses.indexOf(a) >= healthStatuses.indexOf(b) ? a : b;
}

export const healthLevels = ["HEALTHY", "DEGRADED", "UNHEALTHY", "CRITICAL", "UNKNOWN"] as const;
/** Level of the whole system; UNKNOWN when no component of the score is known. */
export type HealthLevel = (typeof healthLevels)[number];

export const nodeStates = [
  "healthy",
  "degraded",
  "unhealthy",
  "evicted",
  "offline",
  "provider_down",
  "retired",
  "unknown",
] as const;
export type NodeState = (typeof nodeStates)[number];

export const linkStates = ["alive", "suspect", "down", "left"] as const;
/** `left`: the member was stopped cleanly. `down`: it does not answer. */
export type LinkState = (typeof linkStates)[number];

export const daemonStates = [
  "initializing",
  "starting",
  "running",
  "stopping",
  "stopped",
  "completed",
  "failed",
  "restarting",
  "degraded",
  "start_refused",
  "stuck",
] as const;
export type DaemonState = (typeof daemonStates)[number];

export const circuitStates = ["closed", "half_open", "open"] as const;
export type CircuitState = (typeof circuitStates)[number];

export const nodeRoles = ["server", "agent"] as const;
export type NodeRole = (typeof nodeRoles)[number];
