import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { ProcessState } from "@ringrift/files/internal";
import { processEntry, runOf, runVariable } from "@ringrift/probe-kit/internal";
import { systemPath } from "../host/host-command.ts";
import { listProcesses } from "../host/host-processes.ts";
import type { ToolOutput } from "./core/verdict.ts";

export interface TestCommand {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly timeoutSeconds: number;
  /** Recognizes a process that a daemon started on the test's behalf. It is stopped if the test is interrupted. */
  readonly isDelegate?: ((entry: ProcessState) => boolean) | undefined;
  /** Time between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
}

export interface TestRun extends ToolOutput {
  readonly end: "exited" | "timed_out" | "aborted";
  readonly killedBy: string | null;
  readonly isTruncated: boolean;
  /** Processes that survived SIGKILL, as they do in a hung driver. */
  readonly survivors: readonly number[];
}

export const maxOutputBytes = 4 * 2 ** 20;
const pollMs = 50;
const drainMs = 1000;
/** Releasing a GPU's memory can take several seconds. */
const killWaitMs = 10_000;

/** Stops the test if this process dies. SIGTERM comes first, because only then does dcgmi cancel its diagnostic. */
const guardScript = `
trap '' TERM INT HUP
mark=$1 groups=$2
marked() { grep -lsF "$mark" /proc/[0-9]*/environ | cut -d / -f 3; }
read -r _
[ -n "$groups" ] || { sleep 1; groups=$(marked); }
for group in $groups; do
  kill -s TERM -- "-$group"
  for _ in 1 2 3 4 5; do kill -s 0 -- "-$group" || break; sleep 1; done
  kill -s KILL -- "-$group"
done
kill -s KILL $(marked)`;

/** Runs a test without a shell, and resolves when everything that it started has exited. @throws if it cannot start */
export async function runTestProcess(command: TestCommand, signal: AbortSignal): Promise<TestRun> {
  const {
    argv: [program = "", ...args],
    timeoutSeconds,
    isDelegate,
    graceMs = 5000,
  } = command;
  // Not in the form of an agent's mark, so a starting agent does not mistake the test for an orphaned check.
  const mark = `validation:${randomUUID()}`;
  // Nothing else is inherited: CUDA_VISIBLE_DEVICES or NCCL_* would change the test, and RINGRIFT_* can hold secrets.
  const { PATH = systemPath, HOME, LD_LIBRARY_PATH } = process.env;
  // A test that imports ringrift.py must not report itself as a training run.
  const env = {
    PATH,
    HOME,
    LD_LIBRARY_PATH,
    RINGRIFT_RUNS: "/dev/null",
    ...command.env,
    [runVariable]: mark,
  };
  const unguarded = new AbortController();
  const { child, guard } = await startGuarded(mark, unguarded, () =>
    spawn(program, args, { cwd: "/", detached: true, stdio: ["ignore", "pipe", "pipe"], env }),
  );
  const pid = Number(child.pid);
  const since = processEntry(pid)?.startTicks ?? 0;
  const [stdout, stderr] = [keepTail(child.stdout), keepTail(child.stderr)];
  const closed = new Promise((resolve) => child.once("close", resolve));
  const timeout = AbortSignal.timeout(Math.ceil(timeoutSeconds * 1000));
  const end = await once(child, "exit", {
    signal: AbortSignal.any([signal, timeout, unguarded.signal]),
  }).then(
    (): TestRun["end"] => "exited",
    (): TestRun["end"] => (timeout.aborted ? "timed_out" : "aborted"),
  );
  const isInterrupted = child.exitCode === null;
  const survivors = await stopAll(
    pid,
    (entry) =>
      entry.startTicks >= since &&
      (entry.session === pid || runOf(entry) === mark || (isInterrupted && isDelegate?.(entry) === true)),
    graceMs,
  );
  if (guard.pid !== undefined) guard.kill("SIGKILL");
  await Promise.race([closed, sleep(drainMs, null, { ref: false })]);
  child.stdout.destroy();
  child.stderr.destroy();
  child.unref();
  unguarded.signal.throwIfAborted();
  const { text, isTruncated } = stdout();
  return {
    end,
    code: end === "exited" ? child.exitCode : null,
    killedBy: child.signalCode,
    stdout: text,
    stderr: stderr().text,
    isTruncated,
    survivors,
  };
}

/** A first guard, which knows only the mark, covers the time until the test has its own. */
async function startGuarded<Child extends ChildProcess>(
  mark: string,
  unguarded: AbortController,
  start: () => Child,
): Promise<{ readonly child: Child; readonly guard: ChildProcess }> {
  const first = startGuard(mark);
  if (first.pid === undefined) throw (await once(first, "error"))[0];
  try {
    const child = start();
    if (child.pid === undefined) throw (await once(child, "error"))[0];
    return { child, guard: startGuard(mark, child).on("error", (error) => unguarded.abort(error)) };
  } finally {
    first.kill("SIGKILL");
  }
}

/** The guard holds the test's output open, so that a last message does not kill it with SIGPIPE during its cleanup. */
function startGuard(mark: string, test?: ChildProcess): ChildProcess {
  try {
    return spawn("/bin/sh", ["-c", guardScript, "guard", `${runVariable}=${mark}`, String(test?.pid ?? "")], {
      detached: true,
      stdio: ["pipe", "ignore", "ignore", test?.stdout, test?.stderr],
      env: { PATH: systemPath },
    });
  } catch (error) {
    test?.kill("SIGKILL");
    throw error;
  }
}

async function stopAll(
  group: number,
  isOwn: (entry: ProcessState) => boolean,
  graceMs: number,
): Promise<readonly number[]> {
  const startedAt = performance.now();
  // A dying process loses its environment, and with it the mark.
  const seen = new Map<number, number>();
  for (;;) {
    const left = listProcesses("/proc").filter(
      (entry) => seen.get(entry.pid) === entry.startTicks || isOwn(entry),
    );
    const elapsedMs = performance.now() - startedAt;
    if (left.length === 0 || elapsedMs > graceMs + killWaitMs) return left.map(({ pid }) => pid);
    const targets = [-group, ...left.filter((entry) => entry.group !== group).map(({ pid }) => pid)];
    if (seen.size === 0) signalAll(targets, "SIGTERM");
    else if (elapsedMs > graceMs) signalAll(targets, "SIGKILL");
    for (const { pid, startTicks } of left) seen.set(pid, startTicks);
    await sleep(pollMs);
  }
}

function signalAll(targets: readonly number[], signal: NodeJS.Signals): void {
  for (const target of targets)
    try {
      process.kill(target, signal);
    } catch {
      // It has exited, or is reported as a survivor.
    }
}

function keepTail(stream: Readable): () => { readonly text: string; readonly isTruncated: boolean } {
  let text = "";
  // Node.js pauses a stream that it shares with another process.
  stream
    .setEncoding("latin1")
    .resume()
    .on("data", (chunk: string) => {
      text = (text.length > 2 * maxOutputBytes ? text.slice(-maxOutputBytes) : text) + chunk;
    });
  return () => ({
    text: Buffer.from(text.slice(-maxOutputBytes), "latin1").toString(),
    isTruncated: text.length > maxOutputBytes,
  });
}
