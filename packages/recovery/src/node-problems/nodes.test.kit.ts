import { createFault, type FaultKind, type OpenFault } from "@ringrift/protocol";
import type { MonitoredNode } from "./verdict.ts";

export function fault(kind: FaultKind, fields: Partial<OpenFault> = {}): OpenFault {
  return { ...createFault(kind, "node", "broken"), ageSeconds: 100, ...fields };
}

export function node(fields: Partial<MonitoredNode> = {}): MonitoredNode {
  return {
    id: "n0",
    link: "alive",
    state: "healthy",
    faults: [],
    checks: [],
    pendingChecks: [],
    lastSeenSeconds: 0,
    reportAgeSeconds: 0,
    ...fields,
  };
}
