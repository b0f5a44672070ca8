// The log writer, a process of its own. It takes the output of all daemons of one supervisor and
// writes it to their log files. It outlives the supervisor, so that no daemon waits for a reader of
// its output. It loads only what it needs. It runs until it gets the order to finish, the next
// supervisor's log writer replaces it, or it has neither supervisor nor daemon.

import { writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import { LineSplitter } from "@ringrift/files/internal";
import { isAlive, signalProcess } from "../../process/process-stat.ts";
import { isHeld } from "../../state/lifeline.ts";
import { restorePipeNames } from "../../state/pipe-names.ts";
import { DaemonOutput } from "./daemon-output.ts";
import type { LogOrder, LogTask, LogUpdate } from "./messages.ts";
import { enlargePipes } from "./pipe-size.ts";

/**
 * Bytes that may wait for a supervisor that does not read. Further updates are left out: the lines
 * are in the files.
 */
const maxUnreadBytes = 2 * 1024 * 1024;

/** What may wait for the disk, of all daemons together and of one. */
const maxWaitingBytes = 64 * 1024 * 1024;
const maxWaitingOfOne = 8 * 1024 * 1024;

/** How long the log writer before may take for its last lines. */
const replaceMs = 2_000;
/**
 * A log writer that hangs in the kernel, as on a broken disk, cannot end. It reads nothing, so the
 * next one starts.
 */
const killedMs = 500;

const outputs = new Map<string, DaemonOutput>();
let isAlone = false;
let isFinishing = false;

/**
 * Comes after everything is loaded, since nobody reads the daemons' output while one log writer
 * replaces the other.
 */
const begun = Promise.all(process.argv.slice(2).map(replace));
const supervisor = new Socket({ fd: 3, readable: true, writable: true });
const orders = new LineSplitter();
supervisor.on("data", async (chunk: Buffer) => {
  await begun;
  for (const { text } of orders.push(chunk)) carryOut(JSON.parse(text) as LogOrder);
});
supervisor.on("error", () => undefined);
supervisor.on("close", async () => {
  await begun;
  isAlone = true;
  finishIfUnneeded();
});

/**
 * Stops the log writer `PID:START` of an earlier supervisor, which first writes what it has read.
 */
async function replace(argument: string): Promise<void> {
  const [pid = 0, startTicks = 0] = argument.split(":").map(Number);
  for (const [signal, waitMs] of [["SIGUSR2", replaceMs] as const, ["SIGKILL", killedMs] as const]) {
    signalProcess({ pid, startTicks }, signal);
    const deadline = performance.now() + waitMs;
    while (isAlive({ pid, startTicks }) && performance.now() < deadline)
      await new Promise((resolve) => setTimeout(resolve, 2));
  }
}

function send(update: LogUpdate): void {
  if (!isAlone && supervisor.writableLength < maxUnreadBytes) supervisor.write(`${JSON.stringify(update)}\n`);
}

function carryOut(order: LogOrder): void {
  if (order.type === "tasks") setTasks(order.tasks);
  else if (order.type === "drain") outputs.get(order.name)?.drain(order.number);
  else void finish(true);
}

function setTasks(tasks: readonly LogTask[]): void {
  const names = new Set(tasks.map(({ name }) => name));
  for (const [name, output] of outputs) {
    if (names.has(name)) continue;
    outputs.delete(name);
    void output.close(true);
  }
  const pipes: string[] = [];
  const waitingBytes = Math.min(maxWaitingOfOne, maxWaitingBytes / tasks.length);
  for (const task of tasks) {
    const known = outputs.get(task.name);
    if (known?.task.pipes === task.pipes) {
      known.change(task, waitingBytes);
      continue;
    }
    void known?.close(true);
    outputs.set(task.name, new DaemonOutput(task, waitingBytes, send, finishIfUnneeded));
    pipes.push(join(task.pipes, "stdout"), join(task.pipes, "stderr"));
  }
  if (pipes.length > 0) enlargePipes(pipes);
}

/**
 * Ends this process when supervisor and daemons have ended: without a supervisor no daemon starts.
 */
function finishIfUnneeded(): void {
  if (!isAlone || isFinishing) return;
  restoreNames();
  if (![...outputs.values()].some(({ task }) => isHeld(join(task.pipes, "lifeline")))) void finish(true);
}

function restoreNames(): void {
  restorePipeNames([...outputs.values()].map(({ task }) => task.pipes));
}

async function finish(hasEnded: boolean): Promise<void> {
  isFinishing = true;
  await Promise.all([...outputs.values()].map((output) => output.close(hasEnded)));
  if (isAlone) process.exit();
  supervisor.end(() => process.exit());
}

// A shutdown sends these to every process of a host or unit. Daemons still write then, and must not
// wait.
for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.on(signal, () => undefined);
// The log writer of the next supervisor is ready to go on.
process.on("SIGUSR2", () => {
  restoreNames();
  void finish(false);
});
try {
  // Asks the kernel to end this process last when the host is out of memory: without it, the
  // daemons stand still.
  writeFileSync("/proc/self/oom_score_adj", "-900");
} catch {
  // Only root may.
}
