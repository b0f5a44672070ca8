import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { type DaemonDefinition, runPart } from "../definition/definition.ts";
import { makeFifos } from "./fifo.ts";
import { refugeOf, scopeOf } from "./refuge.ts";
import { RunFiles } from "./run-files.ts";
import { takeSupervisorLock } from "./supervisor-lock.ts";
import { type SupervisorState, SupervisorStateFile } from "./supervisor-state.ts";

/**
 * What a supervisor keeps on disk, for itself and for the one after it. Where the disk takes nothing new, the pipes of its daemons
 * are in a refuge outside it, so that the daemons outlive the supervisor there too.
 */
export class SupervisorStore {
  /** Names the runs of this state directory among all of the host. */
  readonly scope: string;
  /** What the supervisor before left; null when there is nothing. */
  earlier: SupervisorState | null;
  readonly #folder: string;
  #refuge: string | null;
  readonly #stateFile: SupervisorStateFile;
  readonly #onProblem: (text: string) => void;
  #isReported = false;
  readonly #unlocks: readonly (() => void)[];

  /** @throws RingRiftError `SUPERVISOR_ALREADY_RUNNING` */
  constructor(folder: string, nowMs: number, onProblem: (text: string) => void, onLateLoad: () => void) {
    this.#folder = folder;
    this.#onProblem = onProblem;
    this.scope = scopeOf(folder);
    this.#refuge = refugeOf(this.scope, false);
    this.#unlocks = this.#lock(nowMs);
    this.#stateFile = new SupervisorStateFile(join(folder, "state.json"), onProblem);
    this.earlier = this.#stateFile.load((state) => {
      this.earlier = state;
      onLateLoad();
    });
  }

  logPath(daemon: string): string {
    return join(this.#folder, "daemons", daemon, "log");
  }

  /** The pipes of the daemon's run, or where those of the next one will be. */
  files(daemon: string): RunFiles {
    const home = this.#home(daemon);
    if (this.#refuge === null) return home;
    const refuge = new RunFiles(join(this.#refuge, daemon));
    return refuge.held ? refuge : home;
  }

  /** Makes the pipes of a new run; null where no disk takes any. */
  newFiles(daemon: string, notifyFd: number | null): RunFiles | null {
    const home = this.#home(daemon);
    if (home.make(notifyFd)) return home;
    this.#refuge ??= refugeOf(this.scope, true);
    if (this.#refuge === null) return null;
    const refuge = new RunFiles(join(this.#refuge, daemon));
    return refuge.make(notifyFd) ? refuge : null;
  }

  /** Makes the pipes of many daemons at once: one by one they would delay each start. Each start tries again what fails here. */
  prepare(definitions: readonly DaemonDefinition[]): void {
    const programs = definitions.filter(({ service }) => service === null);
    try {
      for (const { name } of programs) mkdirSync(this.#home(name).folder, { recursive: true, mode: 0o700 });
      makeFifos(programs.flatMap(({ name }) => this.#home(name).pipes()));
    } catch (error) {
      this.#report(errorText(error));
    }
  }

  /** Soon writes what `state` then returns, unless that is null. */
  save(state: () => SupervisorState | null): void {
    this.#stateFile.save(state);
  }

  /** What was given to `save` is on disk, as far as the disk takes it. */
  async flush(): Promise<void> {
    await this.#stateFile.flush();
  }

  /** Lets another supervisor have the directory, once everything is written. */
  async close(): Promise<void> {
    await this.#stateFile.close();
    this.#removeRefuge();
    for (const unlock of this.#unlocks) unlock();
  }

  /** Once: what follows has the same cause. */
  #report(problem: string): void {
    if (this.#isReported) return;
    this.#isReported = true;
    this.#onProblem(
      `Cannot use state directory ${this.#folder}: ${problem} Daemons still run, but their logs and restart counts are not saved. Free up disk space, or grant this user write permission.`,
    );
  }

  /** Not beside the logs: people remove those to make room, and a daemon without its pipes would wait for ever. */
  #home(daemon: string): RunFiles {
    return new RunFiles(join(this.#folder, "pipes", daemon));
  }

  /** Locks the directory, and the refuge where that fails or an earlier supervisor had to use it. */
  #lock(nowMs: number): (() => void)[] {
    const unlocks: (() => void)[] = [];
    const take = (folder: string): string => {
      try {
        mkdirSync(folder, { recursive: true, mode: 0o700 });
        unlocks.push(takeSupervisorLock(join(folder, "lock"), nowMs));
        return "";
      } catch (error) {
        if (error instanceof RingRiftError && error.code === "SUPERVISOR_ALREADY_RUNNING") throw error;
        return errorText(error);
      }
    };
    const problem = take(this.#folder);
    if (problem !== "") {
      this.#refuge ??= refugeOf(this.scope, true);
      this.#report(problem);
    }
    if (this.#refuge !== null) take(this.#refuge);
    return unlocks;
  }

  /** Nothing stays in memory when the last daemon there has ended. */
  #removeRefuge(): void {
    const refuge = this.#refuge;
    // Somebody may have removed it.
    if (refuge === null || !isPresent(refuge)) return;
    const isUsed = readdirSync(refuge).some((daemon) => new RunFiles(join(refuge, daemon)).held);
    if (!isUsed) rmSync(refuge, { recursive: true, force: true });
  }
}

/** A hash that changes with the definition. Its secrets cannot be read from it. */
export function definitionDigest(definition: DaemonDefinition): string {
  return createHash("sha256")
    .update(JSON.stringify(runPart(definition)))
    .digest("hex")
    .slice(0, 16);
}
