import { type ChildProcess, spawn } from "node:child_process";
import { addAbortSignal } from "node:stream";
import { errorText } from "@ringrift/protocol/internal";

const maxErrorLength = 2000;
const maxStuck = 8;
/** Killed commands that have not exited, as in uninterruptible I/O. */
const stuck = new Set<ChildProcess>();

/** A command that could not start, or exited with an error. */
export class CommandFailure extends Error {
  /** The start of stderr, or else of stdout, where scontrol prints some errors. */
  readonly output: string;

  constructor(output: string) {
    super(output.split("\n")[0]?.slice(0, 300));
    this.output = output;
  }
}

interface CommandOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  readonly failsOn?: RegExp | undefined;
}

/** Yields a command's output. Throws if it fails, and as soon as the signal aborts, even if it cannot be killed. */
export async function* commandOutput(
  command: string,
  args: readonly string[],
  { env, signal, failsOn }: CommandOptions,
): AsyncGenerator<Buffer> {
  if (stuck.size >= maxStuck)
    throw new Error(`${stuck.size} earlier commands timed out and cannot be killed`);
  // `spawn` blocks the event loop until exec returns, and Slurm is often on NFS. With `env`, only the child waits for it.
  const child = spawn("/usr/bin/env", [command, ...args], {
    env,
    signal,
    killSignal: "SIGKILL",
    stdio: ["ignore", "pipe", "pipe"],
  });
  child.on("exit", () => stuck.delete(child));
  let stderr = "";
  const failure = new Promise<string | null>((resolve) => {
    child.on("error", (error) => resolve(errorText(error)));
    child.on("close", (code, killedBy) => resolve(code === 0 ? null : `exited with ${code ?? killedBy}`));
  });
  try {
    child.stderr.on("data", (chunk: Buffer) => {
      stderr = `${stderr}${chunk}`.slice(0, maxErrorLength);
    });
    // A wrapper script's children can keep the pipes open after it is killed.
    addAbortSignal(signal, child.stderr).on("error", () => undefined);
    let stdout: string | undefined;
    for await (const chunk of addAbortSignal(signal, child.stdout)) {
      stdout ??= chunk.toString("utf8", 0, maxErrorLength);
      yield chunk;
    }
    const reason = await failure;
    signal.throwIfAborted();
    if (failsOn?.test(stderr)) throw new CommandFailure(stderr.trim());
    if (reason !== null)
      throw new CommandFailure(stderr.trim() || (child.exitCode === 1 && stdout) || reason);
  } finally {
    if (child.pid !== undefined && child.kill("SIGKILL")) stuck.add(child);
  }
}
