import { spawnSync } from "node:child_process";
import { RingRiftError } from "@ringrift/protocol";

/** `su` without a dash and cron leave the folders of useradd out. */
const path = `${process.env.PATH ?? ""}:/usr/sbin:/usr/bin:/sbin:/bin`;

/** What a program of the host prints. @throws RingRiftError with its own words when it fails */
export function run(program: string, ...args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    encoding: "utf8",
    env: { ...process.env, PATH: path, LC_ALL: "C" },
  });
  if (status === 0) return stdout.trim();
  const why = error?.message ?? stderr.trim();
  throw new RingRiftError(`\`${[program, ...args].join(" ")}\` failed: ${why}`, { code: "PROGRAM_FAILED" });
}

/** As {@link run}; null where it fails. */
export function tryToRun(program: string, ...args: readonly string[]): string | null {
  try {
    return run(program, ...args);
  } catch {
    return null;
  }
}
