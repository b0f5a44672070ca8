import {
  type DaemonHealth,
  type HealthStatus,
  HealthThresholds,
  type ThresholdValues,
} from "@ringrift/protocol";
import {
  type ActivityVerdict,
  type DaemonState,
  judgeActivity,
  type Shortage,
  SlidingWindow,
  worseStatus,
} from "@ringrift/protocol/internal";
import type { DaemonDefinition } from "../definition/definition.ts";
import type { DaemonMemory } from "./daemon-memory.ts";
import { exitMeaning } from "./exit-rules.ts";
import { type RestartDecision, RestartPolicy } from "./restart-policy.ts";
import { type Exit, exitText, type Remains, type StartFailure } from "./run.ts";
import { RunRecord } from "./run-record.ts";

export interface DaemonVerdict {
  readonly status: HealthStatus;
  readonly message: string;
}

/** What follows a run that ended by itself. */
export type AfterExit =
  RestartDecision | { readonly kind: "ended"; readonly success: boolean; readonly reason: string };

/** A host at its limit has room for one check and not for the next, which is one shortage and not many. */
const shortageShownMs = 60_000;

/** A job that could not start at its time is tried again while the waits are no longer than this, and then at its next time. */
const latestJobMs = 30_000;

/** What is known of one daemon and what follows from it. Times are monotonic milliseconds. */
export class DaemonRecord {
  readonly definition: DaemonDefinition;
  /** The time of its schedule that a job last ran for, in milliseconds since 1970; no later supervisor runs it for that again. */
  lastDueMs: number | null;
  readonly #policy: RestartPolicy;
  readonly #thresholds: ThresholdValues;
  readonly #checks: SlidingWindow;
  #state: DaemonState = "initializing";
  #reason = "not started yet";
  #run: RunRecord | null = null;
  #restarts: number;
  #lastExit: { readonly text: string; readonly at: number } | null;
  #stoppedByOperator: boolean;
  /** A job between its runs: waiting is what it should do. */
  #waitsForSchedule = false;
  #reportedHealthy: boolean | null = null;
  /** Why the last try did not even start the program. */
  #notStarted: string | null = null;
  /** What the host lacked last, to start or to check it. */
  #shortage: { readonly shortage: Shortage; readonly at: number } | null = null;

  /** `memory` is of an earlier supervisor, aged up to `now`. */
  constructor(
    definition: DaemonDefinition,
    memory: DaemonMemory | null = null,
    now = 0,
    thresholds: ThresholdValues = HealthThresholds,
  ) {
    this.definition = definition;
    this.#thresholds = thresholds;
    this.#checks = new SlidingWindow(thresholds.ERROR_WINDOW_SECONDS);
    this.#policy = new RestartPolicy(definition.restart, memory, now);
    this.#restarts = memory?.restarts ?? 0;
    this.#stoppedByOperator = memory?.stopped ?? false;
    this.lastDueMs = memory?.lastDueMs ?? null;
    const lastExit = memory?.lastExit ?? null;
    this.#lastExit = lastExit === null ? null : { text: lastExit.text, at: now - lastExit.ageMs };
  }

  /** A crash-looping daemon stays `degraded` through its tries, until one of them is stable. */
  get state(): DaemonState {
    const trying = this.#state === "starting" || this.#state === "restarting";
    if (trying && this.#policy.degraded) return "degraded";
    return this.ready ? "running" : this.#state;
  }

  get ready(): boolean {
    return this.#state === "starting" && this.#run?.ready === true;
  }

  /** Its program runs, ready or not. */
  get started(): boolean {
    return this.#state === "starting" && this.#run?.spawned === true;
  }

  /** It ended in success and is not started again by itself. */
  get completed(): boolean {
    return this.#state === "completed";
  }

  /** Down for good, unless it is started by name or its schedule or definition says so. */
  get resting(): boolean {
    return this.completed || this.#state === "failed" || this.#state === "start_refused";
  }

  /** Ready, done with what it had to do, or a job that waits for its time. */
  get settled(): boolean {
    return this.ready || this.completed || this.definition.schedule !== null;
  }

  get crashLooping(): boolean {
    return this.#policy.degraded;
  }

  get stoppedByOperator(): boolean {
    return this.#stoppedByOperator;
  }

  /** The run there is, from its start until it has ended or been asked to. */
  get run(): RunRecord | null {
    return this.#run;
  }

  /** An operator or the first start wants it up: past crashes no longer count. */
  wanted(): void {
    this.#policy.reset();
    this.#notStarted = null;
    this.#stoppedByOperator = false;
    this.comesBack();
  }

  /** It is to start again after having been taken down; nothing is forgotten. */
  comesBack(): void {
    const down: readonly DaemonState[] = ["stopped", "start_refused", "completed", "failed"];
    if (down.includes(this.#state)) this.#enter("initializing", "start pending");
  }

  /** The last request of an operator. It is saved before it is done, so that a later supervisor can finish it. */
  operatorAsked(request: "stop" | "start"): void {
    this.#stoppedByOperator = request === "stop";
  }

  waitingFor(reasons: readonly string[]): void {
    this.#reason = `waiting for ${reasons.join(", ")}`;
  }

  /** A job waits for its next time, as people read it. */
  waitingUntil(time: string): void {
    this.#waitsForSchedule = true;
    this.#reason =
      this.#lastExit === null ? `next run at ${time}` : `${this.#lastExit.text}; next run at ${time}`;
  }

  restartPaused(waitMs: number): void {
    this.#reason = `Global restart limit reached. Next restart in ${Math.ceil(waitMs / 1000)} s.`;
  }

  starting(now: number, isRestart: boolean): RunRecord {
    if (isRestart) this.#restarts += 1;
    this.#waitsForSchedule = false;
    this.#enter("starting", "starting");
    const run = new RunRecord(this.definition, now);
    this.#run = run;
    return run;
  }

  /** Takes a probe's answer; the reason why the run must end, null when it may go on. */
  probed(ok: boolean, reason: string, now: number): string | null {
    if (this.#run?.countsCheck(ok, now) === true) this.#checks.record(ok, now / 1000);
    return this.#run?.probed(ok, reason, now) ?? null;
  }

  /** A probe could not be made: the daemon keeps the health that it had. */
  notAsked(shortage: Shortage, reason: string, now: number): void {
    this.#shortage = { shortage, at: now };
    this.#run?.notAsked(reason, now);
  }

  /** Milliseconds until the run counts as stable, null while it is not ready. */
  stableInMs(now: number): number | null {
    const readySince = this.#run?.readySince ?? null;
    return readySince === null ? null : Math.max(0, readySince + this.definition.restart.stableMs - now);
  }

  stable(): void {
    this.#policy.stable();
    this.#run?.stable();
  }

  /** The run has ended without being asked to. `random` is in [0, 1). */
  exited(exit: Exit, now: number, random: number): AfterExit {
    const { success, restart, why } = exitMeaning(this.definition.exits, exit);
    const readySince = this.#run?.readySince ?? null;
    this.#run = null;
    this.#notStarted = null;
    this.#lastExit = { text: exitText(exit), at: now };
    if (!restart) {
      const reason = `${exitText(exit)}; not restarted: ${why}`;
      this.#enter(success ? "completed" : "failed", reason);
      return { kind: "ended", success, reason };
    }
    const decision = this.#policy.exited(now, readySince, random);
    const reason = `${exitText(exit)}${decision.kind === "degraded" ? "." : ";"} ${decision.reason}`;
    this.#enter("restarting", reason);
    return { ...decision, reason };
  }

  /**
   * The program did not start, which is no crash. `delayMs` is the time until the next try; null where that would not help, or comes too
   * late for a job. `random` is in [0, 1).
   */
  notStarted(
    { reason, isFinal, shortage }: StartFailure,
    now: number,
    random: number,
  ): { readonly delayMs: number | null; readonly reason: string; readonly isNew: boolean } {
    const isNew = this.#notStarted !== reason;
    const waitMs = this.#policy.notStarted(random);
    const isTooLate = this.definition.schedule !== null && waitMs > latestJobMs;
    const delayMs = isFinal || isTooLate ? null : waitMs;
    this.#run = null;
    this.#notStarted = reason;
    this.#lastExit = { text: reason, at: now };
    if (shortage !== null) this.#shortage = { shortage, at: now };
    const next = delayMs === null ? "" : `; retrying in ${Math.round(delayMs / 100) / 10} s`;
    const full = `${reason}${next}`;
    // What the host lacks is no fault of this daemon.
    this.#enter(shortage === null ? "start_refused" : "restarting", full);
    return { delayMs, reason: full, isNew };
  }

  stopping(reason: string): void {
    this.#enter("stopping", reason);
  }

  /** Down, and meant to be. `byOperator`: it stays down until it is started by name. */
  stopped(reason: string, byOperator: boolean, now: number): void {
    if (this.#run !== null) this.#lastExit = { text: reason, at: now };
    this.#run = null;
    this.#stoppedByOperator ||= byOperator;
    this.#waitsForSchedule = false;
    this.#enter("stopped", reason);
  }

  /** Down because another daemon is; it comes back with that one. */
  takenDown(why: string, now: number): void {
    this.#lastExit = { text: why, at: now };
    this.#run = null;
    this.#enter("restarting", why);
  }

  stuck(left: Remains): void {
    const pids = left.some((one) => typeof one === "number") ? "pid " : "";
    this.#enter("stuck", `could not be killed: ${pids}${left.slice(0, 10).join(", ")}`);
  }

  verdict(now: number): DaemonVerdict {
    const state = this.state;
    const message = this.#message;
    if (state === "running") {
      const activity = this.#activity(now);
      const failing = this.#run?.failing === true ? "degraded" : "healthy";
      return { status: worseStatus(failing, activity.status), message: withActivity(message, activity) };
    }
    const asItShould = this.completed || (state === "initializing" && this.#waitsForSchedule);
    const onItsWay =
      state === "initializing" || state === "starting" || (state === "degraded" && this.#run !== null);
    return {
      status: asItShould ? "healthy" : onItsWay ? "degraded" : "unhealthy",
      message: `${state}: ${message}`,
    };
  }

  /** The event for a change of health since the last call, if there is one. */
  healthTransition(now: number): "COORDINATOR_HEALTHY" | "COORDINATOR_UNHEALTHY" | null {
    const { status } = this.verdict(now);
    // A daemon that was stopped on request is not unhealthy. Its next start emits the event again.
    if (this.#state === "stopped" || this.#state === "stopping") this.#reportedHealthy = null;
    else if (status === "healthy" && this.#reportedHealthy !== true) {
      this.#reportedHealthy = true;
      return "COORDINATOR_HEALTHY";
    } else if (status === "unhealthy" && this.#reportedHealthy !== false) {
      this.#reportedHealthy = false;
      return "COORDINATOR_UNHEALTHY";
    }
    return null;
  }

  health(now: number): DaemonHealth {
    const activity = this.#activity(now);
    const { name, critical } = this.definition;
    const run = this.#run;
    const reason = withActivity(this.#message, activity);
    const loop = this.state === "degraded" ? this.#policy.crashLoop : null;
    return {
      name,
      state: this.state,
      critical,
      ready: this.ready,
      pid: run?.pid ?? null,
      restarts: this.#restarts,
      errorRate: activity.errorRate,
      uptimeSeconds: run === null ? null : (now - run.startedAt) / 1000,
      cpuCores: run?.use?.cpuCores ?? null,
      memoryBytes: run?.use?.memoryBytes ?? null,
      lastExit: this.#lastExit?.text.slice(0, 1000) ?? null,
      lastExitAgeSeconds: this.#lastExit === null ? null : (now - this.#lastExit.at) / 1000,
      reason: reason.slice(0, 1000),
      ...(activity.status === "healthy" ? {} : { impairment: activity.message }),
      ...(this.#shortage !== null && now - this.#shortage.at < shortageShownMs
        ? { shortage: this.#shortage.shortage }
        : {}),
      ...(loop === null ? {} : { crashLoop: { crashes: loop.crashes, windowSeconds: loop.windowMs / 1000 } }),
    };
  }

  /** Adds an earlier supervisor's history. The backoff is not restored, because the daemon has run since. */
  restore({ restarts, lastDueMs, lastExit }: DaemonMemory, now: number): void {
    this.#restarts += restarts;
    this.lastDueMs ??= lastDueMs ?? null;
    this.#lastExit ??= lastExit && { text: lastExit.text, at: now - lastExit.ageMs };
  }

  /** What must outlive this supervisor. */
  memory(now: number): DaemonMemory {
    const lastExit = this.#lastExit;
    return {
      ...this.#policy.memory(now),
      restarts: this.#restarts,
      stopped: this.#stoppedByOperator,
      ...(this.lastDueMs === null ? {} : { lastDueMs: this.lastDueMs }),
      lastExit: lastExit === null ? null : { text: lastExit.text.slice(0, 1000), ageMs: now - lastExit.at },
    };
  }

  get #message(): string {
    return this.#state === "starting" ? (this.#run?.reason ?? this.#reason) : this.#reason;
  }

  /** How well it works while it runs; otherwise only its error rate is known. */
  #activity(now: number): ActivityVerdict {
    const quietMs = this.#run?.quietMs(now) ?? null;
    const quietSeconds = quietMs === null ? null : quietMs / 1000;
    const verdict = judgeActivity({ ...this.#checks.counts(now / 1000), quietSeconds }, this.#thresholds);
    return this.ready ? verdict : { ...verdict, status: "healthy", message: "" };
  }

  #enter(state: DaemonState, reason: string): void {
    this.#state = state;
    this.#reason = reason;
  }
}

function withActivity(message: string, { status, message: activity }: ActivityVerdict): string {
  if (activity === "") return message;
  return `${message}; ${status === "healthy" ? "warning: " : ""}${activity}`;
}
