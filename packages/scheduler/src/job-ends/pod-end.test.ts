import { expect, it } from "vitest";
import { combinePodEnds, podEnd, podSchema } from "./pod-end.ts";

const terminated = (containerID: string, exitCode: number, reason = "Error") => ({
  terminated: { containerID, exitCode, reason },
});
const ours = "containerd://abc";
const disrupted = [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }];

it.each([
  [
    "a failed container",
    { containerStatuses: [{ state: terminated(ours, 1) }] },
    { state: "failed", exitCode: 1 },
  ],
  [
    "one that has restarted since",
    { containerStatuses: [{ state: {}, lastState: terminated(ours, 137, "OOMKilled") }] },
    { state: "out_of_memory", exitCode: 137 },
  ],
  [
    "a running one beside a failed sidecar",
    { containerStatuses: [{ state: {} }, { state: terminated("containerd://def", 1) }] },
    null,
  ],
  [
    "a preempted pod",
    { conditions: disrupted, containerStatuses: [{ state: terminated(ours, 143) }] },
    { state: "preempted", exitCode: 143 },
  ],
  ["a pod past its deadline", { reason: "DeadlineExceeded" }, { state: "timeout", exitCode: null }],
])("reads the end of %s", (_, status, end) => {
  expect(
    podEnd({ metadata: {}, status: { conditions: [], containerStatuses: [], ...status } }, "abc"),
  ).toEqual(end);
});

const evicted = (message: string): object => ({ reason: "Evicted", message });
const target = (reason: string, fields = {}): object => ({
  conditions: [{ type: "DisruptionTarget", status: "True", reason, ...fields }],
});
const overRequest = "Container main was using 9Gi, request is 1Gi, has larger consumption of";

it.each<[object, string, string?]>([
  [
    evicted("Pod ephemeral local storage usage exceeds the total limit of containers 20Gi."),
    "failed",
    "storage_limit",
  ],
  [evicted('Usage of EmptyDir volume "shm" exceeds the limit "1Gi". '), "failed", "storage_limit"],
  [evicted('Container main exceeded its local ephemeral storage limit "1Gi". '), "failed", "storage_limit"],
  [evicted(`The node was low on resource: memory. ${overRequest} memory.`), "failed", "memory_request"],
  [evicted("The node was low on resource: memory. "), "node_fail", "node_pressure"],
  [
    evicted(`The node was low on resource: ephemeral-storage. ${overRequest} ephemeral-storage.`),
    "node_fail",
    "node_pressure",
  ],
  [
    target("TerminationByKubelet", { message: "Pod was terminated in response to imminent node shutdown." }),
    "node_fail",
    "node_shutdown",
  ],
  [target("DeletionByTaintManager"), "node_fail", "node_taint"],
  [target("DeletionByTaintManager", { status: "False" }), "failed"],
  [target("DeletionByPodGC"), "node_fail", "node_shutdown"],
  [target("EvictionByEvictionAPI"), "preempted", "api"],
  [{ ...target("TerminationByKubelet"), reason: "Preempting" }, "preempted"],
  [target("WorkloadEvictedDueToPreempted", { type: "TerminationTarget" }), "preempted"],
  [target("FutureReason"), "preempted", "other"],
  [evicted("A future message"), "preempted", "other"],
])("the status %j decides the job's end beside a failed peer", (status, state, eviction) => {
  const pod = podSchema.parse({
    metadata: {},
    status: { containerStatuses: [{ state: terminated(ours, 137) }], ...status },
  });
  expect(combinePodEnds([{ state: "failed", exitCode: 1 }, podEnd(pod, "abc")])).toEqual(
    expect.objectContaining({ failed: state === "preempted" ? null : true, scheduler: { state, eviction } }),
  );
});
