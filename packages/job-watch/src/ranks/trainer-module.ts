import { readFile } from "node:fs/promises";

/** Returns the source of the Python client, `ringrift.py`. */
export async function readTrainerModule(): Promise<string> {
  // Builds copy the file next to the compiled module.
  const directory = import.meta.url.endsWith(".ts") ? "../../../../clients/python/" : "./";
  return await readFile(new URL(`${directory}ringrift.py`, import.meta.url), "utf8");
}
