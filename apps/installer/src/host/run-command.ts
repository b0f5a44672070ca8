import { spawnSync } from "node:child_process";
import { RingRiftError } from "@ringrift/protocol";

/** Under cron, or `su` without a dash, PATH lacks the directory of useradd. */
const path = `${process.env.PATH ?? ""}:/usr/sbin:/usr/bin:/sbin:/bin`;

/** Runs a command and returns its stdout. @throws RingRiftError with its stderr if it fails */
export function run(command: string, ...args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    encoding: "utf8",
    env: { ...process.env, PATH: path, LC_ALL: "C" },
  });
  if (status === 0) return stdout.trim();
  const reason = error?.message ?? stderr.trim();
  throw new RingRiftError(`\`${[command, ...args].join(" ")}\` failed: ${reason}`, {
    code: "PROGRAM_FAILED",
  });
}

/** Like {@link run}, but returns null on failure. */
export function tryToRun(command: string, ...args: readonly string[]): string | null {
  try {
    return run(command, ...args);
  } catch {
    return null;
  }
}
