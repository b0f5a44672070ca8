import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { Mesh } from "@ringrift/mesh";
import type { SchedulerInventory } from "@ringrift/scheduler/internal";
import { removeObsoleteDecisions } from "../decisions/operator-decisions.ts";
import type { NodeDepartures } from "../departures/node-departures.ts";
import { closeBaselineRequest } from "../nodes/baseline-requests.ts";
import { excuseFailures, startJobPolling } from "../nodes/failing-nodes.ts";
import { startTopologyDiscovery } from "../nodes/topology-discovery.ts";
import type { OwnerNotifications } from "../notifications/owner-notifications.ts";
import { AvailableRemedies } from "../recovery/available-remedies.ts";
import { removeEndedRequests } from "../recovery/manual-repairs.ts";
import type { SchedulerMonitor } from "../recovery/scheduler-monitor.ts";
import type { ServerRecovery } from "../recovery/server-recovery.ts";
import type { ServerRequeues } from "../requeue/server-requeues.ts";
import { startStackSampling } from "../stacks/stack-sampling.ts";
import type { ServerUsage } from "../usage/server-usage.ts";
import type { Leadership, StartWork } from "./leadership.ts";

interface LeaderParts {
  readonly mesh: Pick<Mesh, "ask" | "propose">;
  readonly cluster: ClusterState;
  readonly inventory: SchedulerInventory;
  readonly nowSeconds: () => number;
  readonly warn: (text: string) => void;
  readonly departures: NodeDepartures;
  readonly owners: OwnerNotifications;
  readonly recovery: ServerRecovery;
  readonly requeues: ServerRequeues;
  readonly schedulerMonitor: SchedulerMonitor;
  readonly usage: ServerUsage;
}

/** For a task without state, whose failure is expected during a failover or an outage. The next run repeats it. */
function retrying(run: () => Promise<void>): StartWork {
  return (_, task) => ({ tick: () => run().catch(task.reportFailure) });
}

/** Every task that runs only on the leader. */
export function addLeaderTasks(leader: Leadership, parts: LeaderParts): void {
  const { mesh, cluster, inventory, departures, owners, recovery, requeues, schedulerMonitor, usage } = parts;
  const tasks: Readonly<Record<string, readonly [intervalSeconds: number, StartWork]>> = {
    stack_sampling: [1, (_, task) => startStackSampling(mesh, cluster, task)],
    decision_cleanup: [30, retrying(() => removeObsoleteDecisions(parts))],
    baseline_requests: [1, retrying(() => closeBaselineRequest({ mesh, cluster }))],
    owner_failures: [10, () => ({ tick: () => cluster.jobTracker.lastUpdate })],
    owner_notifications: [5, () => owners],
    slurm_departures: [1, (term, task) => departures.startQueries(cluster, "slurm", term, task)],
    kubernetes_departures: [1, (term, task) => departures.startQueries(cluster, "kubernetes", term, task)],
    node_expiry: [1, (_, task) => ({ tick: () => departures.forgetExpired(cluster, task) })],
    topology: [1, (term, task) => startTopologyDiscovery(parts, term, task)],
    failing_nodes: [2, () => ({ tick: () => excuseFailures(parts) })],
    finished_jobs: [2, (term, task) => startJobPolling(parts, term, task)],
    usage_sampling: [1, (term, task) => usage.startSampling(term, task)],
    drains: [2, (term, task) => recovery.startDrains(term, task)],
    // After the drains, so that they share a listing.
    slurm_health: [2, (term, task) => schedulerMonitor.start("slurm", term, task)],
    kubernetes_health: [2, (term, task) => schedulerMonitor.start("kubernetes", term, task)],
    repairs: [2, (term, task) => recovery.startRepairs(term, task)],
    recovery_policies: [2, () => ({ tick: () => recovery.automation.sharePolicies() })],
    repair_requests: [10, retrying(() => removeEndedRequests(recovery.manual))],
    drain_silences: [10, retrying(() => recovery.plannedWork.endForNodesInService(inventory))],
    remedies: [2, () => new AvailableRemedies(recovery.manual)],
    validations: [2, (term, task) => recovery.startValidations(term, task)],
    node_conditions: [2, (term, task) => recovery.startNodeConditions(term, task)],
    requeues: [2, (term, task) => requeues.start(term, task)],
  };
  for (const [name, [seconds, start]] of Object.entries(tasks)) leader.every(name, seconds * 1000, start);
}
