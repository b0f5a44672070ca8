import { spawn } from "node:child_process";
import { addAbortSignal } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { errorText } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";

const maxRecordBytes = 16 * 1024 * 1024;
const maxErrorLength = 300;

/**
 * Yields a Slurm command's output, split at the separator. A large queue prints hundreds of megabytes, so only one
 * record is buffered.
 *
 * @throws SchedulerError
 */
export async function* streamRecords(
  command: string,
  args: readonly string[],
  separator: string,
  { env, signal }: { readonly env: NodeJS.ProcessEnv; readonly signal: AbortSignal },
): AsyncGenerator<string> {
  const child = spawn(command, args, {
    env,
    signal,
    killSignal: "SIGKILL",
    stdio: ["ignore", "pipe", "pipe"],
  });
  let stderr = "";
  const failure = new Promise<string | null>((resolve) => {
    child.on("error", (error) => resolve(errorText(error)));
    child.on("close", (code, killedBy) =>
      resolve(code === 0 ? null : stderr.split("\n")[0] || `exited with ${code ?? killedBy}`),
    );
  });
  try {
    child.stderr.on("data", (chunk: Buffer) => {
      stderr = `${stderr}${chunk}`.slice(0, maxErrorLength);
    });
    // A wrapper script's children can keep the pipes open after it is killed.
    addAbortSignal(signal, child.stderr).on("error", () => undefined);
    let rest = Buffer.alloc(0);
    for await (const chunk of addAbortSignal(signal, child.stdout)) {
      rest = Buffer.concat([rest, chunk]);
      for (let end = rest.indexOf(separator); end >= 0; end = rest.indexOf(separator)) {
        yield rest.toString("utf8", 0, end);
        rest = rest.subarray(end + separator.length);
      }
      if (rest.length > maxRecordBytes) throw new Error("a record exceeds 16 MiB");
      await nextTurn();
    }
    const reason = await failure;
    if (reason !== null) throw new Error(reason);
    yield rest.toString();
  } catch (cause) {
    const reason = signal.aborted ? "timed out" : errorText(cause).replace(/\.$/, "");
    throw new SchedulerError(`Failed to query Slurm (${command}): ${reason}.`, {
      code: "SCHEDULER_FAILED",
      nextStep: "Run `scontrol ping` and `squeue` as the server's user.",
      cause,
    });
  } finally {
    child.kill("SIGKILL");
  }
}
