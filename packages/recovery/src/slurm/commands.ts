import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { errorText, slurmPath } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";

const timeoutMs = 10_000;
const maxOutputBytes = 16 * 1024 * 1024;
/** Such as SINFO_PARTITION and SQUEUE_USERS: they hide nodes and jobs. */
const personalChoice = /^(?:SINFO|SQUEUE)_/;

/** What a command of Slurm prints. @throws SchedulerError */
export type RunSlurm = (command: string, ...args: string[]) => Promise<string>;

export function hasSlurm(env: NodeJS.ProcessEnv): boolean {
  return slurmPath(env.PATH)
    .split(":")
    .some((folder) => existsSync(join(folder, "scontrol")));
}

export function slurmEnv(given: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(given).filter(([name]) => !personalChoice.test(name));
  // Times without a zone are those of the caller.
  const own = { PATH: slurmPath(given.PATH), TZ: "UTC", SLURM_TIME_FORMAT: "standard" };
  return { ...Object.fromEntries(kept), ...own };
}

export function slurmCommands(given: Readonly<Record<string, string | undefined>>): RunSlurm {
  const env = slurmEnv(given);
  const options = { env, timeout: timeoutMs, killSignal: "SIGKILL", maxBuffer: maxOutputBytes } as const;
  return (command, ...args) =>
    new Promise((resolve, reject) => {
      execFile(command, args, options, (error, stdout, stderr) => {
        if (error === null) return resolve(stdout);
        const [said = ""] = stderr.split("\n");
        const why =
          error.killed === true ? `timed out after ${timeoutMs / 1000} s` : said || errorText(error);
        reject(failure(command, why.replace(/\.$/, ""), error));
      });
    });
}

function failure(command: string, why: string, cause: unknown): SchedulerError {
  const failed = (message: string, nextStep: string): SchedulerError =>
    new SchedulerError(message, { code: "SCHEDULER_FAILED", nextStep, cause });
  if (/timed out|unable to contact|zero bytes|temporarily/i.test(why))
    return failed(
      `Slurm is not responding (${command}): ${why}.`,
      "Check the controller with `scontrol ping`, then try again.",
    );
  const meaning = /invalid user id/i.test(why) ? " The server's user is not a Slurm administrator." : "";
  return failed(
    `Slurm rejected the request (${command}): ${why}.${meaning}`,
    "Run `ringrift doctor` to check this server's permission to drain nodes.",
  );
}
