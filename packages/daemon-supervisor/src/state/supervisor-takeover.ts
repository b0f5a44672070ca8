import { randomBytes } from "node:crypto";
import { agedMemory, type DaemonMemory } from "../core/daemon-memory.ts";
import type { DaemonDefinition } from "../definition/definition.ts";
import { DaemonLog } from "../log/daemon-log.ts";
import { LogWriter } from "../log/log-writer.ts";
import type { LogTask } from "../log/writer/messages.ts";
import type { LogLevel } from "../manager-options.ts";
import { CgroupLeaf } from "../process/cgroup-leaf.ts";
import type { ContainmentOptions } from "../process/containment.ts";
import type { ProcessSurroundings } from "../process/process.ts";
import { currentBootId } from "../process/process-stat.ts";
import { ProcessTable } from "../process/process-table.ts";
import type { DaemonRunner } from "../runner/daemon-runner.ts";
import {
  checkScope,
  endLeftChecks,
  endLeftRun,
  leftProcesses,
  leftRuns,
  logWriterScope,
} from "./adoption.ts";
import type { RunFiles } from "./run-files.ts";
import type { SavedRun } from "./supervisor-state.ts";
import { definitionDigest, SupervisorStore } from "./supervisor-store.ts";

export interface SuccessionOptions {
  readonly stateDir?: string;
  readonly log: (level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>) => void;
  readonly nowMs: () => number;
  readonly wallMs: () => number;
  /** Called when a state file that was unreadable at startup has been loaded. */
  readonly onLateLoad: () => void;
}

/**
 * What one supervisor leaves to the next: running daemons, their logs and their past. Without a
 * folder, nothing.
 */
export class SupervisorTakeover {
  readonly #options: SuccessionOptions;
  readonly #runners: ReadonlyMap<string, DaemonRunner>;
  readonly #table = new ProcessTable();
  readonly #scope: string;
  #store: SupervisorStore | null;
  #logWriter: LogWriter | null = null;
  /** Where the pipes of each daemon are. */
  readonly #pipes = new Map<string, string>();
  #hasTakenOver = false;
  #written = "";

  /** @throws RingRiftError `SUPERVISOR_ALREADY_RUNNING` */
  constructor(options: SuccessionOptions, runners: ReadonlyMap<string, DaemonRunner>) {
    this.#options = options;
    this.#runners = runners;
    this.#store = this.#open();
    this.#scope = this.#store?.scope ?? randomBytes(8).toString("hex");
  }

  newRun({ name, notifyFd }: DaemonDefinition): Pick<ProcessSurroundings, "containment" | "files"> {
    const files = this.#store?.newFiles(name, notifyFd) ?? null;
    if (files !== null) this.#readFrom(name, files);
    const token = `${this.#scope}:${name}:${randomBytes(8).toString("hex")}`;
    return { containment: this.containment(name, token), files };
  }

  /** Holds the processes of a run. */
  containment(name: string, token: string): ContainmentOptions {
    return {
      token,
      table: this.#table,
      holders: () => this.#store?.files(name).holders() ?? [],
    };
  }

  /**
   * Holds the processes of a health check, without a cgroup: most end before they would be in it.
   */
  checkContainment(name: string): ContainmentOptions {
    const token = `${checkScope(this.#scope)}${name}:${randomBytes(8).toString("hex")}`;
    return { token, table: this.#table, useCgroup: false };
  }

  logOf({ name, logs }: DaemonDefinition): DaemonLog {
    const log = new DaemonLog(logs, this.#options.wallMs);
    if (this.#store === null) return log;
    log.recall(this.#store.logPath(name));
    log.comeFrom({
      drain: async () => this.#logWriter?.drain(name),
      needsChanged: () => this.#setTasks(),
    });
    return log;
  }

  /** What the supervisor before remembered, aged up to now. */
  memories(): ReadonlyMap<string, DaemonMemory> {
    const earlier = this.#store?.earlier ?? null;
    if (earlier === null) return new Map();
    const byMs = this.#options.wallMs() - earlier.savedAtMs;
    return new Map(
      Object.entries(earlier.daemons).map(([name, { memory }]) => [name, agedMemory(memory, byMs)]),
    );
  }

  /** Makes ready for the daemons that are defined now. */
  async prepare(): Promise<void> {
    await this.#startLogWriter();
    this.#store?.prepare([...this.#runners.values()].map(({ definition }) => definition));
    this.#setTasks();
  }

  /** Goes on with what an earlier supervisor left running; what is no longer defined is ended. */
  async takeOver(): Promise<void> {
    this.#store ??= this.#open();
    const store = this.#store;
    if (store === null) return;
    if (!this.#hasTakenOver) {
      CgroupLeaf.removeEmpty(this.#scope);
      await endLeftChecks(this.#scope, this.#table);
    }
    await this.prepare();
    if (this.#hasTakenOver) return;
    this.#hasTakenOver = true;
    for (const [name, run] of await leftRuns(store, this.#table, this.#options.wallMs())) {
      const runner = this.#runners.get(name);
      if (runner === undefined) void this.#endLeft(name, run);
      else this.#adopt(runner, run, store);
    }
  }

  /** Soon saves the state if it has changed. Ages alone are no change. */
  save(): void {
    this.#store?.save(() => {
      const essentials = JSON.stringify([...this.#runners].map(([name, runner]) => [name, essence(runner)]));
      if (essentials === this.#written) return null;
      this.#written = essentials;
      const now = this.#options.nowMs();
      const daemons = [...this.#runners].map(([name, runner]) => {
        const definition = definitionDigest(runner.record.definition);
        return [name, { definition, memory: runner.record.memory(now), run: runner.saved(now) }] as const;
      });
      const savedAtMs = this.#options.wallMs();
      return { schema: 1, bootId: currentBootId(), savedAtMs, daemons: Object.fromEntries(daemons) };
    });
  }

  /** Resolves when what is known now outlives this process; null where nothing does. */
  remembered(): Promise<void> | null {
    this.save();
    return this.#store?.flush() ?? null;
  }

  /**
   * Writes everything and releases the folder. The log writer goes on for daemons that keep
   * running.
   */
  async close(daemonsRun: boolean): Promise<void> {
    this.save();
    if (daemonsRun) this.#logWriter?.leave();
    else await this.#logWriter?.finish();
    this.#logWriter = null;
    await this.#store?.close();
    this.#store = null;
  }

  #open(): SupervisorStore | null {
    const { stateDir, log, wallMs, onLateLoad } = this.#options;
    return stateDir === undefined
      ? null
      : new SupervisorStore(stateDir, wallMs(), (text) => log("error", text), onLateLoad);
  }

  async #startLogWriter(): Promise<void> {
    if (this.#logWriter !== null || this.#programs().length === 0) return;
    const { log } = this.#options;
    const prefix = logWriterScope(this.#scope);
    const earlier = [...(await leftProcesses(prefix, this.#table)).values()];
    this.#logWriter = new LogWriter(
      {
        token: `${prefix}${randomBytes(8).toString("hex")}`,
        earlier,
        onUpdate: (update) => {
          const logs = this.#runners.get(update.name)?.logs;
          if (logs === undefined) return;
          const before = logs.problem;
          logs.take(update);
          if (logs.problem !== null && logs.problem !== before)
            log("error", `Some output from ${update.name} was lost: ${logs.problem}`, {
              daemon: update.name,
            });
        },
        onProblem: (text) => log("error", text),
      },
      this.#tasks(),
    );
  }

  #programs(): (readonly [string, DaemonRunner])[] {
    return [...this.#runners].filter(([, { definition }]) => definition.service === null);
  }

  #readFrom(name: string, { folder }: RunFiles): void {
    if (this.#pipes.get(name) === folder) return;
    this.#pipes.set(name, folder);
    this.#setTasks();
  }

  #setTasks(): void {
    this.#logWriter?.set(this.#tasks());
  }

  #tasks(): LogTask[] {
    const store = this.#store;
    if (store === null) return [];
    return this.#programs().map(([name, { logs }]): LogTask => {
      const pipes = this.#pipes.get(name) ?? store.files(name).folder;
      return { name, pipes, file: store.logPath(name), limits: logs.limits, everyLine: logs.needsEveryLine };
    });
  }

  #adopt(runner: DaemonRunner, run: SavedRun, store: SupervisorStore): void {
    const { definition, record } = runner;
    const digest = store.earlier?.daemons[definition.name]?.definition;
    const changed = digest !== undefined && digest !== definitionDigest(definition);
    const byOperator = record.stoppedByOperator;
    runner.adopt(run, store.files(definition.name));
    if (!changed && !byOperator) return;
    const reason = byOperator ? "An operator stopped the daemon." : "The daemon definition changed.";
    void runner.stop({ reason, byOperator });
    // Wanted again at once, it starts when what it was is gone.
    if (changed && !byOperator) runner.start();
  }

  async #endLeft(name: string, run: SavedRun): Promise<void> {
    const { log } = this.#options;
    log("info", `stopping ${name} (pid ${run.pid}), which is no longer defined`, { daemon: name });
    const left = await endLeftRun(run, this.containment(name, run.token));
    if (left.length > 0) log("error", `failed to kill ${name}: pid ${left.join(", ")}`, { daemon: name });
  }
}

/** What of a daemon changes by events only. */
function essence(runner: DaemonRunner): readonly unknown[] {
  const run = runner.saved(0);
  const { deathAgesMs, lastExit, ...counts } = runner.record.memory(0);
  return [run?.pid, run?.startTicks, run?.ready, counts, deathAgesMs.length, lastExit?.text];
}
