import { existsSync } from "node:fs";
import { RingRiftError } from "@ringrift/protocol";

/**
 * A file of the package `ringrift`, where all programs lie in one folder. The sources have none.
 *
 * @throws RingRiftError where the file is missing
 */
export async function importBeside<Exported = unknown>(file: string): Promise<Exported> {
  const url = new URL(file, import.meta.url);
  if (!existsSync(url))
    throw new RingRiftError(`This command needs ${file} beside the program, and that file is missing.`, {
      code: "PROGRAM_MISSING",
      nextStep: "In a checkout, type bin/ringrift. Elsewhere, install RingRift again.",
    });
  return await import(url.href);
}
