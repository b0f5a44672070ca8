import { hostname } from "node:os";
import { setImmediate } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import {
  type DaemonHealth,
  HealthCheckBase,
  HealthCheckResult,
  processThresholds,
  RingRiftError,
} from "@ringrift/protocol";
import { definedNames } from "@ringrift/protocol/internal";
import type { DaemonMemory } from "./core/daemon-memory.ts";
import { DaemonPlan } from "./core/daemon-plan.ts";
import {
  checkTotalRestartLimits,
  defaultTotalRestartLimits,
  TotalRestartLimiter,
} from "./core/total-restart-limit.ts";
import { type DaemonDefinition, runPart } from "./definition/definition.ts";
import { checkDefinitions } from "./definition/definition-problems.ts";
import type { DaemonLogs } from "./log/daemon-log.ts";
import type { LogLine } from "./log/log-ring.ts";
import type { DaemonManager, DaemonManagerOptions } from "./manager-options.ts";
import { inheritedEnvironment } from "./process/child-environment.ts";
import { emitEvent } from "./runner/daemon-event.ts";
import { DaemonRunner } from "./runner/daemon-runner.ts";
import type { RunnerHost } from "./runner/runner-host.ts";
import { inStopOrder } from "./runner/stop-order.ts";
import { SupervisorTakeover } from "./state/supervisor-takeover.ts";

const sampleEveryMs = 5_000;

/**
 * Supervises the programs of `definitions`. By default, `nodeId` is the hostname, and events and log messages are
 * discarded.
 *
 * @throws RingRiftError `DAEMONS_INVALID` for duplicates, unknown dependencies, cycles and
 *   unreachable limits.
 */
export function createDaemonManager(options: Partial<DaemonManagerOptions> = {}): DaemonManager {
  return new Manager(options);
}

export class Manager extends HealthCheckBase implements DaemonManager {
  readonly #host: RunnerHost;
  readonly #takeover: SupervisorTakeover;
  #plan: DaemonPlan;
  readonly #runners = new Map<string, DaemonRunner>();
  #sampling: NodeJS.Timeout | undefined;
  readonly #lastRequest = new Map<string, number>();
  #started = false;
  #advanceQueued = false;
  #reloading: Promise<void> = Promise.resolve();

  constructor(given: Partial<DaemonManagerOptions>) {
    super();
    const { definitions = [], nodeId = hostname(), onEvent = () => {}, log = () => {} } = given;
    const options = { ...given, definitions, nodeId, onEvent, log };
    checkDefinitions(options.definitions);
    const limits = { ...defaultTotalRestartLimits, ...options.totalRestarts };
    checkTotalRestartLimits(limits);
    const nowMs = options.nowMs ?? (() => performance.now());
    const wallMs = options.wallMs ?? Date.now;
    this.#takeover = new SupervisorTakeover(
      { ...options, nowMs, wallMs, onLateLoad: () => this.#restore() },
      this.#runners,
    );
    this.#host = {
      nowMs,
      wallMs,
      random: options.random ?? Math.random,
      thresholds: options.thresholds ?? processThresholds(),
      env: inheritedEnvironment(options.env ?? process.env),
      totalRestarts: new TotalRestartLimiter(nowMs(), limits),
      containment: (name, token) => this.#takeover.containment(name, token),
      checkContainment: (name) => this.#takeover.checkContainment(name),
      newRun: (definition) => this.#takeover.newRun(definition),
      logOf: (definition) => this.#takeover.logOf(definition),
      unmet: (name) => this.#plan.unmet(name, (other) => this.#runners.get(other)?.record),
      lost: (name, delayMs) => void this.#lost(name, delayMs),
      remembered: () => this.#takeover.remembered(),
      emit: (event, daemon, reason, lastLine) => {
        if (event === "DAEMON_STARTED") this.recordSuccess();
        if (event === "DAEMON_FAILED") this.recordError(`${daemon}: ${reason}`);
        emitEvent(options, event, daemon, reason, lastLine);
      },
      changed: () => {
        this.#queueAdvance();
        this.#takeover.save();
      },
    };
    const memories = options.memories ?? this.#takeover.memories();
    for (const definition of options.definitions) this.#add(definition, memories.get(definition.name));
    this.#plan = new DaemonPlan(options.definitions);
  }

  override isRunning(): boolean {
    return this.#started;
  }

  async start(): Promise<void> {
    this.#started = true;
    await this.#takeover.takeOver();
    if (!this.#started) return;
    for (const name of this.#plan.startOrder) {
      const runner = this.#runner(name);
      if (runner.record.stoppedByOperator) runner.keepStopped();
      else runner.start();
    }
    this.#sampling ??= setInterval(() => {
      for (const runner of this.#runners.values()) runner.sample();
    }, sampleEveryMs).unref();
  }

  async stop(withinMs: number = Number.POSITIVE_INFINITY): Promise<void> {
    this.#started = false;
    clearInterval(this.#sampling);
    this.#sampling = undefined;
    const before = this.#host.nowMs() + withinMs;
    await this.#inStopOrder([...this.#runners.keys()], async (runner, name) => {
      // What is left of the time is shared with those that can only be stopped afterwards.
      const longestGraceMs = Math.max(0, before - this.#host.nowMs()) / this.#plan.stopsFrom(name);
      await runner.stop({
        reason: "The daemon was stopped because the supervisor shut down.",
        byOperator: false,
        longestGraceMs,
      });
    });
    await this.#takeover.close(false);
  }

  async leave(): Promise<void> {
    this.#started = false;
    clearInterval(this.#sampling);
    this.#sampling = undefined;
    this.#takeover.save();
    await Promise.all([...this.#runners.values()].map((runner) => runner.leave()));
    await this.#takeover.close(true);
  }

  abandon(): void {
    this.#started = false;
    for (const runner of this.#runners.values()) runner.abandon();
  }

  // A request waits for a reload that is under way, because the reload would undo it.
  async startDaemon(name: string): Promise<void> {
    await this.#reloading;
    const runner = this.#runner(name);
    this.#mustRun(name);
    this.#newRequest(name);
    await this.#startNow(runner);
  }

  async stopDaemon(name: string): Promise<void> {
    await this.#reloading;
    const runner = this.#runner(name);
    this.#newRequest(name);
    const stopped = runner.stop({ reason: "An operator stopped the daemon.", byOperator: true });
    await Promise.all([stopped, this.#lost(name, null)]);
    await this.#takeover.remembered();
  }

  async restartDaemon(name: string): Promise<void> {
    await this.#reloading;
    const runner = this.#runner(name);
    this.#mustRun(name);
    const request = this.#newRequest(name);
    const stopped = runner.stop({ reason: "An operator restarted the daemon.", byOperator: false });
    await Promise.all([stopped, this.#lost(name, null)]);
    // The supervisor may have stopped meanwhile, or an operator may have given another order.
    this.#mustRun(name);
    if (this.#lastRequest.get(name) === request) await this.#startNow(runner);
  }

  async #startNow(runner: DaemonRunner): Promise<void> {
    runner.startNow();
    // By then the kernel has started its program or refused to.
    await Promise.all([setImmediate(), this.#takeover.remembered()]);
  }

  /** Numbers what operators ask of a daemon. */
  #newRequest(name: string): number {
    const request = (this.#lastRequest.get(name) ?? 0) + 1;
    this.#lastRequest.set(name, request);
    return request;
  }

  getDaemonHealth(name: string): HealthCheckResult {
    const { record } = this.#runner(name);
    const now = this.#host.nowMs();
    return new HealthCheckResult({ ...record.verdict(now), details: { ...record.health(now) } });
  }

  daemons(): DaemonHealth[] {
    const now = this.#host.nowMs();
    return [...this.#runners.values()].map((runner) => runner.record.health(now));
  }

  livenessProbe(): boolean {
    const now = this.#host.nowMs();
    return [...this.#runners.values()].every(
      ({ record }) => !record.definition.critical || record.verdict(now).status === "healthy",
    );
  }

  readinessProbe(): boolean {
    return this.#started && this.unready().length === 0;
  }

  unready(): readonly string[] {
    return [...this.#runners].flatMap(([name, { wanted, record }]) =>
      wanted && !record.settled ? [`${name} (${record.state})`] : [],
    );
  }

  logs(name: string): DaemonLogs {
    return this.#runner(name).logs.snapshot();
  }

  followLogs(name: string, follower: (line: LogLine) => void): () => void {
    return this.#runner(name).logs.follow(follower);
  }

  memories(): ReadonlyMap<string, DaemonMemory> {
    const now = this.#host.nowMs();
    return new Map([...this.#runners].map(([name, runner]) => [name, runner.record.memory(now)]));
  }

  async reload(definitions: readonly DaemonDefinition[]): Promise<void> {
    checkDefinitions(definitions);
    // One at a time: two at once would each start their own copy of what changed.
    const reload = this.#reloading.then(() => this.#replace(definitions));
    this.#reloading = reload.catch(() => undefined);
    await reload;
  }

  async #replace(definitions: readonly DaemonDefinition[]): Promise<void> {
    const { leaving, toStart } = this.#prepare(new Map(definitions.map((one) => [one.name, one])));
    await this.#inStopOrder([...leaving], async (runner) => {
      if (runner.wanted) toStart.add(runner.definition.name);
      await runner.stop({ reason: "The daemon was stopped by a configuration reload.", byOperator: false });
    });
    const old = new Map(this.#runners);
    this.#runners.clear();
    for (const definition of definitions) {
      const kept = old.get(definition.name);
      if (kept === undefined) this.#add(definition);
      else this.#runners.set(definition.name, kept);
    }
    // What cannot be killed stays in sight until it is gone.
    for (const [name, runner] of old) if (runner.retired) this.#runners.set(name, runner);
    this.#plan = new DaemonPlan(definitions);
    void this.#takeover.prepare();
    this.#forgetGone();
    if (!this.#started) return;
    for (const name of this.#plan.startOrder) if (toStart.has(name)) this.#runner(name).start();
  }

  /** Gives each runner its new definition; `leaving` must end for it, `toStart` is new. */
  #prepare(next: ReadonlyMap<string, DaemonDefinition>): { leaving: Set<string>; toStart: Set<string> } {
    const leaving = new Set<string>();
    const toStart = new Set([...next.keys()].filter((name) => this.#runners.get(name)?.retired !== false));
    for (const [name, runner] of this.#runners) {
      const definition = next.get(name);
      if (definition !== undefined) {
        runner.logs.limit(definition.logs);
        const same = isDeepStrictEqual(runPart(runner.definition), runPart(definition));
        if (same && !runner.retired) continue;
      }
      leaving.add(name);
      runner.redefine(definition ?? null);
    }
    return { leaving, toStart };
  }

  #forgetGone(): void {
    for (const [name, { retired, record }] of this.#runners) {
      if (!retired || record.state !== "stopped") continue;
      this.#runners.delete(name);
      this.#lastRequest.delete(name);
    }
  }

  #mustRun(name: string): void {
    if (this.#started) return;
    throw new RingRiftError(`Cannot start daemon "${name}": the supervisor is not running.`, {
      code: "SUPERVISOR_NOT_RUNNING",
      nextStep: "Start the supervisor first.",
    });
  }

  /** Its run is lost: who hangs on it goes down too, and comes back with it. */
  async #lost(lost: string, delayMs: number | null): Promise<void> {
    const losses = this.#plan.lossesOf(lost, delayMs !== null);
    await this.#inStopOrder(
      losses.map((loss) => loss.name),
      async (runner, name) => {
        const loss = losses.find((one) => one.name === name);
        if (loss !== undefined) await runner.takeDown(loss, delayMs);
      },
    );
  }

  async #inStopOrder(
    names: readonly string[],
    end: (runner: DaemonRunner, name: string) => Promise<void>,
  ): Promise<void> {
    await inStopOrder(this.#plan, names, async (name) => {
      const runner = this.#runners.get(name);
      if (runner !== undefined) await end(runner, name);
    });
  }

  /** An operator's request to this supervisor overrides a saved stop. */
  #restore(): void {
    for (const [name, memory] of this.#takeover.memories()) {
      const runner = this.#runners.get(name);
      runner?.record.restore(memory, this.#host.nowMs());
      if (runner === undefined || !memory.stopped || this.#lastRequest.has(name)) continue;
      void runner.stop({ reason: "An operator stopped the daemon.", byOperator: true });
      void this.#lost(name, null);
    }
    this.#takeover.save();
  }

  #add(definition: DaemonDefinition, memory: DaemonMemory | null = null): void {
    this.#runners.set(definition.name, new DaemonRunner(definition, this.#host, memory));
  }

  #runner(name: string): DaemonRunner {
    const runner = this.#runners.get(name);
    if (runner !== undefined) return runner;
    throw new RingRiftError(`Unknown daemon "${name}"; ${definedNames(this.#runners.keys())}.`, {
      code: "DAEMON_UNKNOWN",
      nextStep: "Use a name from the daemons file.",
    });
  }

  /** Runs once per turn, so that a runner's change does not call that runner again. */
  #queueAdvance(): void {
    if (this.#advanceQueued) return;
    this.#advanceQueued = true;
    queueMicrotask(() => {
      this.#advanceQueued = false;
      this.#forgetGone();
      for (const runner of this.#runners.values()) runner.advance();
    });
  }
}
