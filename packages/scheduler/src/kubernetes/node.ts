// core: pure
import type { TopologyLabels } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { ScheduledNode } from "../adapter.ts";
import { isOwnCordon, metadataSchema, type NodeVersion, readCordon } from "./cordon.ts";

/** The chart's cleanup hook has the same name. */
export const conditionType = "RingRiftDrainRecommended";
/** Set once removal is decided. Cluster Autoscaler's DeletionCandidateOfClusterAutoscaler marks only a candidate. */
const removalTaints: ReadonlySet<string> = new Set([
  "ToBeDeletedByClusterAutoscaler",
  "karpenter.sh/disrupted",
  "karpenter.sh/disruption",
]);
/** A kubelet sets its first Ready condition when it creates the Node, by its own clock. */
const registrationSeconds = 30;
const gpuLabel = /^nvidia\.com\/.*\.(?:product|replicas)$/;

/** The RingRift condition of a Node. Times are seconds since 1970. */
export interface Condition {
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly transitionAt: number;
  readonly heartbeatAt: number;
}

/** The parts of a Node that are kept in memory. A drain's job count is unknown. */
export interface KubernetesNode extends ScheduledNode, NodeVersion {
  /** Unlike `isDown`, false for a node that has no Ready condition yet. */
  readonly isNotReady: boolean;
  readonly isLeaving: boolean;
  readonly hasOwnCordon: boolean;
  /** The creation time of a node whose kubelet has reported no change of readiness since. Otherwise null. */
  readonly joiningSince: number | null;
  /** From GPU Feature Discovery. */
  readonly gpuLabels: Readonly<Record<string, string>>;
  readonly topology: TopologyLabels;
  readonly condition: Condition | null;
}

const text = z.string().default("");
const seconds = z
  .string()
  .nullish()
  .transform((time) => Date.parse(time ?? "") / 1000 || 0);
const conditionSchema = z.object({
  type: text,
  status: text,
  reason: text,
  message: text,
  lastTransitionTime: seconds,
  lastHeartbeatTime: seconds,
});

const nodeObject = z.object({
  metadata: metadataSchema,
  spec: z.object({
    unschedulable: z.boolean().optional(),
    taints: z.array(z.object({ key: text })).nullish(),
  }),
  status: z.object({ conditions: z.array(conditionSchema).nullish() }),
});

/** For reads that need no topology. */
export const nodeSchema: z.ZodType<KubernetesNode> = nodeSchemaWith(() => ({}));

export function nodeSchemaWith(
  topologyOf: (labels: Readonly<Record<string, string>>) => TopologyLabels,
): z.ZodType<KubernetesNode> {
  return nodeObject.transform(({ metadata, spec, status }): KubernetesNode => {
    const { name, uid, resourceVersion, labels, creationTimestamp, deletionTimestamp } = metadata;
    const [ready, own] = ["Ready", conditionType].map((type) =>
      status.conditions?.find((each) => each.type === type),
    );
    const cordon = readCordon(metadata);
    const isNotReady = ready !== undefined && ready.status !== "True";
    const reason = ready?.message.slice(0, 300) ?? "";
    const createdAt = seconds.parse(creationTimestamp);
    const wasRunning = ready?.reason === "NodeStatusUnknown";
    const hasChanged = wasRunning || (ready?.lastTransitionTime ?? 0) - createdAt > registrationSeconds;
    return {
      name,
      uid,
      resourceVersion,
      drain: spec.unschedulable ? cordon : null,
      isDown: ready?.status !== "True",
      ...(isNotReady &&
        !spec.unschedulable && { down: { ...cordon, state: "not ready", alert: null, by: "", reason } }),
      isNotReady,
      hasOwnCordon: isOwnCordon(metadata),
      joiningSince: hasChanged ? null : createdAt,
      isLeaving: deletionTimestamp != null || (spec.taints ?? []).some(({ key }) => removalTaints.has(key)),
      gpuLabels: Object.fromEntries(Object.entries(labels).filter(([key]) => gpuLabel.test(key))),
      topology: topologyOf(labels),
      condition: own === undefined ? null : conditionOf(own),
    };
  });
}

function conditionOf(condition: z.infer<typeof conditionSchema>): Condition {
  const { status, reason, message, lastTransitionTime, lastHeartbeatTime } = condition;
  return { status, reason, message, transitionAt: lastTransitionTime, heartbeatAt: lastHeartbeatTime };
}
