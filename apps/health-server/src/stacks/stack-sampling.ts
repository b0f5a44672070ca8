import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { Mesh } from "@ringrift/mesh";
import type { LeaderWork } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";
import { planStackRequests } from "./stack-requests.ts";

/** Asks agents to sample the jobs that the leader considers hung. No agent sees enough of a job to decide that. */
export function startStackSampling(
  mesh: Pick<Mesh, "ask">,
  cluster: Pick<ClusterState, "hungJobs">,
  task: Task,
): LeaderWork {
  let sentAt: ReadonlyMap<string, number> = new Map();
  const tick = (): void => {
    const plan = planStackRequests(cluster.hungJobs(), sentAt, performance.now() / 1000);
    sentAt = plan.sentAt;
    // Not awaited, so that a slow agent delays no other. A failed request is repeated, because its ranks remain unsampled.
    for (const { node, question } of plan.requests) mesh.ask(node, question).catch(task.reportFailure);
  };
  return { tick };
}
