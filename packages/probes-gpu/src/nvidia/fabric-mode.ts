import { join } from "node:path";
import { readIfPossible } from "@ringrift/probe-kit/internal";
import type { GpuFacts } from "./gpu-facts.ts";
import type { SmiReport } from "./smi-parse.ts";

const settings = "usr/share/nvidia/nvswitch/fabricmanager.cfg";
/** On the host, or in the driver's container of the GPU operator. */
const roots = ["", "run/nvidia/driver"];

function waitsForFabric({ fabric }: GpuFacts): boolean {
  return fabric !== null && !/^completed$/i.test(fabric.state);
}

/**
 * The report without the fabric of GPUs that are in no partition yet. Where the fabric manager shares the NVSwitches out among tenants,
 * a GPU joins only when its partition is switched on.
 */
export async function withoutUnusedFabric(
  report: SmiReport,
  hostRoot: string,
  signal: AbortSignal,
): Promise<SmiReport> {
  if (!report.gpus.some(waitsForFabric)) return report;
  const texts = await Promise.all(
    roots.map((root) => readIfPossible(join(hostRoot, root, settings), signal)),
  );
  if (!texts.some((text) => /^FABRIC_MODE=[12]\b/m.test(text ?? ""))) return report;
  return {
    ...report,
    gpus: report.gpus.map((gpu) => (waitsForFabric(gpu) ? { ...gpu, fabric: null } : gpu)),
  };
}
