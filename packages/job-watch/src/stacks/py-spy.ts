import { parseProcessState } from "@ringrift/files/internal";
import { createProgramRunner } from "@ringrift/probe-kit/internal";
import { createFileReader } from "../output/file-reader.ts";
import { readNamedFile } from "../output/named-file.ts";
import { sizeOnly } from "../output/rank-file.ts";
import { readRecord } from "../owners/process-owners.ts";
import { withShortFiles } from "./frame-files.ts";
import { type DumpFailure, parseFailure, parseMainThread } from "./py-spy-output.ts";
import type { StackSample } from "./rank-stack.ts";

/** Dumps one process. It never rejects; an aborted call is a `timeout`. */
export type DumpStack = (pid: number, signal: AbortSignal) => Promise<StackSample | DumpFailure>;

/** A dump takes about 70 ms and 12 MB. */
const concurrentDumps = 4;
const timeoutMs = 3000;
const maxOutputBytes = 2 * 1024 * 1024;

type Runner = ReturnType<typeof createProgramRunner>;

/**
 * Runs at most `concurrentDumps` processes of py-spy. One that cannot be killed, as on a hung file system,
 * keeps its slot, so they never accumulate.
 */
export function createPySpy(program: string, nowSeconds: () => number): DumpStack {
  const idle: Runner[] = Array.from({ length: concurrentDumps }, () =>
    createProgramRunner({ program, processName: null, timeoutMs, maxOutputBytes, nowSeconds }),
  );
  const waiting: ((runner: Runner) => void)[] = [];
  const readFile = createFileReader();

  return async (pid, signal) => {
    const runner = idle.shift() ?? (await new Promise<Runner>((resolve) => waiting.push(resolve)));
    try {
      // Blocking mode would pause the job, and `--locals` would read its data.
      const run = await runner(
        ["dump", "--nonblocking", "--json", "--full-filenames", "--pid", String(pid)],
        signal,
      );
      if (run.kind === "timed_out" || run.kind === "hung") return "timeout";
      if (run.kind !== "exited") return "failed";
      if (run.code !== 0) return parseFailure(run.stderr);
      const frames = parseMainThread(run.stdout, pid, readRecord(`/proc/${pid}/status`));
      if (frames === null) return "failed";
      const state = parseProcessState(readRecord(`/proc/${pid}/stat`));
      const exists = async (path: string): Promise<boolean> =>
        state !== null && (await readNamedFile(readFile, "/proc", state, path, sizeOnly)) !== null;
      return { frames: await withShortFiles(frames, exists), isRunning: state?.letter === "R" };
    } catch {
      return signal.aborted ? "timeout" : "failed";
    } finally {
      const next = waiting.shift();
      if (next === undefined) idle.push(runner);
      else next(runner);
    }
  };
}
