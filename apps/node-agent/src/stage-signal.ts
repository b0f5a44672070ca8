// core: pure
import type { DirectoryScan } from "@ringrift/pipeline";
import type { ProgramRun } from "@ringrift/probes";

/** What one look at the source of a stage gave. */
export type StageSignal =
  | { readonly kind: "data"; readonly scan: DirectoryScan }
  | { readonly kind: "success" }
  | { readonly kind: "failure"; readonly reason: string }
  | { readonly kind: "unclear"; readonly reason: string };

const refusals: Readonly<Record<string, string>> = {
  ENOENT: "the folder does not exist",
  ENOTDIR: "it is no folder",
  EACCES: "the agent may not read the folder",
};

/** @param run Of the program that looks for the newest file. */
export function signalOfFolder(run: ProgramRun): StageSignal {
  switch (run.kind) {
    case "exited": {
      if (run.code === 0) return { kind: "data", scan: JSON.parse(run.stdout) };
      const code = run.stderr.trim();
      return { kind: "failure", reason: refusals[code] ?? `the folder cannot be read: ${code}` };
    }
    case "timed_out":
    case "hung":
      return { kind: "unclear", reason: "the folder does not answer" };
    default:
      return { kind: "unclear", reason: "the agent could not look at the folder" };
  }
}

/** @param run Of the user's command. */
export function signalOfCommand(run: ProgramRun): StageSignal {
  switch (run.kind) {
    case "exited": {
      if (run.code === 0) return { kind: "success" };
      const said = (run.stderr.trim() || run.stdout.trim()).split("\n").at(-1) ?? "";
      return { kind: "failure", reason: `exit code ${run.code}${said === "" ? "" : `: ${said}`}` };
    }
    case "missing":
      return { kind: "failure", reason: "the program does not exist" };
    case "failed":
      return { kind: "failure", reason: run.reason };
    case "too_long":
      return { kind: "failure", reason: `it printed more than ${run.limitBytes} bytes and was ended` };
    case "timed_out":
      return { kind: "failure", reason: `it took longer than ${run.afterSeconds} s and was ended` };
    case "hung":
      return { kind: "unclear", reason: "the command hangs and cannot be ended" };
  }
}
