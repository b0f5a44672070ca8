import { type ChildProcess, type ChildProcessByStdio, spawn } from "node:child_process";
import { resolve as toPath } from "node:path";
import type { Readable } from "node:stream";
import { hasCode, isPresent } from "@ringrift/files/internal";
import { errorText, shortageOf, shortageSaid, shortages } from "@ringrift/protocol/internal";
import { earlierRunHangs } from "./earlier-runs.ts";
import { killLeftoverProcesses, lastPid } from "./leftover-processes.ts";
import { kill, listPids, ownName, processEntry, runOf, runVariable } from "./marked-process.ts";
import { guardGroup, releaseGroup } from "./run-guard.ts";

/** How one run of a program ended. */
export type ProgramRun =
  | { readonly kind: "exited"; readonly code: number; readonly stdout: string; readonly stderr: string }
  | { readonly kind: "missing" }
  | { readonly kind: "failed"; readonly reason: string; readonly signal?: string }
  | { readonly kind: "too_long"; readonly limitBytes: number }
  | { readonly kind: "timed_out"; readonly afterSeconds: number }
  | { readonly kind: "hung"; readonly forSeconds: number };

export interface ProgramRunnerOptions {
  /** Path or name of the program. */
  readonly program: string;
  /** What the program calls its process, where that is not its own name. Null where one run that hangs keeps no other one from starting. */
  readonly processName?: string | null;
  /** Beside the environment of this process. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Monotonic or wall clock in seconds, to say for how long a hung call hangs. */
  readonly nowSeconds: () => number;
  /** Output beyond this is not read; 4 MiB unless given. */
  readonly maxOutputBytes?: number;
  /** Whether to end also what left the group; for programs of strangers. */
  readonly contained?: boolean;
  /** Gets the output as it arrives, for callers that keep the partial output of a run that is stopped. */
  readonly onStdout?: (chunk: Buffer) => void;
}

/** How long a killed program may take to end before it counts as hung in the kernel. */
const killGraceMs = 1000;
const maxErrorBytes = 64 * 1024;

/**
 * Runs a program, at most once at a time, without a shell. What it leaves behind in its process group is killed when it ends.
 * A run that not even SIGKILL ends hangs in the kernel (uninterruptible sleep, as in a driver): it is reported as `hung` for
 * as long as it lives, and no second one is started beside it, also by the next process. All other runs end with this process, also
 * where that is killed; what has left their groups then ends at the first run of the next one.
 */
export function createProgramRunner(
  options: ProgramRunnerOptions,
): (args: readonly string[], signal: AbortSignal) => Promise<ProgramRun> {
  const { program, processName = program, timeoutMs, nowSeconds } = options;
  const { maxOutputBytes = 4 * 1024 * 1024, contained = false, environment } = options;
  let alive: { readonly child: ChildProcess; readonly since: number } | null = null;

  return async (args, signal) => {
    signal.throwIfAborted();
    const since = nowSeconds();
    const hangsSeconds = processName === null ? null : await earlierRunHangs(processName);
    if (hangsSeconds !== null) return { kind: "hung", forSeconds: hangsSeconds };
    if (alive !== null) return { kind: "hung", forSeconds: Math.max(0, nowSeconds() - alive.since) };
    signal.throwIfAborted();
    const path = placeOf(program);
    if (path === null) return { kind: "missing" };
    return await new Promise<ProgramRun>((resolve) => {
      const token = nextToken();
      const bornAfter = contained ? lastPid() : null;
      const notStarted = (error: unknown): void =>
        resolve(
          hasCode(error, ["ENOENT"]) ? { kind: "missing" } : { kind: "failed", reason: startProblem(error) },
        );
      let child: ChildProcessByStdio<null, Readable, Readable>;
      try {
        // A group of its own, so that what a wrapper script started ends with it.
        child = spawn(path, [...args], {
          stdio: ["ignore", "pipe", "pipe"],
          detached: true,
          env: { ...process.env, ...environment, [runVariable]: token },
        });
      } catch (error) {
        // As without memory. Other errors come as an event.
        return notStarted(error);
      }
      child.on("error", (error) => {
        if (child.pid === undefined) notStarted(error);
      });
      // Not started, and without file descriptors it has no pipes either; its error event follows.
      if (child.pid === undefined) return;
      alive = { child, since };
      running.add(child);
      guard(child.pid);
      const stdout = collector(maxOutputBytes);
      const stderr = collector(maxErrorBytes);
      let ending: ProgramRun | null = null;
      let exited = false;
      let graceTimer: ReturnType<typeof setTimeout> | undefined;

      const settle = (run: ProgramRun) => {
        clearTimeout(timer);
        clearTimeout(graceTimer);
        signal.removeEventListener("abort", onAbort);
        child.stdout.destroy();
        child.stderr.destroy();
        child.unref();
        resolve(run);
      };
      const stop = (run: ProgramRun) => {
        if (ending !== null) return;
        ending = run;
        // What it still prints is wanted no more; left open, the pipe would bring all of a flood until the signal arrives.
        child.stdout.destroy();
        child.stderr.destroy();
        // It ended, and something that it started cannot be killed and still holds the pipes.
        if (exited) return settle(run);
        killGroup(child);
        graceTimer = setTimeout(() => {
          settle({ kind: "hung", forSeconds: Math.max(0, nowSeconds() - since) });
        }, killGraceMs);
      };
      const onAbort = () => stop({ kind: "timed_out", afterSeconds: Math.max(0, nowSeconds() - since) });
      const timer = setTimeout(() => stop({ kind: "timed_out", afterSeconds: timeoutMs / 1000 }), timeoutMs);
      signal.addEventListener("abort", onAbort, { once: true });

      child.stdout.on("data", (chunk: Buffer) => {
        if (stdout.add(chunk)) options.onStdout?.(chunk);
        else stop({ kind: "too_long", limitBytes: maxOutputBytes });
      });
      child.stderr.on("data", (chunk: Buffer) => void stderr.add(chunk));
      child.on("exit", () => {
        exited = true;
        alive = null;
        running.delete(child);
        // A child that it left in the background would live on, and might hold the pipes open.
        killGroup(child);
        if (child.pid !== undefined) releaseGroup(child.pid);
        if (contained) void killLeftoverProcesses(token, bornAfter);
        if (ending !== null) settle(ending);
      });
      child.on("close", (code, killedBy) => {
        const said = stderr.text();
        // A shell that could not start what its script asks for has found nothing.
        const lacked = code === 0 ? null : shortageSaid(said);
        if (ending !== null) settle(ending);
        else if (killedBy !== null)
          settle({ kind: "failed", reason: `killed by ${killedBy}`, signal: killedBy });
        else if (lacked !== null)
          settle({ kind: "failed", reason: `failed to start a subprocess: ${shortages[lacked].reason}` });
        else settle({ kind: "exited", code: code ?? 255, stdout: stdout.text(), stderr: said });
      });
    });
  };
}

/** Without a process or a file descriptor for the guard, a run goes on unguarded; the next one starts the guard. */
function guard(pid: number): void {
  try {
    guardGroup(pid);
  } catch {
    // What it started still ends with this process where that ends in good order.
  }
}

const running = new Set<ChildProcess>();
const own = ownName() ?? "unknown";
let runs = 0;

function nextToken(): string {
  if (runs === 0) process.once("exit", killAll);
  runs += 1;
  return `${own}.${runs}`;
}

/** Ends with this process all that its runs started. */
function killAll(): void {
  if (running.size === 0) return;
  for (const child of running) killGroup(child);
  for (const pid of listPids()) {
    const entry = processEntry(pid);
    if (entry !== null && runOf(entry)?.startsWith(`${own}.`) === true) kill(pid);
  }
}

const places = new Map<string, string>();

/**
 * Where the program lies; null for nowhere. To learn that from a failed start costs a process and fifty times as much. The place is
 * remembered, since a folder of PATH may be on a file server: to look there while that hangs would stop this process.
 */
function placeOf(program: string): string | null {
  const { PATH } = process.env;
  const key = `${PATH} ${program}`;
  const known = places.get(key);
  if (known !== undefined && isPresent(known)) return known;
  const folders = program.includes("/") ? [""] : PATH?.split(":");
  // Without PATH the system has a list of its own.
  if (folders === undefined) return program;
  // An empty folder is the working directory.
  const found = folders.map((folder) => toPath(folder, program)).find((path) => isPresent(path));
  if (found !== undefined) places.set(key, found);
  return found ?? null;
}

function startProblem(error: unknown): string {
  const shortage = shortageOf(error);
  return shortage === null ? errorText(error) : `failed to start: ${shortages[shortage].reason}`;
}

function killGroup(child: ChildProcess): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, "SIGKILL");
  } catch {
    // The group is empty, or was not made yet; a child that has ended is not signalled again.
    child.kill("SIGKILL");
  }
}

function collector(limitBytes: number): { add(chunk: Buffer): boolean; text(): string } {
  const chunks: Buffer[] = [];
  let size = 0;
  return {
    /** False once the limit is passed; what is beyond it is not kept. */
    add(chunk) {
      if (size + chunk.length > limitBytes) return false;
      size += chunk.length;
      chunks.push(chunk);
      return true;
    },
    text: () => Buffer.concat(chunks).toString("utf8"),
  };
}
