import { describeElection } from "@ringrift/presentation/internal";
import type { Drain, OpenFault, StatusDocument } from "@ringrift/protocol";
import { type StatusNode, statusSchemaName } from "@ringrift/protocol/internal";

/** A healthy agent; `fields` say what matters to a test. */
export function node(id: string, fields: Partial<StatusNode> = {}): StatusNode {
  return {
    id,
    role: "agent",
    link: "alive",
    state: "healthy",
    status: "healthy",
    score: 100,
    lastSeenSeconds: 0,
    reportAgeSeconds: 1,
    gpus: null,
    hitJobs: [],
    faults: [],
    reasons: [],
    gpuErrors: [],
    retired: null,
    ...fields,
  };
}

export function fault(severity: OpenFault["severity"], summary: string, ageSeconds = 0): OpenFault {
  return { kind: "custom:test", subject: "node", severity, summary, action: `Mend ${summary}.`, ageSeconds };
}

/** Drained by anna, with one job that runs on. */
export function drainOf(node: string, fields: Partial<Drain> = {}): Drain {
  return {
    node,
    scheduler: "slurm",
    by: "anna",
    reason: "new fans",
    since: 1_800_000_000,
    alert: null,
    jobs: 1,
    jobIds: ["88121"],
    ...fields,
  };
}

const leadership = {
  leaderId: "coord-1",
  elector: "mesh",
  quorum: { held: true, have: 3, need: 2, voters: ["a", "b", "c"].map((id) => ({ id, reachable: true })) },
};
const component = { score: 100, weight: 0.25, known: true, detail: "all is well" };

/** A cluster of three servers without nodes; `fields` say what matters to a test. */
export function statusOf(fields: Partial<StatusDocument> = {}): StatusDocument {
  return {
    schema: statusSchemaName,
    node: { id: "coord-2", role: "server", version: "1", uptimeSeconds: 60 },
    headline: { severity: "ok", title: "All is well", text: "All is well" },
    score: 88,
    level: "HEALTHY",
    partial: false,
    reasons: [],
    components: {
      nodeAvailability: component,
      circuitHealth: component,
      errorRate: component,
      recovery: component,
    },
    faults: [],
    counts: { total: 4, takeWork: 3, unknown: 0, gpus: 32, usableGpus: 24 },
    cluster: {
      id: "prod",
      ...leadership,
      election: describeElection(leadership),
      epoch: "1.7",
      ageSeconds: 0,
      counts: { alive: 6, suspect: 0, down: 1, left: 0 },
      mesh: {
        leaseAgeSeconds: null,
        leadership: { availability: 1, windowSeconds: 3600, changes: 1 },
        massFailure: null,
        agreed: null,
        accusations: [],
        links: [],
        refused: {},
        refusedPeers: [],
        warnings: [],
        proof: { kid: null, keyExpiresAt: null, keyringExpiresAt: null, certificateExpiresAt: null },
        credentials: null,
      },
    },
    nodes: [],
    daemons: [],
    pipeline: { state: "running", known: true, reasons: [], text: "", ageSeconds: 0, stages: [] },
    alerts: [],
    drains: [],
    scheduler: null,
    timestamp: 1_800_000_000,
    ...fields,
  };
}
