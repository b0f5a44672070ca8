import { hasKubernetes } from "@ringrift/kubernetes-client";
import type { ClusterAllocations, JobQuery, JobReply } from "@ringrift/protocol/internal";
import type { PollOptions, SchedulerAdapter, WorkScheduler } from "./adapter.ts";
import { AllocationReader } from "./allocations/allocation-reader.ts";
import { type InventoryOptions, SchedulerInventory } from "./inventory.ts";
import { createKubernetes, type KubernetesAdapter } from "./kubernetes/kubernetes.ts";
import type { NodeApi } from "./kubernetes/node-conditions.ts";
import type { PodRules } from "./kubernetes/pod.ts";
import { matchNodes } from "./node-matches.ts";
import { hasSlurm, hasSlurmSync } from "./slurm/installation.ts";
import { createSlurm } from "./slurm/slurm.ts";
import { countWorkerJobs } from "./worker-jobs.ts";

export interface ConnectionOptions extends PollOptions, PodRules, Pick<InventoryOptions, "manualRepairOf"> {
  readonly env: NodeJS.ProcessEnv;
  /** Disables the detection of schedulers, and uses these instead. */
  readonly adapters?: readonly SchedulerAdapter[] | undefined;
  readonly readsAllocations: boolean;
  /** The `kubernetesTopologyLabels` setting. */
  readonly topologyLabels?: readonly string[];
  /** All agents, including retired ones. */
  readonly agentIds: () => readonly string[];
  /** The Slurm jobs that have processes on an agent's host. Null if the agent cannot tell. */
  readonly agentJobs: (nodeId: string) => Promise<readonly string[] | null>;
}

/** A server's connection to its schedulers. All features share its adapters, and thereby their queries. */
export class SchedulerConnection {
  readonly inventory: SchedulerInventory;
  /** Its requests fail if the server has no Kubernetes credentials. */
  readonly nodeApi: NodeApi;
  readonly #options: ConnectionOptions;
  readonly #adapters: SchedulerAdapter[] = [];
  readonly #allocations = new AllocationReader();
  readonly #closed = new AbortController();
  /** The agents that match a list of node names. */
  readonly #agentsAmong = new WeakMap<readonly string[], ReadonlySet<string>>();
  #slurm: SchedulerAdapter | undefined;

  /** Call `detectSlurm` before the first use. */
  constructor(options: ConnectionOptions) {
    const { env } = options;
    this.#options = options;
    this.inventory = new SchedulerInventory({ ...options, adapters: () => this.#adapters });
    const agentJobs = async (name: string): Promise<readonly string[] | null> => {
      const id = await this.inventory.idOf(kubernetes, name);
      return id === undefined ? null : await options.agentJobs(id);
    };
    const kubernetes: KubernetesAdapter = {
      ...createKubernetes(env, {
        ...options,
        signal: this.#closed.signal,
        countWorkerJobs: (worker, freshness) =>
          countWorkerJobs({ slurm: this.#slurm, agentJobs }, worker, freshness),
      }),
      // The Helm chart sets this if it mounts a token for other purposes only. It is not a RINGRIFT_ setting, because the
      // chart's defaults must work with older images, which reject unknown settings.
      isReadOnly: env.SERVICE_ACCOUNT_CAN_CORDON === "false" && !env.KUBECONFIG,
    };
    this.nodeApi = kubernetes.nodeApi;
    this.#adapters.push(...(options.adapters ?? (hasKubernetes(env) ? [kubernetes] : [])));
  }

  /** Repeat it, because Slurm's file system can be mounted after the server has started. Settles within 3 s. */
  async detectSlurm(): Promise<void> {
    const { env, adapters } = this.#options;
    if (adapters !== undefined || this.#slurm !== undefined || !(await hasSlurm(env))) return;
    this.#slurm = createSlurm({ env }, this.#options);
    this.#adapters.unshift(this.#slurm);
  }

  /** Which jobs hold GPUs on these nodes. Never rejects, and settles within 20 s. */
  allocations(nodeIds: readonly string[], onFailure?: () => void): Promise<ClusterAllocations> {
    const { readsAllocations, agentIds } = this.#options;
    return this.#allocations.read(readsAllocations ? this.#adapters : [], {
      nodeIds,
      agentIds: agentIds(),
      onFailure,
    });
  }

  /** Reads a Slurm job for an agent, unless its node may be in another Slurm cluster, with other job IDs. Never rejects. */
  async queryJob(nodeId: string, query: JobQuery): Promise<JobReply> {
    const slurm = this.#adapters.find(({ queryJob }) => queryJob);
    if (slurm?.queryJob === undefined) return "unavailable";
    const names = await this.inventory.names(slurm);
    const agents =
      this.#agentsAmong.get(names) ?? new Set(matchNodes(names, this.#options.agentIds()).values());
    this.#agentsAmong.set(names, agents);
    return agents.has(nodeId) || names.includes(nodeId) ? await slurm.queryJob(query) : "unavailable";
  }

  /** Ends the watches. */
  close(): void {
    this.#closed.abort();
  }
}

/** The schedulers that are available on this host. They cache nothing and run nothing in the background. */
export function findSchedulers(
  env: Readonly<Record<string, string | undefined>> = process.env,
): readonly WorkScheduler[] {
  const PATH = [...new Set([env.PATH, process.env.PATH])].filter(Boolean).join(":");
  const slurm = hasSlurmSync(env) ? createSlurm({ env: { ...process.env, PATH } }) : undefined;
  const count = countWorkerJobs.bind(null, { slurm, agentJobs: async () => null });
  return [
    ...(slurm ? [slurm] : []),
    ...(hasKubernetes(env) ? [createKubernetes(env, { countWorkerJobs: count })] : []),
  ];
}
