import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";

/** Files that a service loads together, such as a certificate and its key. */
export interface ConfigFile {
  /** Null for each one that is not configured. */
  readonly paths: readonly (string | null)[];
  /** Whether the service loads them before it starts, and exits with 78 if that fails. */
  readonly blocksStart: boolean;
  /** @throws if a file is invalid */
  load(warn: (text: string) => void): unknown;
}

export interface FileReport {
  readonly paths: readonly string[];
  readonly warnings: readonly string[];
  /** Each text includes the next step. */
  readonly problems: readonly { readonly text: string; readonly blocksStart: boolean }[];
}

/** Loads every configured file, so that one run reports all problems. */
export function inspectConfigFiles(files: readonly ConfigFile[]): FileReport {
  const warnings = new Set<string>();
  const problems = new Map<string, boolean>();
  const configured = files.filter(({ paths }) => paths.some((path) => path !== null));
  for (const { load, blocksStart } of configured)
    try {
      load((text) => warnings.add(text));
    } catch (error) {
      const text =
        error instanceof RingRiftError
          ? `${error.message}\n${error.nextStep ?? ""}`.trim()
          : errorText(error);
      problems.set(text, blocksStart || problems.get(text) === true);
    }
  return {
    paths: [...new Set(configured.flatMap(({ paths }) => paths.filter((path) => path !== null)))],
    warnings: [...warnings],
    problems: [...problems].map(([text, blocksStart]) => ({ text, blocksStart })),
  };
}

/** Implements `ProgramDefinition.checkFiles`. A starting service logs the warnings itself. */
export function assertConfigFiles(files: readonly ConfigFile[], purpose: "start" | "check"): void {
  const report = inspectConfigFiles(files.filter(({ blocksStart }) => blocksStart || purpose === "check"));
  if (purpose === "check") for (const text of report.warnings) process.stderr.write(`warning: ${text}\n`);
  if (report.problems.length > 0)
    throw new RingRiftError(report.problems.map(({ text }) => text).join("\n\n"), { code: "CONFIG_INVALID" });
}
