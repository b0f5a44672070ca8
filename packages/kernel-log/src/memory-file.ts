import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import type { Shape } from "@ringrift/protocol";
import { kernelLogSchema } from "./core/kernel-memory.ts";

/** What the agent remembers of the kernel log over its restarts. */
export type KernelLogMemory = Omit<Shape<typeof kernelLogSchema>, "version">;

/** Null where nothing was saved. A `damaged` file is kept as `PATH.bad`. */
export async function loadKernelLogMemory(path: string): Promise<KernelLogMemory | null | "damaged"> {
  try {
    return kernelLogSchema.parse(JSON.parse(await readFile(path, "utf8")));
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return null;
    // A folder in its place would else be there for ever.
    await rename(path, `${path}.bad`).catch(() => undefined);
    return "damaged";
  }
}

/**
 * Replaces the file as a whole. It is not forced to the disk: it only keeps the lines of one boot
 * from being reported twice.
 * @throws whatever the file system says.
 */
export async function saveKernelLogMemory(path: string, memory: KernelLogMemory): Promise<void> {
  const next = `${path}.next`;
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await writeFile(next, JSON.stringify({ version: 1, ...memory }), { mode: 0o600 });
  await rename(next, path);
}
