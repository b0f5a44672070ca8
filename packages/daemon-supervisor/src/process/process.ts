import { type ChildProcess, spawn } from "node:child_process";
import { Readable } from "node:stream";
import type { EarlierRun, Remains, Run, RunEnding, RunListener } from "../core/run.ts";
import type { DaemonDefinition } from "../definition/definition.ts";
import type { DaemonLog } from "../log/daemon-log.ts";
import { RunOutput, type RunReaders } from "../log/run-output.ts";
import type { ChildEnds, RunFiles, RunPipes } from "../state/run-files.ts";
import { launchOf } from "./account-launch.ts";
import { Containment, type ContainmentOptions, markerEnvironment } from "./containment.ts";
import { startFailure } from "./start-failure.ts";

/** What a process is started with beside its definition. */
export interface ProcessSurroundings {
  readonly env: NodeJS.ProcessEnv;
  readonly log: DaemonLog;
  readonly containment: ContainmentOptions;
  /** Null: its pipes end with the supervisor. */
  readonly files: RunFiles | null;
}

type ProcessDefinition = Pick<DaemonDefinition, "command" | "cwd" | "env"> &
  Partial<Pick<DaemonDefinition, "user" | "notifyFd">>;

/** One run of a daemon's program, leader of its own session and process group. */
export class DaemonProcess implements Run {
  readonly #containment: Containment | null = null;
  readonly #output: RunOutput | null = null;
  readonly #child: ChildProcess | null = null;
  #ending: RunEnding | null = null;
  /** Also the id of its process group; null when it never started. */
  readonly pid: number | null = null;

  constructor(definition: ProcessDefinition, surroundings: ProcessSurroundings, listener: RunListener) {
    const { log, containment, files } = surroundings;
    const notifyFd = definition.notifyFd ?? null;
    let ended = false;
    const fail = (error: unknown): void => {
      if (ended) return;
      ended = true;
      listener.notStarted(startFailure(error, definition.command[0] ?? "", definition.cwd));
    };
    let child: ChildProcess;
    let pipes: RunPipes | null = null;
    try {
      const held = containment.holders?.().map(({ pid }) => pid) ?? [];
      if (held.length > 0)
        throw new Error(`another instance is still running: pid ${held.slice(0, 10).join(", ")}`);
      pipes = files?.openRun(notifyFd, definition.user ?? null) ?? null;
      try {
        child = spawnChild(definition, surroundings, pipes?.ends.stdio ?? pipeEnds(notifyFd));
      } finally {
        pipes?.ends.close();
      }
    } catch (error) {
      pipes?.notify?.destroy();
      pipes?.close();
      queueMicrotask(() => fail(error));
      return;
    }
    this.#child = child;
    const readers =
      pipes === null ? pipeReaders(child, notifyFd) : { stdout: null, stderr: null, notify: pipes.notify };
    this.pid = child.pid ?? null;
    if (this.pid !== null) this.#containment = Containment.around(this.pid, containment);
    const output = new RunOutput(readers, log, (line) => listener.notified(line));
    this.#output = output;
    child.on("spawn", () => listener.spawned(child.pid ?? 0));
    child.on("error", (error) => {
      // Only a child without a pid failed to start; later errors concern signals we send ourselves.
      if (child.pid !== undefined) return;
      output.close();
      pipes?.close();
      fail(error);
    });
    // "exit", not "close": a grandchild may hold the pipes open for ever.
    child.on("exit", (code, signal) => {
      this.#containment?.changed();
      if (ended) return;
      ended = true;
      void output.drained().then(() => {
        pipes?.close();
        listener.exited(signal === null ? { kind: "code", code: code ?? 0 } : { kind: "signal", signal });
      });
    });
  }

  get pids(): readonly number[] {
    return this.#containment?.pids ?? [];
  }

  get identity(): EarlierRun | null {
    return this.#containment?.identity ?? null;
  }

  get ending(): RunEnding | null {
    return this.#ending;
  }

  async end(signal: NodeJS.Signals, graceMs: number): Promise<Remains> {
    if (this.#containment === null) return [];
    this.#ending = await this.#containment.end(signal, graceMs);
    if (this.#ending.left.length === 0) this.#output?.close();
    return this.#ending.left;
  }

  remaining(): Remains {
    return this.#containment?.remaining() ?? [];
  }

  killNow(): void {
    this.#containment?.killNow();
  }

  leave(): void {
    this.#child?.unref();
    this.#containment?.leave();
    this.#output?.close();
  }
}

function spawnChild(
  { command, cwd, env: ownEnv, user = null }: ProcessDefinition,
  { env, containment }: ProcessSurroundings,
  stdio: ChildEnds["stdio"],
): ChildProcess {
  const all = { ...env, ...ownEnv, ...markerEnvironment(containment.token) };
  const { program, args, account } = launchOf(command, user, { cwd, path: all.PATH });
  return spawn(program, args, {
    ...(cwd === null ? {} : { cwd }),
    env: all,
    detached: true,
    shell: false,
    ...(account === null ? {} : { uid: account.uid, gid: account.gid }),
    stdio: [...stdio],
  });
}

/** Descriptors from 3 on: nothing up to the one that the daemon notifies through. */
function pipeEnds(notifyFd: number | null): ChildEnds["stdio"] {
  const between = notifyFd === null ? [] : [...Array<"ignore">(notifyFd - 3).fill("ignore"), "pipe" as const];
  return ["ignore", "pipe", "pipe", ...between];
}

function pipeReaders({ stdio }: Partial<ChildProcess>, notifyFd: number | null): RunReaders {
  // A child that could not be started for lack of file descriptors has no pipes. Its error event follows.
  const reader = (fd: number): Readable | null => {
    const pipe = stdio?.[fd];
    return pipe instanceof Readable ? pipe : null;
  };
  return { stdout: reader(1), stderr: reader(2), notify: notifyFd === null ? null : reader(notifyFd) };
}
