// core: pure
import type { SchedulerEnd } from "@ringrift/protocol/internal";

interface Explanation {
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

export interface PodDisruption extends Explanation {
  readonly conditions: readonly (Explanation & { readonly type: string; readonly status: string })[];
}

/** The kubelet uses one reason for different causes. */
const kubeletMessages: readonly (readonly [RegExp, SchedulerEnd])[] = [
  [
    /^(?:Pod ephemeral local storage|Usage of EmptyDir volume|Container \S+ exceeded its local ephemeral)/,
    { state: "failed", eviction: "storage_limit" },
  ],
  // Few pods request disk space, so exceeding that request does not show who filled the disk.
  [/^The node was low on resource: memory\..* request is /, { state: "failed", eviction: "memory_request" }],
  [/^The node (?:was low on resource|had condition)/, { state: "node_fail", eviction: "node_pressure" }],
  [/imminent node shutdown/, { state: "node_fail", eviction: "node_shutdown" }],
];

const reasons: readonly (readonly [RegExp, SchedulerEnd])[] = [
  [/^(?:Preempting|PreemptionBy|WorkloadEvictedDueToPreempted)/, { state: "preempted" }],
  [/^DeletionBy(?:Device)?TaintManager$/, { state: "node_fail", eviction: "node_taint" }],
  [/^DeletionByPodGC$/, { state: "node_fail", eviction: "node_shutdown" }],
  [/^EvictionByEvictionAPI$/, { state: "preempted", eviction: "api" }],
];

/** Null unless the pod was preempted or evicted. */
export function podEviction(pod: PodDisruption): SchedulerEnd | null {
  const [disruption, ofKueue] = ["DisruptionTarget", "TerminationTarget"].map((wanted) =>
    pod.conditions.find(({ type, status }) => type === wanted && status === "True"),
  );
  for (const { reason = "", message = "" } of [pod, disruption ?? {}, ofKueue ?? {}] as Explanation[]) {
    const match =
      reasons.find(([pattern]) => pattern.test(reason)) ??
      kubeletMessages.find(([pattern]) => pattern.test(message));
    if (match !== undefined) return match[1];
  }
  return disruption !== undefined || pod.reason === "Evicted"
    ? { state: "preempted", eviction: "other" }
    : null;
}
