import type { DaemonMemory } from "../core/daemon-memory.ts";
import type { Loss } from "../core/daemon-plan.ts";
import { DaemonRecord } from "../core/daemon-record.ts";
import { exitEvents } from "../core/exit-events.ts";
import {
  type Exit,
  endingText,
  type Run,
  type RunEnding,
  type RunListener,
  type StartFailure,
} from "../core/run.ts";
import type { RunRecord } from "../core/run-record.ts";
import type { DaemonDefinition } from "../definition/definition.ts";
import type { DaemonLog } from "../log/daemon-log.ts";
import { AdoptedProcess } from "../process/adopted-process.ts";
import type { RunFiles } from "../state/run-files.ts";
import type { SavedRun } from "../state/supervisor-state.ts";
import { LaunchWait } from "./launch-wait.ts";
import { endRun } from "./run-end.ts";
import { RunWatch } from "./run-watch.ts";
import type { DaemonEventName, RunnerHost, StopOrder } from "./runner-host.ts";
import { startRun } from "./start-run.ts";

/** Carries out for one daemon what its record decides: runs, timers and events, no policy. */
export class DaemonRunner {
  readonly logs: DaemonLog;
  readonly #host: RunnerHost;
  #record: DaemonRecord;
  #watch: RunWatch;
  #wait: LaunchWait;
  /** A new definition, in force once the run of the old one is gone. */
  #next: DaemonDefinition | null = null;
  #retired = false;
  #wanted = false;
  #stop: StopOrder = { reason: "The daemon was stopped.", byOperator: false };
  #run: Run | null = null;
  #ending: Promise<void> | null = null;

  constructor(definition: DaemonDefinition, host: RunnerHost, memory: DaemonMemory | null = null) {
    this.#host = host;
    this.logs = host.logOf(definition);
    this.#record = new DaemonRecord(definition, memory, host.nowMs(), host.thresholds);
    this.#watch = this.#newWatch();
    this.#wait = this.#newWait();
    this.logs.onLine(({ text }) => {
      const { run } = this.#record;
      const awaitsLine = run?.awaitsLine === true;
      run?.wrote(text, this.#host.nowMs());
      if (awaitsLine) this.#mustEnd(null);
    });
  }

  get record(): DaemonRecord {
    return this.#record;
  }

  /** The definition asked for last, even while a run of the one before it is still ending. */
  get definition(): DaemonDefinition {
    return this.#next ?? this.#record.definition;
  }

  /** No longer defined; `start` does nothing from now on. */
  get retired(): boolean {
    return this.#retired;
  }

  get wanted(): boolean {
    return this.#wanted;
  }

  /** Wants it up: as soon as its dependencies allow, or for a job at its next time. Past crashes still count. */
  start(): void {
    if (this.#retired || this.#wanted) return;
    this.#wanted = true;
    this.record.comesBack();
    if (this.#run === null) this.#wait.awaitSchedule();
    this.advance();
  }

  /** Wants it up now, as an operator does: it waits for no retry and no schedule, and past crashes are forgotten. */
  startNow(): void {
    if (this.#retired || (this.#wanted && this.#run !== null)) return;
    this.#wanted = true;
    this.#wait.clear();
    if (this.#run === null) this.record.wanted();
    else this.record.operatorAsked("start");
    this.advance();
  }

  /** Takes over a run of an earlier supervisor. */
  adopt(saved: SavedRun, files: RunFiles): void {
    this.#wanted = true;
    const { name, notifyFd } = this.record.definition;
    const surroundings = {
      log: this.logs,
      containment: this.#host.containment(name, saved.token),
      notify: files.reopenNotify(saved.pid, notifyFd),
    };
    const record = this.record.starting(this.#host.nowMs() - saved.ageMs, false);
    this.#begin(record, (listener) => new AdoptedProcess(saved, surroundings, listener), saved);
  }

  /** The run as a later supervisor must know it to adopt it; null without processes. */
  saved(now: number): SavedRun | null {
    const identity = this.#run?.identity ?? null;
    const { ready = false, startedAt = now } = this.record.run ?? {};
    // One that could not be looked up at its start, for want of a file descriptor, is found by its marker.
    if (identity === null || identity.startTicks < 0) return null;
    return { ...identity, ready, ageMs: now - startedAt };
  }

  /** It was stopped by an operator of an earlier supervisor, and stays so. */
  keepStopped(): void {
    // What is left of that stop goes on; until it is over the daemon is not stopped.
    if (this.#run === null) this.record.stopped("An operator stopped the daemon.", true, this.#host.nowMs());
  }

  /** Starts it if it is wanted, not running and nothing is to be waited for. */
  advance(): void {
    if (!this.#wanted || this.#run !== null || this.#wait.pending || this.record.resting) return;
    const unmet = this.#host.unmet(this.record.definition.name);
    const now = this.#host.nowMs();
    if (unmet.length > 0) this.record.waitingFor(unmet);
    else if (this.#wait.mayLaunch(now)) this.#launch(now);
  }

  /** Takes another definition, in force from the next `stop` on; without one (null) it stays down once stopped. */
  redefine(definition: DaemonDefinition | null): void {
    this.#retired = definition === null;
    if (definition !== null) this.#next = definition;
  }

  /** Ends the run and all it started; resolves when it is gone or has proved unkillable. */
  async stop(order: StopOrder): Promise<void> {
    this.#wanted = false;
    this.#stop = { reason: order.reason, byOperator: order.byOperator || this.#stop.byOperator };
    this.#wait.clear();
    if (order.byOperator) this.record.operatorAsked("stop");
    if (this.#ending === null) {
      if (this.#run === null) return this.#settleStopped();
      this.record.stopping(order.reason);
      // If the supervisor were killed before this is saved, the next one would start the daemon again.
      const after = order.byOperator ? this.#host.remembered() : null;
      this.#end(this.#run, null, order.longestGraceMs, after);
      this.#publish();
    }
    await this.#ending;
  }

  /** Goes down with another daemon, and comes back with it after `delayMs` if it is to. */
  async takeDown({ reaction, why }: Loss, delayMs: number | null): Promise<void> {
    if (!this.#wanted || this.record.resting) return;
    if (reaction === "stop") return await this.stop({ reason: why, byOperator: false });
    // One that has ended or is being stopped needs nothing more.
    if (this.#run === null || this.#ending !== null) return;
    this.record.stopping(why);
    this.#end(this.#run, () => {
      this.#emit("DAEMON_STOPPED", why);
      this.record.takenDown(why, this.#host.nowMs());
      this.#wait.restartIn(delayMs ?? 0);
    });
    this.#publish();
    await this.#ending;
  }

  /** Kills what runs, at once and without waiting for anything: the supervisor is about to be gone. */
  abandon(): void {
    this.#wanted = false;
    this.#wait.clear();
    this.#run?.killNow();
  }

  /** Lets what runs go on without this supervisor. */
  async leave(): Promise<void> {
    this.#wanted = false;
    this.#wait.clear();
    this.#run?.leave?.();
    await this.#watch.end();
  }

  /** Measures what the run uses. */
  sample(): void {
    if (this.#ending === null) this.#watch.sample();
  }

  #launch(now: number): void {
    const { definition } = this.record;
    const { env } = this.#host;
    this.#begin(this.record.starting(now, this.#wait.isRestart), (listener) => {
      return startRun(definition, { env, log: this.logs, ...this.#host.newRun(definition) }, listener);
    });
  }

  /** `begin` starts a run or takes one over; the listener is called in a later turn. */
  #begin(record: RunRecord, begin: (listener: RunListener) => Run, adopted: SavedRun | null = null): void {
    const current = (): boolean => this.#run === run && this.#ending === null;
    const run = begin({
      spawned: (pid) => {
        if (!current()) return;
        record.nowRuns(pid, this.#host.nowMs());
        if (adopted !== null) record.adopted(adopted.ready, this.#host.nowMs());
        const how = pid === null ? "in-process" : `pid ${pid}${adopted === null ? "" : ", adopted"}`;
        if (!this.record.crashLooping) this.#emit("DAEMON_STARTED", how);
        this.#watch.awaitNext();
        this.#publish();
      },
      exited: (exit) => {
        if (current()) this.#exited(run, exit);
      },
      notStarted: (failure) => {
        if (current()) this.#notStarted(run, failure);
      },
      notified: (line) => {
        if (current()) this.#mustEnd(record.notified(line, this.#host.nowMs()));
      },
    });
    this.#run = run;
    this.#watch.awaitNext();
    this.#host.changed();
  }

  #notStarted(run: Run, failure: StartFailure): void {
    const after = this.record.notStarted(failure, this.#host.nowMs(), this.#host.random());
    const { delayMs } = after;
    // Once for all tries that fail in the same way.
    if (after.isNew) this.#emit("DAEMON_FAILED", after.reason);
    this.#end(run, () => {
      if (delayMs === null) this.#wait.awaitSchedule();
      else this.#wait.tryIn(delayMs);
    });
    this.#publish();
  }

  #exited(run: Run, exit: Exit): void {
    const wasLooping = this.record.crashLooping;
    const after = this.record.exited(exit, this.#host.nowMs(), this.#host.random());
    for (const [event, reason] of exitEvents(after, wasLooping))
      this.#emit(event, reason, this.logs.lastLine());
    const delayMs = after.kind === "ended" ? null : after.delayMs;
    this.#end(run, () => {
      if (delayMs === null) this.#wait.awaitSchedule();
      else this.#wait.restartIn(delayMs);
    });
    if (after.kind !== "ended" || !after.success) this.#host.lost(this.record.definition.name, delayMs);
    this.#publish();
  }

  /** Whatever is left of the run must be gone before anything follows: `then`, or being stopped. */
  #end(
    run: Run,
    then: (() => void) | null,
    longestGraceMs = Infinity,
    after: Promise<void> | null = null,
  ): void {
    const { stop } = this.record.definition;
    const steps = { ...stop, graceMs: Math.min(stop.graceMs, longestGraceMs), after };
    // A check of what is ending must not outlive it.
    this.#ending = endRun(run, steps, this.#watch.end(), {
      stuck: (left) => {
        this.record.stuck(left);
        this.#emit("DAEMON_FAILED", this.record.verdict(this.#host.nowMs()).message);
        this.#publish();
      },
      gone: () => {
        this.#ending = null;
        this.#run = null;
        if (!this.#wanted || this.#next !== null || then === null) this.#settleStopped(run.ending);
        else then();
        // A start asked for meanwhile.
        this.advance();
        this.#publish();
      },
    });
  }

  #settleStopped(ending: RunEnding | null = null): void {
    // A start may have been asked for while it was stopping.
    const already = this.record.state === "stopped";
    const reason = ending === null ? this.#stop.reason : `${this.#stop.reason} ${endingText(ending)}`;
    const keeps = this.#stop.byOperator || this.record.stoppedByOperator;
    if (this.#next !== null) {
      this.#record = new DaemonRecord(this.#next, null, this.#host.nowMs(), this.#host.thresholds);
      this.#watch = this.#newWatch();
      this.#wait = this.#newWait();
    }
    this.record.stopped(reason, keeps, this.#host.nowMs());
    this.#next = null;
    this.#stop = { reason: "The daemon was stopped.", byOperator: false };
    if (!already) this.#emit("DAEMON_STOPPED", reason);
    if (this.#wanted) this.record.wanted();
    this.#publish();
  }

  #newWait(): LaunchWait {
    return new LaunchWait(this.record, this.#host, () => this.advance());
  }

  #newWatch(): RunWatch {
    const pids = (): readonly number[] => this.#run?.pids ?? [];
    return new RunWatch(this.record, this.#host, pids, (mustEnd) => this.#mustEnd(mustEnd));
  }

  /** Something was learnt of the run: it ends for `reason`, or goes on. */
  #mustEnd(reason: string | null): void {
    if (this.#run === null || this.#ending !== null) return;
    if (reason !== null) this.#exited(this.#run, { kind: "failed", reason });
    else {
      this.#watch.awaitNext();
      this.#publish();
    }
  }

  #emit(event: DaemonEventName, reason: string, lastLine = ""): void {
    this.#host.emit(event, this.record.definition.name, reason.slice(0, 1000), lastLine);
  }

  #publish(): void {
    this.logs.awaitLine(this.record.run?.awaitsLine === true);
    const transition = this.record.healthTransition(this.#host.nowMs());
    if (transition !== null) this.#emit(transition, this.record.verdict(this.#host.nowMs()).message);
    this.#host.changed();
  }
}
