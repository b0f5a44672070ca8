import { dirname, isAbsolute, join } from "node:path";
import {
  createProgramRunner,
  type ProgramRun,
  type ProgramRunnerOptions,
} from "@ringrift/probe-kit/internal";
import { createSmi, fileIn, findDriver } from "@ringrift/probes-gpu/internal";
import type { BundleOptions } from "./bundle-options.ts";
import { maxFileBytes } from "./host-files.ts";
import { type Collected, completeLines } from "./manifest.ts";

const systemPath = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

export const notInstalled: Collected = { status: "missing", detail: "not installed" };

/**
 * The command that runs one of the host's tools, or null if it is not installed. Nothing outside `hostRoot` is found.
 * The tool gets none of this process's environment, which it could copy into its output.
 */
export function toolCommand(
  hostRoot: string,
  name: string,
  variables: readonly string[] = [],
): readonly string[] | null {
  const driver = findDriver(hostRoot);
  const own = hostRoot === "/" ? (process.env.PATH ?? "").split(":").filter(isAbsolute) : [];
  const directories = [...own, ...systemPath, ...(driver === null ? [] : [dirname(driver.program.path)])];
  const env = ["env", "-i", `PATH=${directories.join(":")}`, "LC_ALL=C", ...variables];
  for (const root of new Set([hostRoot, driver?.root ?? hostRoot]))
    for (const path of directories.map((directory) => join(directory, name))) {
      const file = fileIn(root, path);
      if (file === null) continue;
      // The tool needs the libraries and programs of its own root, if that is a complete system.
      const needsChroot = root !== "/" && fileIn(root, "/bin/sh") !== null;
      return [...env, ...(needsChroot ? ["chroot", root, path] : [file])];
    }
  return null;
}

export function runCommand(
  [program = "", ...args]: readonly string[],
  signal: AbortSignal,
): Promise<Collected> {
  return capture((options) => createProgramRunner({ ...options, program, processName: null })(args, signal));
}

export function runSmi(
  { hostRoot, nvidiaSmi }: BundleOptions,
  args: readonly string[],
  signal: AbortSignal,
): Promise<Collected> {
  return capture((options) => createSmi({ ...options, hostRoot, program: nvidiaSmi })(args, signal));
}

async function capture(
  start: (options: Omit<ProgramRunnerOptions, "program">) => Promise<ProgramRun>,
): Promise<Collected> {
  const chunks: Buffer[] = [];
  const run = await start({
    // The collector's signal comes first.
    timeoutMs: 3_600_000,
    nowSeconds: () => performance.now() / 1000,
    maxOutputBytes: maxFileBytes,
    onStdout: (chunk) => chunks.push(chunk),
  });
  const content = completeLines(Buffer.concat(chunks));
  switch (run.kind) {
    case "exited": {
      const output = Buffer.from(run.stdout + run.stderr);
      if (run.code === 0) return { status: "collected", content: output };
      const message = (run.stderr.trim() || run.stdout.trim()).split("\n").at(-1);
      return {
        status: "failed",
        detail: `exit code ${run.code}${message ? `: ${message}` : ""}`,
        content: output,
      };
    }
    case "missing":
      return notInstalled;
    case "failed":
      return { status: "failed", detail: run.reason, content };
    case "too_long":
      return { status: "truncated", detail: `first ${content.length} bytes`, content };
    case "timed_out":
      return { status: "timed_out", content };
    case "hung":
      return {
        status: "timed_out",
        detail: "the process is hung in the kernel and cannot be killed",
        content,
      };
  }
}
