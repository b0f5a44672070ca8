import type { ReadFile } from "../output/file-reader.ts";
import type { JobProcess } from "../output/job-user.ts";
import { readNamedFile } from "../output/named-file.ts";
import { createMemoryTextReader } from "../owners/memory-text.ts";

const maxScriptBytes = 128 * 1024;
const signs: readonly RegExp[] = [/\b(?:from|import) (?:transformers|trl)\b/, /Trainer\(/, /\.train\(/];

/**
 * Checks whether the main script of a process runs Hugging Face Trainer. By default, Trainer prints only an unnamed
 * progress bar for its first 500 steps, and so do many inference scripts.
 */
export function createTrainerCheck(
  procRoot: string,
  readFile: ReadFile,
): (process: JobProcess) => Promise<boolean> {
  const memory = createMemoryTextReader();
  let last: Promise<unknown> = Promise.resolve();
  return async (process) => {
    const cmdline = `${procRoot}/${process.pid}/cmdline`;
    // It refuses concurrent reads.
    const texts = last.then(() => memory.read([cmdline]));
    last = texts;
    const script = (await texts)
      .get(cmdline)
      ?.split("\0")
      .slice(1)
      .find((argument) => !argument.startsWith("-"));
    if (!script?.endsWith(".py")) return false;
    const range = { from: 0, to: maxScriptBytes, maxBytes: maxScriptBytes };
    const part = await readNamedFile(readFile, procRoot, process, script, range);
    const source = part?.data.toString("latin1") ?? "";
    return signs.every((sign) => sign.test(source));
  };
}
