import { readdirSync } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { counter, gauge, type MetricFamily } from "./metric-family.ts";

const resolutionMs = 100;
const lagWindowMs = 30_000;

const clockStepSeconds = 10;

/** How late the event loop ran. */
export interface LagMeter {
  /** The longest delay since the last `reset`; null while there is none. */
  longestMs(): number | null;
  reset(): void;
  stop(): void;
}

/** Keeps the delays that the process measures anyway. */
export class LagRecord implements LagMeter {
  #longestMs: number | null = null;

  add(lagMs: number): void {
    this.#longestMs = Math.max(this.#longestMs ?? 0, lagMs);
  }

  longestMs(): number | null {
    return this.#longestMs;
  }

  reset(): void {
    this.#longestMs = null;
  }

  stop(): void {
    this.reset();
  }
}

class LoopMonitor implements LagMeter {
  readonly #delay = monitorEventLoopDelay({ resolution: resolutionMs });

  constructor() {
    this.#delay.enable();
  }

  longestMs(): number | null {
    // The histogram records the time between two firings, so the interval itself is no lag.
    return this.#delay.count === 0 ? null : Math.max(0, this.#delay.max / 1e6 - resolutionMs);
  }

  reset(): void {
    this.#delay.reset();
  }

  stop(): void {
    this.#delay.disable();
  }
}

/**
 * Our own small set of process metrics; prom-client's defaults do not pass promtool. Reads happen in `families`, are
 * synchronous and take well under a millisecond. Call `stop` at the end.
 */
export class ProcessMetrics {
  readonly #build: Readonly<Record<"program" | "version", string>>;
  #startTimeSeconds = 0;
  readonly #lag: LagMeter;
  #windowStartedMs = performance.now();
  #lastWindowMaxMs: number | null = null;

  /**
   * `program` and `version` are shown in `ringrift_build_info`.
   * @param lag Measures the event loop; by default a timer of its own, which wakes the process ten times a second.
   */
  constructor(program: string, version: string, lag: LagMeter = new LoopMonitor()) {
    this.#build = { program, version };
    this.#lag = lag;
  }

  /** By the host's clock as it is now. Small steps are left out, since a new value would mean a restart. */
  #startTime(): number {
    const seconds = Date.now() / 1000 - process.uptime();
    if (Math.abs(seconds - this.#startTimeSeconds) > clockStepSeconds) this.#startTimeSeconds = seconds;
    return this.#startTimeSeconds;
  }

  families(): MetricFamily[] {
    const { user, system } = process.cpuUsage();
    return [
      counter(
        "process_cpu_seconds_total",
        "User and system CPU time of this process.",
        (user + system) / 1e6,
      ),
      gauge("process_resident_memory_bytes", "Resident memory of this process.", process.memoryUsage.rss()),
      gauge("process_start_time_seconds", "Process start time since the Unix epoch.", this.#startTime()),
      info("nodejs_version_info", "Node.js version information.", { version: process.version }),
      info("ringrift_build_info", "Build information for this process.", this.#build),
      gauge("process_open_fds", "Open file descriptors of this process.", countOpenFds()),
      gauge(
        "ringrift_event_loop_lag_seconds",
        "Maximum event loop delay over the last minute or since the previous scrape, whichever is longer.",
        this.#eventLoopLagSeconds(),
      ),
    ];
  }

  /** The longest delay of the event loop in the last half to whole minute, in seconds; null before the first sample. */
  #eventLoopLagSeconds(): number | null {
    const currentMs = this.#lag.longestMs();
    const lastMs = this.#lastWindowMaxMs;
    const nowMs = performance.now();
    if (currentMs !== null && nowMs - this.#windowStartedMs >= lagWindowMs) {
      this.#lastWindowMaxMs = currentMs;
      this.#windowStartedMs = nowMs;
      this.#lag.reset();
    }
    if (currentMs === null) return lastMs === null ? null : lastMs / 1000;
    return Math.max(currentMs, lastMs ?? 0) / 1000;
  }

  stop(): void {
    this.#lag.stop();
  }
}

function info(name: string, help: string, labels: Readonly<Record<string, string>>): MetricFamily {
  return { name, type: "info", help, samples: [{ labels, value: 1 }] };
}

/** Null where /proc is not there, as on macOS. */
function countOpenFds(): number | null {
  try {
    // One of them is the listing's own.
    return readdirSync("/proc/self/fd").length - 1;
  } catch {
    return null;
  }
}
