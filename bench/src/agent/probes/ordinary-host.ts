import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";

const processes = 3_000;
const tickSeconds = 0.5;

export const ordinaryHost: string = `a simulated host with 8 GPUs and ${processes} processes`;

/** @param use gets the variables of an agent on that host */
export async function withOrdinaryHost<Result>(
  use: (env: Readonly<Record<string, string>>) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  const host = new TrainingHost(folder, { name: "gpu-1", processes });
  const timer = setInterval(() => host.tick(tickSeconds), tickSeconds * 1000);
  try {
    return await use(host.environment());
  } finally {
    clearInterval(timer);
    rmSync(folder, { recursive: true, force: true });
  }
}
