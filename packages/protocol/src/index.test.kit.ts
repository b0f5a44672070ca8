import type { NodeHealth } from "./api/nodes.ts";
import type { JobOutcome } from "./messages/job-outcome.ts";
import { unknownFacts } from "./messages/node-report.ts";

export { clusterUsage, idleJobUsage, sweepArray } from "./api/usage.test.kit.ts";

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

/** The record of Slurm job 4711, whose 8 ranks of 16 on this node failed after an hour. */
export function jobOutcome(nodeId: string, endedAt: number, fields: Partial<JobOutcome> = {}): JobOutcome {
  return {
    nodeId,
    job: { kind: "slurm", id: "4711", name: "llama", user: "alice" },
    ...{ startedAt: endedAt - 3600, firstExitAt: endedAt, endedAt, lastSeenAt: endedAt },
    ...{ gpus: 8, ranks: 8, world: 16, rankIds: [] },
    ...{ failed: true, first: null, step: null, loss: null, checkpoint: null },
    ...{ scheduler: null, faults: [], output: "read", logs: [] },
    ...fields,
  };
}
export { alertRowSchema } from "./api/alerts.ts";
export type { DrainList } from "./api/drains.ts";
export { firstRunSchema } from "./api/first-run.ts";
export { statusMeshSchema } from "./api/mesh.ts";
export { clusterReliability } from "./api/reliability.test.kit.ts";
export { drainAdviceOf } from "./faults/action-text.ts";
export { alertSchema } from "./messages/alert.ts";
export { checkReportSchema } from "./messages/check-report.ts";
export { eventId } from "./messages/events.ts";
export { historyMessageSchema } from "./messages/history-message.ts";
export { nodeJobSchema } from "./messages/node-job.ts";
