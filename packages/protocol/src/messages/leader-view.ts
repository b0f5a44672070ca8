import { z } from "zod";
import type { OpenFault } from "../faults/fault.ts";
import { healthLevels, type NodeRole, type NodeState } from "../health/health.ts";
import type { Shape } from "../shape.ts";
import type { Alert } from "./alert.ts";
import type { JobSlowdown } from "./job-slowdown.ts";
import type { Notification } from "./notification.ts";
import type { OwnerState } from "./owner-queue.ts";
import type { RecoveryMemory } from "./recovery.ts";
import type { TopologyGroup } from "./topology.ts";

const text = z.string().max(1000);
const count = z.int().min(0);

export const gateDecisionSchema = z.object({
  state: z.enum(["running", "paused"]),
  /** Why it is paused, as `name` or `name:value`; empty while it runs. */
  reasons: z.array(text).max(200),
  /** Time without a reason while paused, for the next leader. Null while there is a reason. */
  quietSeconds: z.number().min(0).nullable(),
  /** True for a pause that holds up nobody: no trainer has asked in the last 10 minutes. */
  unasked: z.boolean().optional(),
});
/** Whether the pipeline may run, as the leader decided it last. */
export interface GateDecision extends Shape<typeof gateDecisionSchema> {}

const component = z.object({
  /** 0-100, null when unknown. */
  score: z.number().nullable(),
  weight: z.number(),
  known: z.boolean(),
  detail: text,
});
/** One part of the score. */
export interface ScoreComponent extends Shape<typeof component> {}

export const clusterScoreSchema = z.object({
  score: z.number().nullable(),
  level: z.enum(healthLevels),
  /** True when a component is unknown and the others carry its weight. */
  partial: z.boolean(),
  reasons: z.array(text).max(200),
  components: z.object({
    nodeAvailability: component,
    circuitHealth: component,
    errorRate: component,
    recovery: component,
  }),
});
/** The score of the cluster and what it follows from. */
export interface ClusterScore extends Shape<typeof clusterScoreSchema> {}

export const nodeCountsSchema = z.object({
  total: count,
  takeWork: count.describe("Usable nodes: healthy or degraded, and not drained."),
  unknown: count.describe("Includes nodes that have just stopped responding."),
  /** GPUs of all these nodes, and the healthy ones of those that take work. */
  gpus: count,
  usableGpus: count,
  justLeft: count.optional().describe("Agents that shut down gracefully in the last 5 minutes."),
});
/** All agents that are not retired. */
export interface NodeCounts extends Shape<typeof nodeCountsSchema> {}

/** A node that is not healthy, has a fault, or has just begun to take work again. */
export interface ViewNode {
  readonly id: string;
  readonly role: NodeRole;
  readonly state: NodeState;
  readonly faults: readonly OpenFault[];
  /** How long a fault has kept it from work; null where none does. */
  readonly stoppedSeconds: number | null;
}

/** What the leader decided. It is sent whole to every server at each change and once a second. */
export interface LeaderView {
  readonly gate: GateDecision;
  readonly score: ClusterScore;
  readonly counts: NodeCounts;
  /** What is wrong with the cluster and not with one node. */
  readonly faults: readonly OpenFault[];
  /** The worst first. */
  readonly nodes: readonly ViewNode[];
  readonly alerts: readonly Alert[];
  /** The messages to people about them. */
  readonly notifications: readonly Notification[];
  /** Drained nodes. Undefined in an old saved view. */
  readonly recovery?: RecoveryMemory | undefined;
  /** Nodes that took no work in the last 24 hours and work again: seconds since they stopped. */
  readonly returned?: readonly (readonly [id: string, seconds: number])[] | undefined;
  /** @internal Undefined in an old saved view, and until an owner receiver is added. */
  readonly owners?: OwnerState | undefined;
  /** @internal Only if there are any. */
  readonly slowdowns?: readonly JobSlowdown[] | undefined;
  /** @internal Undefined in an old saved view. */
  readonly topology?: readonly TopologyGroup[] | undefined;
  /** Nodes that are missing from `nodes`: unreadable ones, and those that a packed view omitted. */
  readonly omitted: number;
  /** False while agents may still be connecting for the first time since the leader started. */
  readonly isSettled: boolean;
  /** The revision of the leader's node list. Undefined in an old saved view. */
  readonly nodeListRevision?: number | undefined;
}
