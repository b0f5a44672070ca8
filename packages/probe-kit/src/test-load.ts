// core: pure
import type { Fault, FaultKind } from "@ringrift/protocol";

const loadEffects: ReadonlySet<string> = new Set<FaultKind>([
  "gpu_slowed",
  "gpu_differs",
  "gpu_memory_held",
  // GPU memory tests fill the host's memory where the two are unified.
  "memory_low",
  "memory_pressure",
  "swap_low",
  "swapping",
  "overloaded",
  "cpu_overheating",
  "disk_pressure",
  "disk_slow",
]);

/** Whether a stress test can cause this fault on a healthy node. No load should reach a GPU's hardware thermal limit. */
export function isLoadEffect({ kind, severity }: Fault): boolean {
  return kind === "gpu_overheating" ? severity !== "critical" : loadEffects.has(kind);
}
