import { z } from "zod";
import type { Shape } from "../shape.ts";

const etcd = z.object({
  endpoints: z.array(z.string()).describe("Client URLs. Empty on agents."),
  state: z
    .enum(["reachable", "unreachable", "rejected", "unknown"])
    .catch("unknown")
    .describe("`unreachable` includes an etcd without quorum. `rejected`: etcd responds but denies access."),
  forSeconds: z
    .number()
    .nullable()
    .describe("How long etcd has been usable or unusable, at most the server's uptime. Null on agents."),
  unavailableTo: z.array(z.string()).describe("Other connected servers that are not using etcd."),
});

const problem = z.object({
  summary: z.string(),
  cause: z.string().nullable().describe("An etcd failure or a pending migration. Null for other causes."),
  isWaiting: z
    .boolean()
    .describe("True if the server is not taking part in elections yet, as in a migration."),
  impact: z.string().describe("What still works and what does not."),
  action: z.string(),
  peerLeaderId: z
    .string()
    .nullable()
    .describe("The leader that other servers report, if `cause` affects only this server."),
});

export const electionStatusSchema = z
  .object({
    backend: z.enum(["builtin", "etcd", "unknown"]).catch("unknown"),
    etcd: etcd.nullable().describe("Null with other backends."),
    tolerableFailures: z
      .number()
      .nullable()
      .describe(
        "How many more servers can fail; with etcd, agents report an upper bound. Null if unknown or if no leader can be elected.",
      ),
    summary: z.string().describe("The backend, its state and the fault tolerance in one line."),
    detail: z.string().describe("The backend's state, with etcd's URLs and last error."),
    tolerance: z.string().describe("`tolerableFailures` as text. Empty if it is null."),
    problem: problem.nullable().describe("Why there is no known leader. Null if there is one."),
  })
  .meta({
    id: "ElectionStatus",
    description: "Leader election as seen by the responding server or agent.",
  });
export interface ElectionStatus extends Shape<typeof electionStatusSchema> {}
