// core: pure
import type { DirectoryScan } from "@ringrift/pipeline/internal";
import type { ProgramRun } from "@ringrift/probes/internal";

/** What one look at the source of a stage gave. */
export type StageSignal =
  | { readonly kind: "data"; readonly scan: DirectoryScan }
  | { readonly kind: "success" }
  | { readonly kind: "failure"; readonly reason: string }
  | { readonly kind: "unclear"; readonly reason: string };

const refusals: Readonly<Record<string, string>> = {
  ENOENT: "directory does not exist",
  ENOTDIR: "not a directory",
  EACCES: "permission denied on the directory",
};

/** @param run Of the program that looks for the newest file. */
export function signalOfFolder(run: ProgramRun): StageSignal {
  switch (run.kind) {
    case "exited": {
      if (run.code === 0) return { kind: "data", scan: JSON.parse(run.stdout) };
      const code = run.stderr.trim();
      return { kind: "failure", reason: refusals[code] ?? `failed to read the directory: ${code}` };
    }
    case "timed_out":
    case "hung":
      return { kind: "unclear", reason: "timed out reading the directory" };
    default:
      return { kind: "unclear", reason: "failed to scan the directory" };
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
      return { kind: "failure", reason: "command not found" };
    case "failed":
      return { kind: "failure", reason: run.reason };
    case "too_long":
      return { kind: "failure", reason: `command killed: output exceeded ${run.limitBytes} bytes` };
    case "timed_out":
      return { kind: "failure", reason: `command timed out after ${run.afterSeconds} s` };
    case "hung":
      return { kind: "unclear", reason: "command is hung and cannot be killed" };
  }
}
