import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { type LoadResult, loadFile, replaceFile } from "@ringrift/files";
import type { Shape } from "@ringrift/protocol";
import { kernelLogSchema } from "./core/kernel-memory.ts";

/** What the agent remembers of the kernel log over its restarts. */
export type KernelLogMemory = Omit<Shape<typeof kernelLogSchema>, "version">;

export function loadKernelLogMemory(path: string): Promise<LoadResult<KernelLogMemory>> {
  return loadFile(path, (text) => kernelLogSchema.parse(JSON.parse(text)));
}

/** Faults are reported only after this, so it does not wait for a disk that may be failing. */
export async function saveKernelLogMemory(path: string, memory: KernelLogMemory): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await replaceFile(path, JSON.stringify({ version: 1, ...memory }), { durable: false });
}
