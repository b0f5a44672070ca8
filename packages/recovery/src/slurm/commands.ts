import { spawnSync } from "node:child_process";
import { errorText, slurmPath } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import { commandOutput } from "./command-output.ts";

const timeoutMs = 10_000;
const maxOutputBytes = 16 * 1024 * 1024;
/** Such as SINFO_PARTITION and SQUEUE_USERS: they hide nodes and jobs. */
const personalChoice = /^(?:SINFO|SQUEUE)_/;

/** What a command of Slurm prints. @throws SchedulerError */
export type RunSlurm = (command: string, ...args: string[]) => Promise<string>;

/** The search runs in a subshell, so that the shell can be killed even if the search cannot. */
const searchScript = '(for path; do [ -e "$path/scontrol" ] && exit 0; done; exit 1) & wait $!';
const searchTimeoutMs = 3000;
let hungPath: string | null = null;

/** Also true if a searched directory hangs, because Slurm may be in it. That delays only the first call. */
export function hasSlurm(env: NodeJS.ProcessEnv): boolean {
  const path = slurmPath(env.PATH);
  if (path === hungPath) return true;
  const { status, signal } = spawnSync("/bin/sh", ["-c", searchScript, "sh", ...path.split(":")], {
    stdio: "ignore",
    timeout: searchTimeoutMs,
    killSignal: "SIGKILL",
  });
  if (signal === "SIGKILL") hungPath = path;
  return status === 0 || path === hungPath;
}

export function slurmEnv(given: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(given).filter(([name]) => !personalChoice.test(name));
  // Times without a zone are those of the caller.
  const own = { PATH: slurmPath(given.PATH), TZ: "UTC", SLURM_TIME_FORMAT: "standard" };
  return { ...Object.fromEntries(kept), ...own };
}

export function slurmCommands(given: Readonly<Record<string, string | undefined>>): RunSlurm {
  const env = slurmEnv(given);
  return async (command, ...args) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const chunks: Buffer[] = [];
    let bytes = 0;
    try {
      for await (const chunk of commandOutput(command, args, { env, signal })) {
        bytes += chunk.length;
        if (bytes > maxOutputBytes) throw new Error("the output exceeds 16 MiB");
        chunks.push(chunk);
      }
    } catch (error) {
      const why = signal.aborted ? `timed out after ${timeoutMs / 1000} s` : errorText(error);
      throw failure(command, why.replace(/\.$/, ""), error);
    }
    return Buffer.concat(chunks).toString();
  };
}

function failure(command: string, why: string, cause: unknown): SchedulerError {
  const failed = (message: string, nextStep: string): SchedulerError =>
    new SchedulerError(message, { code: "SCHEDULER_FAILED", nextStep, cause });
  if (/timed out|unable to contact|zero bytes|temporarily/i.test(why))
    return failed(
      `Slurm is not responding (${command}): ${why}.`,
      "Check the controller with `scontrol ping`, and the file system that holds Slurm's commands. Then try again.",
    );
  const meaning = /invalid user id/i.test(why) ? " The server's user is not a Slurm administrator." : "";
  return failed(
    `Slurm rejected the request (${command}): ${why}.${meaning}`,
    "Run `ringrift doctor` to check this server's permission to drain nodes.",
  );
}
