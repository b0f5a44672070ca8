import {
  type ConfigByProgram,
  ConfigError,
  loadConfig,
  printConfig,
  printConfigJson,
} from "@ringrift/config";
import { commandName, withCommandName } from "@ringrift/presentation/internal";
import { RingRiftError, setProcessThresholds } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { Logger } from "pino";
import { type Clock, createClock } from "./clock.ts";
import { readCommandLine } from "./command-line.ts";
import { exitCodes } from "./exit-codes.ts";
import { createLog } from "./log.ts";
import { guardOutput } from "./output.ts";
import { Shutdown, type StopCause } from "./shutdown.ts";

/** A started program. */
export interface Running {
  /** Ends the work; called at most once, and has 10 s. */
  stop(cause: StopCause): Promise<void>;
  /** Ends at once what must not outlive the process, when it exits before `stop` is done. */
  abandon?(cause: StopCause): void;
  /** Reads keys and files again, on SIGHUP. */
  reload?(): Promise<void>;
}

export interface ProgramContext {
  readonly log: Logger;
  readonly version: string;
  readonly clock: Clock;
  /** By `clock.nowSeconds`. */
  readonly startedAtSeconds: number;
}

/** The programs that run until they are stopped. */
export type ServiceId = "health-server" | "node-agent";

export interface ProgramDefinition<P extends ServiceId> {
  readonly program: P;
  /** The command's name, e.g. `ringrift-health-server`. */
  readonly name: string;
  readonly version: string;
  readonly description: string;
  /** Command lines for `--help`. */
  readonly examples?: readonly string[];
  /**
   * Checks the files that the configuration names: before a start only for errors that must prevent
   * it, for `config check` for all. The program shows what it throws and exits with 78.
   */
  checkFiles?(config: ConfigByProgram[P], purpose: "start" | "check"): void;
  /** Starts the work. What it throws is shown, and the program exits 1. */
  start(config: ConfigByProgram[P], context: ProgramContext): Promise<Running>;
}

/**
 * Runs a program from its command line to its exit: options, configuration, log, signals and exit
 * codes.
 *
 * Each program gets `--help`, `--version`, `--config FILE`, an option for each setting, `config print` and
 * `config check`. A stop exits with 0, one that takes more than 10 s with 1, and a second Ctrl-C with 130.
 *
 * @example
 * const [program, name] = ["node-agent", "ringrift-node-agent"] as const;
 * await runProgram({ program, name, version, description: "Watches this host.", start });
 */
export async function runProgram<P extends ServiceId>(definition: ProgramDefinition<P>): Promise<void> {
  const texts = { ...definition, examples: definition.examples ?? [definition.name] };
  guardOutput();
  process.stdout.on("error", onStdoutError);
  const typed = (text: string): string => withCommandName(text, commandName(process.env));
  const action = readCommandLine(texts, process.argv.slice(2), {
    writeOut: (text) => void process.stdout.write(typed(text)),
    writeErr: (text) => void process.stderr.write(typed(text)),
  });
  if (action.kind === "done") {
    process.exitCode = action.exitCode;
    return;
  }
  const config = configOrNull(definition.program, action.flags, action.kind === "check");
  if (config === null || (action.kind !== "print" && !filesAreGood(definition, config, action.kind))) {
    process.exitCode = exitCodes.configuration;
    return;
  }
  if (action.kind === "print") {
    process.stdout.write(action.json ? printConfigJson(config) : printConfig(config));
    return;
  }
  if (action.kind === "check") {
    for (const warning of config.warnings) process.stderr.write(`warning: ${warning}\n`);
    process.stdout.write("The configuration is valid.\n");
    return;
  }
  await serve(definition, config);
}

/** A reader that has seen enough, as `head` does, is no failure. */
function onStdoutError(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") throw error;
}

function configOrNull<P extends ServiceId>(
  program: P,
  flags: Readonly<Record<string, string | undefined>>,
  judgesAll: boolean,
): ConfigByProgram[P] | null {
  try {
    return loadConfig(program, { flags, env: process.env, judgesAll, judgesTokens: judgesAll });
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stderr.write(`${error.message}\n${error.nextStep ?? ""}\n`);
    return null;
  }
}

function filesAreGood<P extends ServiceId>(
  { checkFiles }: ProgramDefinition<P>,
  config: ConfigByProgram[P],
  purpose: "start" | "check",
): boolean {
  try {
    checkFiles?.(config, purpose);
    return true;
  } catch (error) {
    // A list of many mistakes is printed in full.
    const known = error instanceof RingRiftError ? error : null;
    process.stderr.write(`${known?.message ?? errorText(error)}\n${known?.nextStep ?? ""}\n`);
    return false;
  }
}

async function serve<P extends ServiceId>(
  definition: ProgramDefinition<P>,
  config: ConfigByProgram[P],
): Promise<void> {
  // For all that is given no thresholds of its own, before any of it is made.
  setProcessThresholds(config.thresholds);
  const log = await createLog(definition.name, config.logLevel);
  const clock = createClock();
  const context = { log, version: definition.version, clock, startedAtSeconds: clock.nowSeconds() };
  for (const warning of config.warnings) log.warn(warning);

  // A signal during the start waits for it, so that what was started is also stopped.
  let running: Running | undefined;
  const started = Promise.resolve()
    .then(() => definition.start(config, context))
    .then((one) => {
      running = one;
      return one;
    });
  const shutdown = new Shutdown({
    stop: async (cause) => await (await started).stop(cause),
    abandon: (cause) => running?.abandon?.(cause),
    exit: (code) => process.exit(code),
    log: (level, message, error) => log[level](error === undefined ? {} : { err: error }, message),
    after: (delayMs, callback) => setTimeout(callback, delayMs).unref(),
  });
  for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => shutdown.onSignal(signal));
  const refused = refusedConnections(log);
  process.on("uncaughtException", (error) => {
    if (error instanceof Error && "syscall" in error && error.syscall === "accept") refused(error);
    else shutdown.onFatal(error, "uncaught exception");
  });
  process.on("unhandledRejection", (error) => shutdown.onFatal(error, "unhandled rejection"));

  onReload(started, shutdown, log);

  try {
    await started;
  } catch (error) {
    if (shutdown.requested) return;
    const facts =
      error instanceof RingRiftError
        ? { code: error.code, nextStep: error.nextStep, err: error }
        : { err: error };
    log.fatal(facts, `failed to start: ${errorText(error)}`);
    process.exit(exitCodes.failed);
  }
}

const refusedEveryMs = 60_000;

/**
 * For connections that the host had no file descriptor or memory for. The server goes on to listen.
 * Many may follow one another, so it logs one line a minute.
 */
function refusedConnections(log: Logger): (error: Error) => void {
  let loggedAt = Number.NEGATIVE_INFINITY;
  return (error) => {
    if (performance.now() - loggedAt < refusedEveryMs) return;
    loggedAt = performance.now();
    log.error(`Failed to accept connections: ${error.message}. Raise the open file limit or free up memory.`);
  };
}

function onReload(started: Promise<Running>, shutdown: Shutdown, log: Logger): void {
  let reloading = false;
  const reload = async (): Promise<void> => {
    try {
      const running = await started;
      if (running.reload === undefined) {
        log.info("SIGHUP received, but there is nothing to reload");
        return;
      }
      await running.reload();
      log.info("reloaded");
    } catch (error) {
      log.error({ err: error }, "reload failed, keeping the previous configuration");
    }
  };
  // Installed before the start ends: without a listener SIGHUP would end the process.
  process.on("SIGHUP", () => {
    if (shutdown.requested) return;
    if (reloading) {
      log.warn("SIGHUP ignored: a reload is in progress; resend it afterward");
      return;
    }
    reloading = true;
    void reload().finally(() => {
      reloading = false;
    });
  });
}
