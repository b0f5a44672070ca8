import { setImmediate as nextTurn } from "node:timers/promises";
import { errorText, SchedulerError, slurmPath } from "@ringrift/protocol/internal";
import { CommandFailure, commandOutput } from "./command-output.ts";
import { type RateLimit, rateLimitText } from "./rate-limit.ts";
import type { RequestBudget } from "./request-budget.ts";

const defaultTimeoutMs = 10_000;
const maxRecordBytes = 16 * 1024 * 1024;
/** Such as SINFO_PARTITION and SQUEUE_USERS, which hide nodes and jobs. SLURM_TOPO_LEN truncates lines. */
const personalFilter = /^(?:SINFO|SQUEUE|SLURM_TOPO)_/;

export interface SlurmCall {
  readonly env: NodeJS.ProcessEnv;
  /** SLURM_TIME_FORMAT. The default is ISO 8601 in UTC, without a zone. */
  readonly timeFormat?: string;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /** Output on stderr that means failure, even with exit code 0. */
  readonly failsOn?: RegExp;
  /** A command prefix, for example to enter the host's mount namespace. */
  readonly launcher?: readonly string[];
  readonly budget?: RequestBudget;
  /** The command waits for the budget. Its timeout starts afterward. */
  readonly isBackground?: boolean;
}

/** Returns the output of a Slurm command. @throws SchedulerError */
export async function runSlurm(call: SlurmCall, ...commandLine: readonly string[]): Promise<string> {
  let output = "";
  for await (const record of slurmRecords(call, commandLine, null)) output += record;
  return output;
}

/**
 * Yields the output of a Slurm command, split at the separator. A large queue prints hundreds of megabytes, so only one
 * record is buffered.
 *
 * @throws SchedulerError
 */
export async function* slurmRecords(
  call: SlurmCall,
  commandLine: readonly string[],
  separator: string | null,
): AsyncGenerator<string> {
  const { timeoutMs = defaultTimeoutMs, launcher = [], failsOn, budget } = call;
  if (call.isBackground) await budget?.admit(commandLine);
  else budget?.spend(commandLine);
  const timeout = AbortSignal.timeout(timeoutMs);
  const signal = call.signal === undefined ? timeout : AbortSignal.any([timeout, call.signal]);
  const [command = "", ...args] = [...launcher, ...commandLine];
  try {
    let rest = Buffer.alloc(0);
    for await (const chunk of commandOutput(command, args, { env: environmentOf(call), signal, failsOn })) {
      rest = Buffer.concat([rest, chunk]);
      if (separator !== null)
        for (let end = rest.indexOf(separator); end >= 0; end = rest.indexOf(separator)) {
          yield rest.toString("utf8", 0, end);
          rest = rest.subarray(end + separator.length);
        }
      if (rest.length > maxRecordBytes) throw new Error("a record exceeds 16 MiB");
      await nextTurn();
    }
    yield rest.toString();
  } catch (error) {
    const reason = timeout.aborted ? `timed out after ${timeoutMs / 1000} s` : errorText(error);
    if (timeout.aborted && budget?.limit) throw throttled(commandLine[0] ?? "", reason, budget.limit, error);
    throw failure(commandLine[0] ?? "", reason.replace(/\.$/, ""), error);
  }
}

/** Whether the error is that of a command which exited with a matching message. False after a timeout. */
export function failedWith(error: unknown, message: RegExp): boolean {
  return error instanceof Error && error.cause instanceof CommandFailure && message.test(error.cause.output);
}

/** Whether Slurm did not respond, as opposed to rejecting the request. */
export function isOutage(error: unknown): boolean {
  return error instanceof Error && isTransient(error.cause);
}

function isTransient(cause: unknown): boolean {
  return (
    !(cause instanceof CommandFailure) ||
    /timed out|unable to contact|zero bytes|unexpected message|temporarily/i.test(cause.output)
  );
}

function environmentOf({ env, timeFormat = "standard" }: SlurmCall): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(([name]) => !personalFilter.test(name));
  return { ...Object.fromEntries(kept), PATH: slurmPath(env.PATH), TZ: "UTC", SLURM_TIME_FORMAT: timeFormat };
}

/** A throttled command retries silently, so it cannot be distinguished from one that a controller keeps waiting. */
function throttled(command: string, reason: string, limit: RateLimit, cause: unknown): SchedulerError {
  return new SchedulerError(
    `Slurm may be throttling this user (${rateLimitText(limit)}): ${command} ${reason}.`,
    {
      code: "SCHEDULER_FAILED",
      nextStep:
        'If the slurmctld log shows "RPC rate limit exceeded", raise rl_refill_rate. Otherwise, check the controller with `scontrol ping`.',
      cause,
    },
  );
}

function failure(command: string, reason: string, cause: unknown): SchedulerError {
  const failed = (message: string, nextStep: string): SchedulerError =>
    new SchedulerError(message, { code: "SCHEDULER_FAILED", nextStep, cause });
  if (isTransient(cause))
    return failed(
      `Slurm is not responding (${command}): ${reason}.`,
      "Check the controller with `scontrol ping`, and the file system that holds Slurm's commands. Then try again.",
    );
  const meaning = /invalid user id/i.test(reason) ? " The server's user is not a Slurm administrator." : "";
  return failed(
    `Slurm rejected the request (${command}): ${reason}.${meaning}`,
    "Run `ringrift doctor` to check this server's access to Slurm.",
  );
}
