import type { LogFileLimits } from "./log-file.ts";

/** One daemon whose output is to be written. */
export interface LogTask {
  readonly name: string;
  /** The folder of its named pipes. */
  readonly pipes: string;
  /** The path of its log file. */
  readonly file: string;
  /** Longer lines are written in pieces. */
  readonly limits: Omit<LogFileLimits, "waitingBytes"> & { readonly lineBytes: number };
  /** The supervisor needs every line, not only the last ones. */
  readonly everyLine: boolean;
}

/**
 * `tasks` is always the whole list. `drain` asks for all that a daemon wrote until now. The answer
 * has the same number.
 */
export type LogOrder =
  | { readonly type: "tasks"; readonly tasks: readonly LogTask[] }
  | { readonly type: "drain"; readonly name: string; readonly number: number }
  | { readonly type: "finish" };

/** Changes of one daemon's output. The counts are totals since the log writer started. */
export interface LogUpdate {
  readonly name: string;
  /** New lines as they are in the file. */
  readonly text: string;
  /** Lines that are in the file only, since there were too many to send. */
  readonly skippedLines: number;
  /** Lines that are nowhere, since the disk did not take them. */
  readonly droppedLines: number;
  /** Why the file takes nothing at present. */
  readonly problem: string | null;
  /** The last `drain` that is done. */
  readonly drained: number;
}
