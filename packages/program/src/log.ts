import type { LogLevel } from "@ringrift/config/internal";
import { type DestinationStream, type Logger, pino } from "pino";
import { Output } from "./output.ts";

/**
 * The program's log on stderr: one JSON object a line, or lines for people when stderr is a terminal. Writes are
 * synchronous, so that the last lines before an exit are not lost. Lines that a full disk does not take are dropped and counted.
 */
export async function createLog(name: string, level: LogLevel): Promise<Logger> {
  const output = new Output(2, (missing) => log.error(missing));
  const terminal = process.stderr.isTTY === true;
  const options = {
    name,
    level,
    timestamp: pino.stdTimeFunctions.isoTime,
    ...(terminal ? {} : { formatters: { level: (label: string) => ({ level: label }) } }),
  };
  const log = pino(options, terminal ? await readable(output) : output);
  return log;
}

async function readable(output: Output): Promise<DestinationStream> {
  // Loaded for terminals alone: a service need not carry it in its memory.
  const { prettyFactory } = await import("pino-pretty");
  const pretty = prettyFactory({
    colorize: !process.env.NO_COLOR,
    ignore: "pid,hostname,name",
    translateTime: "SYS:HH:MM:ss.l",
  });
  return { write: (line) => output.write(pretty(line)) };
}
