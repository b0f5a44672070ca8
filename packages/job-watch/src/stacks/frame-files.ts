import { dirname } from "node:path";
import type { StackFrame } from "@ringrift/protocol/internal";

const libraryPrefix = /^.*\/(?:(?:site|dist)-packages|lib(?:64)?\/python\d\.\d+t?)\//;
const maxLookups = 64;

/**
 * Makes file names relative to their top-level package, so that they are equal on nodes with different installation paths.
 * py-spy would do the same, but with the agent's privileges, in directories that the job chooses.
 */
export async function withShortFiles(
  frames: readonly StackFrame[],
  exists: (path: string) => Promise<boolean>,
): Promise<readonly StackFrame[]> {
  const packages = new Map<string, Promise<boolean>>();

  async function isPackage(directory: string): Promise<boolean> {
    if (!packages.has(directory) && packages.size < maxLookups)
      packages.set(directory, exists(`${directory}/__init__.py`));
    return (await packages.get(directory)) ?? false;
  }

  async function shorten(file: string): Promise<string> {
    if (libraryPrefix.test(file)) return file.replace(libraryPrefix, "");
    let top = dirname(file);
    while (top !== dirname(top) && (await isPackage(top))) top = dirname(top);
    return top === "." ? file : file.slice(top.length).replace(/^\//, "");
  }

  const short: StackFrame[] = [];
  for (const frame of frames) short.push({ ...frame, file: await shorten(frame.file) });
  return short;
}
