import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { HealthServerConfig } from "@ringrift/config";
import type { Mesh } from "@ringrift/mesh";
import { type ConnectionOptions, SchedulerConnection } from "@ringrift/scheduler/internal";
import { manualRepairOf } from "./manual-repairs.ts";

interface SchedulerParts {
  readonly adapters: ConnectionOptions["adapters"];
  readonly mesh: Pick<Mesh, "ask" | "onEvent">;
  readonly cluster: Pick<
    ClusterState,
    "orchestrator" | "operatorDecisions" | "areDecisionsCurrent" | "recovery"
  >;
  readonly reservedIds: () => readonly string[];
  readonly nowSeconds: () => number;
}

export async function connectSchedulers(
  config: HealthServerConfig,
  { adapters, mesh, cluster, reservedIds, nowSeconds }: SchedulerParts,
): Promise<SchedulerConnection> {
  // Including retired agents.
  const agents = () => cluster.orchestrator.getNodes().filter(({ role }) => role === "agent");
  const connection = new SchedulerConnection({
    env: process.env,
    adapters,
    manualRepairOf: (id) => manualRepairOf(cluster, id),
    nowSeconds,
    intervalSeconds: config.schedulerPollSeconds,
    readsAllocations: config.schedulerAllocations,
    jobLabels: config.jobLabels ?? [],
    workerLabels: config.slurmWorkerLabels ?? [],
    topologyLabels: config.kubernetesTopologyLabels ?? [],
    agentIds: () => [...new Set([...agents().map(({ id }) => id), ...reservedIds()])],
    agentJobs: (id) => slurmJobsOn(mesh, cluster, id),
  });
  await connection.detectSlurm();
  mesh.onEvent((event) => {
    if (event.type === "job_query") void connection.queryJob(event.nodeId, event.query).then(event.respond);
  });
  return connection;
}

/** A report lists only jobs with GPU processes, so it can show that a node is busy, but never that it is empty. */
export async function slurmJobsOn(
  mesh: Pick<Mesh, "ask">,
  cluster: Pick<ClusterState, "orchestrator">,
  id: string,
): Promise<readonly string[] | null> {
  const response = await mesh
    .ask(id, { type: "maintenance", order: { type: "list_slurm_jobs" } })
    .catch(() => null);
  const found = response !== null && "maintenance" in response ? (response.slurmJobs ?? null) : null;
  const jobs = cluster.orchestrator.getNodeHealth(id)?.jobs ?? [];
  const reported = jobs.flatMap((job) => (job.kind === "slurm" ? job.id : []));
  return reported.length === 0 ? found : [...new Set([...reported, ...(found ?? [])])];
}
