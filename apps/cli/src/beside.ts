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
    throw new RingRiftError(`Incomplete installation: ${file} is missing.`, {
      code: "PROGRAM_MISSING",
      nextStep: "Reinstall RingRift. In a source checkout, run bin/ringrift.",
    });
  return await import(url.href);
}
