import type { PastJob } from "@ringrift/protocol";

/** An outage of the weeks before the demo's event history begins. */
export interface PastOutage {
  readonly nodes: readonly string[];
  readonly hoursAgo: number;
  readonly hours: number;
  readonly cause: { readonly name: string; readonly isDiagnosed: boolean };
  readonly isAutomatic?: boolean;
}

/** Days ago, node number, fault and hours. An automatic repair takes less than 1 hour. */
const faults = [
  [59, 3, "Xid 79", 14],
  [56, 7, "Xid 48", 52],
  [53, 11, "Xid 79", 9],
  [49, 5, "Port down", 6],
  [47, 2, "Xid 119", 11],
  [44, 11, "Xid 79", 17],
  [41, 10, "Xid 119", 3],
  [39, 6, "Port down", 26],
  [37, 9, "Xid 95", 8],
  [35, 11, "Xid 79", 0.6],
  [33, 4, "Xid 119", 5],
  [32, 8, "Xid 48", 31],
  [27, 1, "Xid 119", 0.5],
  [24, 6, "Port down", 7],
  [19, 10, "Xid 119", 0.4],
  [15, 12, "Xid 95", 0.6],
  [11, 3, "Xid 119", 0.5],
] as const;

const nodeName = (number: number): string => `gpu-${String(number).padStart(2, "0")}`;

export const olderFaults: readonly PastOutage[] = faults.map(([days, node, name, hours]) => ({
  nodes: [nodeName(node)],
  hoursAgo: 24 * days,
  hours,
  cause: { name, isDiagnosed: true },
  isAutomatic: hours < 1,
}));

export const driverRollout: PastOutage = {
  nodes: [1, 2, 3, 4, 5, 6, 7, 8].map(nodeName),
  hoursAgo: 24 * 21,
  hours: 3,
  cause: { name: "Drained", isDiagnosed: false },
};

export const olderJob = { kind: "slurm", id: "86000", name: "llama-34b", user: "ada" } as const;

/** The attempt that a fault interrupted. */
export function interruptedAttempt({ nodes, hoursAgo }: PastOutage, now: number): PastJob {
  const endedAt = now - hoursAgo * 3600 + 60;
  return {
    ...olderJob,
    ...{ startedAt: endedAt - 86_400, endedAt, nodes, gpus: 8, failed: true, lostGpuHours: 4 },
    ...{ why: "", step: null, loss: null, checkpoint: null },
    diagnosis: { verdict: "node", node: nodes[0] ?? null, rank: 0, summary: "", evidence: [], advice: [] },
  };
}
