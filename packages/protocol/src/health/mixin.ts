import { type ActivityVerdict, judgeActivity } from "./activity.ts";
import { errorText } from "./errors.ts";
import { HealthCheckResult } from "./health.ts";
import { processThresholds } from "./process-thresholds.ts";
import { SlidingWindow } from "./sliding-window.ts";
import type { ThresholdValues } from "./thresholds.ts";

/** What the mixin adds to a class. */
export interface HealthCheckable {
  recordSuccess(): void;
  recordError(error?: unknown): void;
  /** Errors over calls in the sliding window, 0-1; null below the minimum of samples. */
  getErrorRate(): number | null;
  healthCheck(): HealthCheckResult;
}

/** Hooks that a class may override. */
export interface HealthCheckHooks {
  /**
   * The limits of this class, by default those of the process.
   *
   * @example
   * override healthThresholds() {
   *   return { ...super.healthThresholds(), ERROR_RATE_CRITICAL: 0.1 };
   * }
   */
  healthThresholds(): ThresholdValues;
  /** True while it runs; null when that is not known or does not matter. */
  isRunning(): boolean | null;
  /** True when calls should come all the time, so that a long time without any is a problem. */
  expectsActivity(): boolean;
  /** Seconds since 1970; tests put a virtual clock here. */
  nowSeconds(): number;
}

// A mixin's base must be constructible with whatever arguments its own base takes.
export type Constructor<T = object> = new (...args: never[]) => T;

/**
 * The class that the mixin returns. Spelt out instead of `Base & Constructor<...>`, because an intersection cannot be extended
 * when the base is generic, as EventEmitter is. Of an overloaded constructor the last overload remains.
 */
export type WithHealthCheck<Base extends Constructor> = Omit<Base, "prototype"> &
  (new (
    ...args: ConstructorParameters<Base>
  ) => InstanceType<Base> & HealthCheckable & HealthCheckHooks);

/**
 * Gives any class `healthCheck()` from counts of successes and errors in a sliding window, because lifetime counters hide a
 * fresh outage.
 *
 * The class is also unhealthy while `isRunning()` is false, and degraded after `INACTIVITY_SECONDS`
 * without a call where `expectsActivity()` is true. A value exactly at a limit is within it.
 *
 * Without `base`, the class is healthy only if an operation succeeded within the window; an idle instance is
 * {@link HealthCheckResult.unknown}. With `base`, an idle instance is healthy.
 *
 * @example
 * import { HealthCheckMixin } from "@ringrift/protocol";
 *
 * class Sync extends HealthCheckMixin() {}
 * const sync = new Sync();
 * console.log(sync.healthCheck().isHealthy); // false
 * sync.recordSuccess();
 * console.log(sync.healthCheck().isHealthy); // true
 *
 * @example
 * import { HealthCheckMixin, HealthCheckResult, type HealthStatus } from "@ringrift/protocol";
 *
 * class MyCoordinator extends HealthCheckMixin() {
 *   override healthCheck(): HealthCheckResult {
 *     let status: HealthStatus = "healthy";
 *     const details: Record<string, unknown> = {};
 *     const errorRate = this.getErrorRate();
 *     if (errorRate === null) return HealthCheckResult.unknown("too few samples");
 *     if (errorRate > 0.5) {
 *       status = "degraded";
 *       details.errorRate = errorRate;
 *     }
 *     return new HealthCheckResult({ status, details, timestamp: Date.now() / 1000 });
 *   }
 * }
 * const coordinator = new MyCoordinator();
 * for (let i = 0; i < 10; i += 1) coordinator.recordError();
 * console.log(coordinator.healthCheck().details); // { errorRate: 1 }
 */
export function HealthCheckMixin<Base extends Constructor = new () => object>(
  base?: Base,
): WithHealthCheck<Base> {
  class Checked extends ((base ?? Object) as Constructor) implements HealthCheckable, HealthCheckHooks {
    #window: SlidingWindow | null = null;
    #lastActivity: number | null = null;
    #lastError: string | null = null;
    #createdAt: number | null = null;

    healthThresholds(): ThresholdValues {
      return processThresholds();
    }
    isRunning(): boolean | null {
      return null;
    }
    expectsActivity(): boolean {
      return false;
    }
    nowSeconds(): number {
      return Date.now() / 1000;
    }

    recordSuccess(): void {
      this.#record(true);
    }
    recordError(error?: unknown): void {
      if (error !== undefined) this.#lastError = errorText(error);
      this.#record(false);
    }

    getErrorRate(): number | null {
      return this.#judge(this.nowSeconds()).errorRate;
    }

    healthCheck(): HealthCheckResult {
      const now = this.nowSeconds();
      this.#createdAt ??= now;
      const { status, message, errorRate } = this.#judge(now);
      const { failed, total } = this.#counts();
      const running = this.isRunning();
      const details: Record<string, unknown> = { errorRate, errors: failed, samples: total };
      if (running !== null) details.running = running;
      if (this.#lastError !== null) details.lastError = this.#lastError;
      if (running === false)
        return new HealthCheckResult({
          status: "unhealthy",
          message: "expected to be running, but stopped",
          details,
          timestamp: now,
        });
      if (base === undefined && status === "healthy" && failed === total)
        return HealthCheckResult.unknown("no recent successful operations", { details, timestamp: now });
      const isWarning = status === "healthy" && message !== "";
      if (isWarning) details.warning = message;
      return new HealthCheckResult({
        status,
        message: isWarning ? `warning: ${message}` : message,
        details,
        timestamp: now,
      });
    }

    #judge(now: number): ActivityVerdict {
      const quietSeconds = this.expectsActivity()
        ? now - (this.#lastActivity ?? this.#createdAt ?? now)
        : null;
      return judgeActivity({ ...this.#counts(), quietSeconds }, this.healthThresholds());
    }
    #record(ok: boolean): void {
      const now = this.nowSeconds();
      this.#window ??= new SlidingWindow(this.healthThresholds().ERROR_WINDOW_SECONDS);
      this.#window.record(ok, now);
      this.#lastActivity = now;
    }
    #counts(): { readonly failed: number; readonly total: number } {
      return this.#window?.counts(this.nowSeconds()) ?? { failed: 0, total: 0 };
    }
  }
  return Checked as unknown as WithHealthCheck<Base>;
}

const plainBase: new () => HealthCheckable & HealthCheckHooks = HealthCheckMixin(Object);

/** The mixin as a plain base class, for classes without another parent. */
export class HealthCheckBase extends plainBase {}
