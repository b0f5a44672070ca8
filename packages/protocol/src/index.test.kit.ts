import { type NodeHealth, unknownFacts } from "./index.ts";

/** A healthy agent of which little is known; `fields` say what matters to a test. */
export function node(fields: Partial<NodeHealth>): NodeHealth {
  return {
    ...unknownFacts,
    id: "gpu-1",
    role: "agent",
    link: "alive",
    state: "healthy",
    status: "healthy",
    score: 100,
    reasons: [],
    lastSeenSeconds: 0,
    reportAgeSeconds: 0,
    checks: [],
    retired: null,
    version: "1",
    ...fields,
  };
}
