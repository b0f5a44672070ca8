// core: pure

import type { Fault } from "@ringrift/protocol";
import { catalogEntry } from "@ringrift/protocol/internal";

/** Whether a stress test can cause this fault on a healthy node. No load should reach a GPU's hardware thermal limit. */
export function isLoadEffect({ kind, severity }: Fault): boolean {
  if (kind === "gpu_overheating" && severity === "critical") return false;
  return catalogEntry(kind)?.expectedDuring === "load_test";
}
