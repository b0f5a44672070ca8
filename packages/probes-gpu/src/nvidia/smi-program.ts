import { dirname } from "node:path";
import {
  createProgramRunner,
  type ProgramRun,
  type ProgramRunnerOptions,
} from "@ringrift/probe-kit/internal";
import { type DriverLocation, findDriver } from "./driver-location.ts";

const name = "nvidia-smi";
const libraryNotFound = 12;
/** The exit codes with which env, chroot and the dynamic linker say that a program could not start. */
const startFailures = [125, 126, 127];

export interface SmiOptions extends ProgramRunnerOptions {
  /** Where the files of the host are. */
  readonly hostRoot: string;
}

/** Runs the nvidia-smi on the PATH, or else that of the host's driver. */
export function createSmi(
  options: SmiOptions,
): (args: readonly string[], signal: AbortSignal) => Promise<ProgramRun> {
  const run = createProgramRunner(options);
  const runEnv = createProgramRunner({ ...options, program: "env", processName: name });
  /** Kept until it fails, as it does after a driver upgrade. */
  let working: readonly string[] | null = null;

  async function searchAndRun(args: readonly string[], signal: AbortSignal): Promise<ProgramRun> {
    let firstFailure: ProgramRun | null = null;
    for (const command of commandsFor(findDriver(options.hostRoot))) {
      const result = await runEnv([...command, ...args], signal);
      if (result.kind === "exited" && result.code === 0) working = command;
      if (!lacksFiles(result)) return result;
      firstFailure ??= result;
    }
    return firstFailure ?? { kind: "missing" };
  }

  return async (args, signal) => {
    const onPath = await run(args, signal);
    if (onPath.kind !== "missing" || options.program !== name) return onPath;
    if (working !== null) {
      const result = await runEnv([...working, ...args], signal);
      if (result.kind === "exited" && result.code !== 0) working = null;
      if (!lacksFiles(result)) return result;
    }
    return await searchAndRun(args, signal);
  };
}

function lacksFiles(run: ProgramRun): boolean {
  return run.kind === "exited" && (run.code === libraryNotFound || startFailures.includes(run.code));
}

/** Arguments for env, in the order to try them. */
function commandsFor(driver: DriverLocation | null): readonly (readonly string[])[] {
  if (driver === null) return [];
  const { root, program, library } = driver;
  // Only NVML is preloaded: its directory may also hold a C library that does not match this container's linker.
  const direct = [...(library === null ? [] : [`LD_PRELOAD=${library.file}`]), program.file];
  // A wrapper script, or a binary with its own linker as on NixOS, runs only inside its root. That needs privileges.
  const searchPath = library === null ? [] : [`LD_LIBRARY_PATH=${dirname(library.path)}`];
  return root === "/" ? [direct] : [direct, [...searchPath, "/usr/sbin/chroot", root, program.path]];
}
