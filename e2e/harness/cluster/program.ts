import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** One started program, with all that it printed. */
export interface Program {
  readonly process: ChildProcess;
  readonly pid: number;
  output(): string;
  /** Hears each whole line as it is written, and first those that were written before. */
  onLine(hear: (line: string) => void): void;
  /** Exit code, or the signal's name. */
  readonly exited: Promise<number | string>;
  kill(signal: NodeJS.Signals): Promise<number | string>;
}

const running = new Set<Program>();

type App = "health-server" | "node-agent" | "cli";

/** The directory of this checkout's bundles. `unpackRelease` returns that of the last release. */
export const todaysPrograms: string = fileURLToPath(new URL("../../../dist", import.meta.url));
/** In place of that folder: a server whose timers a test can shorten. */
export const hastyServer: string = fileURLToPath(new URL("hasty-server.ts", import.meta.url));
const files = {
  cli: "ringrift.js",
  "health-server": "ringrift-health-server.js",
  "node-agent": "ringrift-node-agent.js",
};

/** Starts a program of the folder `programs` with these variables, and none of the caller but PATH and HOME. */
export function startProgram(
  app: App,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  programs: string = todaysPrograms,
  node: string = process.execPath,
): Program {
  const apart = app === "node-agent" && programs === todaysPrograms ? apartFromThisMachine(env) : {};
  return startCommand(node, [mainOf(app, programs), ...args], {
    ...(app === "cli" ? noHostFile : {}),
    ...apart,
    ...env,
  });
}

/** This machine may be a host of a real cluster. */
const noHostFile = { RINGRIFT_CONFIG: "/dev/null" };

/** By its defaults an agent joins a server that somebody runs here, and takes the files of their ended ranks. */
function apartFromThisMachine(env: Readonly<Record<string, string>>): Record<string, string> {
  const runs = fileURLToPath(new URL("../../../node_modules/.cache/test-runs", import.meta.url));
  return {
    RINGRIFT_SERVERS: "ws://127.0.0.1:1/mesh",
    ...(env.RINGRIFT_HOST_ROOT === undefined ? { RINGRIFT_RUNS: runs } : {}),
  };
}

/** The file that Node runs for a program: `programs` itself where that is no folder. */
export function mainOf(app: App, programs: string = todaysPrograms): string {
  return programs.endsWith(".ts") ? programs : join(programs, files[app]);
}

/** Starts any program found on PATH, with exactly these variables beside PATH and HOME. */
export function startCommand(
  command: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Program {
  const child = spawn(command, args, {
    env: {
      PATH: process.env.PATH ?? "",
      HOME: process.env.HOME ?? "",
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? "",
      NO_COLOR: "1",
      ...env,
    },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  const listeners: ((line: string) => void)[] = [];
  const keeper = (): ((chunk: Buffer) => void) => {
    let rest = "";
    return (chunk) => {
      const text = chunk.toString("utf8");
      output = (output + text).slice(-2_000_000);
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const hear of listeners) lines.forEach(hear);
    };
  };
  child.stdout.on("data", keeper());
  child.stderr.on("data", keeper());
  const exited = new Promise<number | string>((resolve) => {
    child.on("error", (error) => {
      output += error.message;
    });
    child.on("close", (code, signal) => {
      running.delete(program);
      resolve(code ?? signal ?? "unknown");
    });
  });
  const program: Program = {
    process: child,
    pid: child.pid ?? -1,
    output: () => output,
    onLine: (hear) => {
      for (const line of output.split("\n").slice(0, -1)) hear(line);
      listeners.push(hear);
    },
    exited,
    kill: (signal) => {
      child.kill(signal);
      return exited;
    },
  };
  running.add(program);
  return program;
}

/** Kills whatever a failed test left running. */
export async function killLeftovers(): Promise<void> {
  await Promise.all([...running].map((program) => program.kill("SIGKILL")));
}

/**
 * Asks again and again until `look` gives something other than null.
 * @throws Error with what was awaited and what was last seen, after `limitMs`.
 */
export async function waitFor<T>(
  what: string,
  look: () => Promise<T | null>,
  lastSeen: () => string = () => "",
  limitMs = 200_000,
): Promise<T> {
  const start = performance.now();
  const waitedMs = (): number => performance.now() - start;
  let failure = "";
  while (waitedMs() < limitMs) {
    const askedAt = performance.now();
    try {
      const seen = await look();
      if (seen !== null) return seen;
    } catch (error) {
      failure = String(error);
    }
    // Whoever waits for long asks less often, since each question costs the program time. One that starts a command costs more than one that does not.
    const pauseMs = Math.max(50, Math.min(250, waitedMs() / 20), 2 * (performance.now() - askedAt));
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
  throw new Error(`Waited ${limitMs / 1000} s for ${what}. ${failure} ${lastSeen()}`);
}
