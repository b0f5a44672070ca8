import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createHostParts, type HostParts } from "@ringrift/probes";
import { partsMemorySchema } from "@ringrift/probes/internal";
import type { Fault } from "@ringrift/protocol";
import { faultSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { readDataFile } from "../bundle/host-files.ts";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";

// Reads what the host's agent knows, if there is one. Its files are never changed.

type AgentLocation = Pick<MaintenanceOptions, "hostRoot" | "dataDir" | "nodeId">;

const conditionSchema = z.object({
  checks: z.record(z.string(), z.object({ faults: z.array(faultSchema) })),
});

/** The hardware baseline, which reveals missing components and includes what an operator has accepted. */
export async function readBaseline(agent: AgentLocation): Promise<HostParts> {
  const saved = await readJson(agent, "parts.json", partsMemorySchema);
  return createHostParts({ load: () => saved, save: () => {}, flushed: async () => {} });
}

/** The agent's open faults. Those of an earlier boot may have been repaired since. */
export async function readAgentFaults(agent: AgentLocation): Promise<readonly Fault[]> {
  const saved = await readJson(agent, "condition.json", conditionSchema);
  if (saved === null) return [];
  const { mtimeMs } = await stat(join(agent.dataDir, "node-agent", agent.nodeId, "condition.json"));
  const uptime = Number.parseFloat(
    await readFile(join(agent.hostRoot, "proc/uptime"), "utf8").catch(() => ""),
  );
  return Date.now() - mtimeMs > uptime * 1000
    ? []
    : Object.values(saved.checks).flatMap(({ faults }) => faults);
}

/** Provides a copy of the kernel log state, which has errors that have left the ring buffer, and lacks resolved ones. */
export async function withKernelLogState<T>(
  agent: AgentLocation,
  use: (path: string | null) => Promise<T>,
): Promise<T> {
  const content = await readBytes(agent, "kernel-log.json");
  // With a full or read-only disk, the checks must still run.
  const directory = content && (await mkdtemp(join(tmpdir(), "ringrift-validation-")).catch(() => null));
  if (!content || !directory) return await use(null);
  const path = join(directory, "kernel-log.json");
  return await writeFile(path, content)
    .then(
      () => use(path),
      () => use(null),
    )
    .finally(() => rm(directory, { recursive: true, force: true }));
}

async function readJson<T>(agent: AgentLocation, name: string, schema: z.ZodType<T>): Promise<T | null> {
  try {
    return schema.parse(JSON.parse(String(await readBytes(agent, name))));
  } catch {
    // The agent reports its damaged files, and continues without them too.
    return null;
  }
}

async function readBytes({ dataDir, nodeId }: AgentLocation, name: string): Promise<Buffer | undefined> {
  return (await readDataFile(dataDir, join("node-agent", nodeId, name)).catch(() => undefined))?.content;
}
