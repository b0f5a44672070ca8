import { statSync } from "node:fs";
import { resolve } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { errorText, shortageOf, shortages } from "@ringrift/protocol/internal";
import type { StartFailure } from "../core/run.ts";

/** What the error of a start means. */
export function startFailure(error: unknown, program: string, cwd: string | null): StartFailure {
  const shortage = shortageOf(error);
  if (shortage !== null)
    return { reason: `failed to start ${program}: ${shortages[shortage].reason}`, isFinal: false, shortage };
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  const isFinal = code === "E2BIG" || code === "ERR_INVALID_ARG_VALUE";
  return {
    reason: reasonOf(code, program, cwd) ?? `failed to start ${program}: ${errorText(error)}`,
    isFinal,
    shortage,
  };
}

function reasonOf(code: unknown, program: string, cwd: string | null): string | null {
  switch (code) {
    case "ENOENT":
    case "ENOTDIR":
      if (cwd !== null && !isDirectory(cwd)) return `working directory ${cwd} does not exist`;
      return program.includes("/") && isPresent(resolve(cwd ?? "", program))
        ? `interpreter in the shebang line of ${program} not found`
        : `executable ${program} not found`;
    case "EACCES":
    case "EPERM":
    case "ENOEXEC":
      return `permission denied to execute ${program} (${code})`;
    case "ETXTBSY":
      return `executable ${program} is open for writing (ETXTBSY)`;
    case "E2BIG":
      return `failed to start ${program}: arguments and environment are too large`;
    default:
      return null;
  }
}

function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}
