import { setTimeout as sleep } from "node:timers/promises";
import { type DaemonLogLine, type DaemonLogsAnswer, errorText } from "@ringrift/protocol/internal";
import { newLines } from "./new-lines.ts";

const askEveryMs = 1000;
/** More lines than most daemons write within a second. */
const linesAtOnce = 1000;

export interface NodeLog {
  /** Asks for the last lines. */
  ask(lines: number): Promise<DaemonLogsAnswer>;
  onLine(line: DaemonLogLine): void;
  onNotice(text: string): void;
}

/** Gives the last `count` lines, then each new one until `signal` aborts. Servers have no stream of it, so they are asked again and again. */
export async function followNodeLog(
  { ask, onLine, onNotice }: NodeLog,
  count: number,
  signal: AbortSignal,
): Promise<void> {
  let known = (await ask(linesAtOnce)).lines;
  for (const line of count === 0 ? [] : known.slice(-count)) onLine(line);
  let problem = "";
  for (;;) {
    await sleep(askEveryMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    try {
      const { lines } = await ask(linesAtOnce);
      const found = newLines(known, lines);
      if (!found.isWhole) onNotice("Some log lines were skipped.");
      for (const line of found.lines) onLine(line);
      known = lines;
      problem = "";
    } catch (error) {
      const text = errorText(error);
      if (text !== problem) onNotice(`${text} Retrying (Ctrl-C to stop).`);
      problem = text;
    }
  }
}
