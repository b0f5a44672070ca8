import type { HealthServerConfig } from "@ringrift/config";
import type { Mesh } from "@ringrift/mesh";
import type { Overview } from "@ringrift/overview";
import { type ConnectionOptions, SchedulerConnection } from "@ringrift/scheduler/internal";
import { agentIds } from "../decisions/proposals.ts";

interface SchedulerParts
  extends Pick<ConnectionOptions, "adapters">,
    Required<Pick<ConnectionOptions, "manualRepairOf">> {
  readonly mesh: Pick<Mesh, "ask" | "onEvent">;
  readonly overview: Pick<Overview, "orchestrator">;
  readonly reservedIds: () => readonly string[];
  readonly nowSeconds: () => number;
}

export async function connectSchedulers(
  config: HealthServerConfig,
  parts: SchedulerParts,
): Promise<SchedulerConnection> {
  const connection = new SchedulerConnection({
    env: process.env,
    adapters: parts.adapters,
    manualRepairOf: parts.manualRepairOf,
    nowSeconds: parts.nowSeconds,
    intervalSeconds: config.schedulerPollSeconds,
    readsAllocations: config.schedulerAllocations,
    jobLabels: config.jobLabels ?? [],
    workerLabels: config.slurmWorkerLabels ?? [],
    topologyLabels: config.kubernetesTopologyLabels ?? [],
    agentIds: () => [...new Set([...agentIds(parts.overview.orchestrator), ...parts.reservedIds()])],
    agentJobs: (id) => slurmJobsOn(parts, id),
  });
  await connection.detectSlurm();
  parts.mesh.onEvent((event) => {
    if (event.type === "job_query") void connection.queryJob(event.nodeId, event.query).then(event.respond);
  });
  return connection;
}

/** A report lists only jobs with GPU processes, so it can show that a node is busy, but never that it is empty. */
export async function slurmJobsOn(
  { mesh, overview }: Pick<SchedulerParts, "overview"> & { readonly mesh: Pick<Mesh, "ask"> },
  id: string,
): Promise<readonly string[] | null> {
  const response = await mesh
    .ask(id, { type: "maintenance", order: { type: "list_slurm_jobs" } })
    .catch(() => null);
  const found = response !== null && "maintenance" in response ? (response.slurmJobs ?? null) : null;
  const jobs = overview.orchestrator.getNodeHealth(id)?.jobs ?? [];
  const reported = jobs.flatMap((job) => (job.kind === "slurm" ? job.id : []));
  return reported.length === 0 ? found : [...new Set([...reported, ...(found ?? [])])];
}
