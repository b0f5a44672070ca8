import { type ChildProcess, spawn } from "node:child_process";
import { LineSplitter } from "@ringrift/files/internal";
import { errorText } from "@ringrift/protocol/internal";
import { parseJournalEntry } from "./core/journal-entry.ts";
import type { KernelLine } from "./core/kernel-line.ts";
import type { KernelLogCursor } from "./core/kernel-memory.ts";
import type { KernelLogSource, SourceOptions, SourceProblem } from "./source.ts";

const maxWaitingLines = 5000;
const maxLineLength = 256 * 1024;
/** After journalctl ended, it is started again no sooner than this. */
const restartSeconds = 5;
/** Longest wait for the lines of a journal, which may be longer than the check. */
const catchUpMs = 10_000;

/**
 * Reads the journal's kernel lines of this boot, and then follows it with one `journalctl`.
 * @param hostRoot Below which the journal lies.
 */
export function createJournalSource(
  program: string,
  options: SourceOptions,
  hostRoot: string,
): KernelLogSource {
  const { bootId, clock } = options;
  const where = hostRoot === "/" ? [] : [`--root=${hostRoot}`];
  let child: ChildProcess | null = null;
  let cursor: KernelLogCursor | null =
    options.cursor?.source === "journald" && options.cursor.bootId === bootId ? options.cursor : null;
  /** Of the last line that came, read or not. */
  let position = cursor?.position ?? null;
  let waiting: KernelLine[] = [];
  let lost = 0;
  let problem: SourceProblem | null = null;
  let restartAt = 0;
  let closed = false;
  /** What the journal holds already is not all read: an answer now would be of a part. */
  let isCatchingUp = false;
  let wake = (): void => undefined;

  /** `ended` gets the reason, or null when the program did its work. */
  function launch(
    args: readonly string[],
    onLine: (text: string) => void,
    ended: (why: string | null, complaint: string) => void,
  ): void {
    const started = spawn(program, ["-o", "json", "--no-pager", ...where, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    child = started;
    const lines = new LineSplitter(maxLineLength);
    let complaint = "";
    const end = (why: string | null): void => {
      if (child !== started) return;
      child = null;
      ended(why, complaint.trim());
    };
    started.on("error", (error) => end(errorText(error)));
    // Not started, and without file descriptors it has no pipes either; its error event follows.
    if (started.pid === undefined) return;
    started.stdout.on("data", (chunk: Buffer) => {
      for (const { text, isTruncated } of lines.push(chunk))
        if (isTruncated) lost += 1;
        else onLine(text);
      if (waiting.length < maxWaitingLines) return;
      // The rest waits in the pipe, and journalctl with it.
      started.stdout.pause();
      wake();
    });
    started.stderr.setEncoding("utf8");
    started.stderr.on("data", (chunk: string) => {
      complaint = (complaint + chunk).slice(-500);
    });
    started.on("close", (code) =>
      end(code === 0 ? null : `exited with ${code ?? "a signal"}: ${complaint.trim()}`),
    );
  }

  function kernelLines(): string[] {
    return position === null ? ["-k"] : ["-k", `--after-cursor=${position}`];
  }

  function catchUp(): void {
    isCatchingUp = true;
    launch(kernelLines(), take, (why) => {
      if (why !== null || position !== null) caught(why);
      else lookForAny();
    });
  }

  /** A journal that is missing, or closed to this user, also reads as empty. */
  function lookForAny(): void {
    let isThere = false;
    const see = (text: string): void => {
      isThere ||= text.startsWith("{");
    };
    launch(["-n", "1"], see, (why, complaint) =>
      caught(why ?? (isThere ? null : complaint || "no journal is visible to this user")),
    );
  }

  function caught(why: string | null): void {
    isCatchingUp = false;
    if (why !== null) fail(why);
    else if (!closed) follow();
    wake();
  }

  /** The journal's end is reached, or as many lines have come as may wait. */
  async function caughtUp(): Promise<void> {
    const timer = setTimeout(() => {
      stop();
      fail(`did not reach the end of the journal within ${catchUpMs / 1000} s`);
    }, catchUpMs);
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
    clearTimeout(timer);
  }

  function stop(): void {
    child?.kill("SIGKILL");
    child = null;
    isCatchingUp = false;
    wake();
  }

  function follow(): void {
    problem = null;
    launch([...kernelLines(), "-f", "--no-tail", "-q"], take, (why, complaint) =>
      fail(why ?? `exited: ${complaint}`),
    );
  }

  function fail(why: string): void {
    restartAt = clock().monotonic + restartSeconds;
    problem = {
      reason: `${program} failed to follow the kernel log: ${why}`,
      action: "Run `journalctl -k -n 1` as the agent's user, or set RINGRIFT_KMSG to /dev/kmsg.",
      absent: false,
    };
  }

  function take(text: string): void {
    const line = parseJournalEntry(text);
    if (line === null) return;
    waiting.push(line);
    position = line.position;
  }

  return {
    read: async () => {
      if (child === null && !closed && clock().monotonic >= restartAt) catchUp();
      child?.stdout?.resume();
      if (isCatchingUp) await caughtUp();
      const lines = waiting;
      waiting = [];
      const last = lines.at(-1)?.position;
      if (last !== undefined) cursor = { source: "journald", bootId, position: last };
      const read = { lines, lost, cursor, problem, hasMore: isCatchingUp };
      lost = 0;
      return read;
    },
    close: () => {
      closed = true;
      stop();
    },
  };
}
