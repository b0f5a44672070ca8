import type { DaemonHealth, EventOccurrence, HealthCheckResult, ThresholdValues } from "@ringrift/protocol";
import type { DaemonMemory } from "./core/daemon-memory.ts";
import type { TotalRestartLimits } from "./core/total-restart-limit.ts";
import type { DaemonDefinition } from "./definition/definition.ts";
import type { DaemonLogs } from "./log/daemon-log.ts";
import type { LogLine } from "./log/log-ring.ts";

export type LogLevel = "debug" | "info" | "warn" | "error";

export interface DaemonManagerOptions {
  readonly definitions: readonly DaemonDefinition[];
  /** Named in every event. */
  readonly nodeId: string;
  /** Gets changes only, and never a daemon's output. The last line of an exec check is the reason of its result. */
  readonly onEvent: (event: EventOccurrence) => void;
  readonly log: (level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>) => void;
  /** Monotonic milliseconds. */
  readonly nowMs?: () => number;
  /** Milliseconds since 1970; only schedules use it. */
  readonly wallMs?: () => number;
  /** In [0, 1); spreads the restart delays. One from a seed makes them repeatable. */
  readonly random?: () => number;
  /** Limits of error rates and of the time without output; those of this process by default. */
  readonly thresholds?: ThresholdValues;
  /**
   * Environment that daemons inherit, without the supervisor's own variables; that of this process
   * by default.
   */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Bounds on the restarts of all daemons together. */
  readonly totalRestarts?: Partial<TotalRestartLimits>;
  /**
   * The folder of the supervisor's state and the daemons' logs, one for each supervisor. With it
   * daemons outlive a supervisor that is killed, and the next one takes them over.
   *
   * @throws RingRiftError `SUPERVISOR_ALREADY_RUNNING`
   */
  readonly stateDir?: string;
  /** What an earlier supervisor remembered, by daemon, aged up to now (`agedMemory`). */
  readonly memories?: ReadonlyMap<string, DaemonMemory>;
}

export interface DaemonManager {
  /** How the supervisor does, by the starts and failures of all daemons. */
  healthCheck(): HealthCheckResult;
  /**
   * Starts the daemons that wait for nothing, and returns. The others follow as their dependencies
   * allow.
   */
  start(): Promise<void>;
  /**
   * Stops all daemons, dependents first. Resolves when every run has ended or cannot be killed
   * (state `stuck`). `withinMs` is the time for all: daemons that stop one after another share it.
   */
  stop(withinMs?: number): Promise<void>;
  /**
   * Ends this supervisor and lets the daemons run on, for the next one with the same `stateDir`.
   * Use `stop` without that folder, and for services inside this process.
   */
  leave(): Promise<void>;
  /** Kills all runs at once and returns, for a process that cannot wait. */
  abandon(): void;
  /**
   * Starts a daemon, or runs a job now, and forgets its past crashes. Resolves when the program runs, was refused or waits for
   * something. Like a stop or a restart, it waits for a reload that is under way, and the last request counts.
   *
   * @throws RingRiftError `DAEMON_UNKNOWN`, `SUPERVISOR_NOT_RUNNING`
   */
  startDaemon(name: string): Promise<void>;
  /**
   * Stops a daemon until it is started by name. Its reason then says whether it had to be killed.
   *
   * @throws RingRiftError `DAEMON_UNKNOWN`
   */
  stopDaemon(name: string): Promise<void>;
  /** @throws RingRiftError `DAEMON_UNKNOWN`, `SUPERVISOR_NOT_RUNNING` */
  restartDaemon(name: string): Promise<void>;
  /** @throws RingRiftError `DAEMON_UNKNOWN` */
  getDaemonHealth(name: string): HealthCheckResult;
  daemons(): DaemonHealth[];
  /** True while every critical daemon is healthy. */
  livenessProbe(): boolean;
  /** True once every daemon that is wanted up is ready, has completed, or is a job. */
  readinessProbe(): boolean;
  /** The daemons that keep `readinessProbe` false, each with its state: `worker (starting)`. */
  unready(): readonly string[];
  /** The last lines a daemon wrote. @throws RingRiftError `DAEMON_UNKNOWN` */
  logs(name: string): DaemonLogs;
  /**
   * Calls `follower` with each further line of a daemon, until the returned function is called.
   *
   * @throws RingRiftError `DAEMON_UNKNOWN`
   */
  followLogs(name: string, follower: (line: LogLine) => void): () => void;
  /**
   * Restarts changed daemons, stops removed ones and starts added ones. Limits of logs change without a restart. A daemon that
   * cannot be killed stays listed as `stuck`, and its new definition starts when it is gone.
   *
   * @throws RingRiftError `DAEMONS_INVALID`
   */
  reload(definitions: readonly DaemonDefinition[]): Promise<void>;
  /** What must outlive this supervisor, by daemon. */
  memories(): ReadonlyMap<string, DaemonMemory>;
}
