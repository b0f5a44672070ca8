import { problemText, schedulerNames } from "@ringrift/presentation/internal";
import type { Scheduler } from "@ringrift/protocol";
import type { ClusterAllocations, NodeAllocations } from "@ringrift/protocol/internal";
import type { SchedulerAdapter } from "../adapter.ts";
import { matchNodes } from "../node-matches.ts";
import { unlessSlow } from "../query-pacing.ts";
import type { AllocatedNode, SchedulerAllocations } from "./allocation-source.ts";

/** A slower query continues, and serves a later sample. */
const timeoutMs = 20_000;
const workerWithoutSlurm: AllocatedNode = {
  jobs: [],
  outage: null,
  gap: "A Slurm worker pod holds the GPUs, and the server cannot read its Slurm node. See `ringrift manual slurm`.",
};

type Source = Pick<SchedulerAdapter, "scheduler" | "allocations">;
type Nodes = ReadonlyMap<string, AllocatedNode>;

interface Request {
  readonly nodeIds: readonly string[];
  /** The other agents' names can make a match ambiguous. */
  readonly agentIds: readonly string[];
  readonly onFailure?: (() => void) | undefined;
}

interface Response {
  readonly scheduler: Scheduler;
  /** Null after a failure. */
  readonly nodes: Nodes | null;
  readonly problem: string | null;
}

/**
 * Combines the schedulers' allocations by node ID. A failing scheduler makes the nodes that it managed incomplete. The
 * same applies to nodes for which it has never responded, unless another scheduler manages them.
 */
export class AllocationReader {
  readonly #wasManaged = new Map<Scheduler, ReadonlyMap<string, boolean>>();

  async read(
    sources: readonly Source[],
    { nodeIds, agentIds, onFailure }: Request,
  ): Promise<ClusterAllocations> {
    const responses = await Promise.all(sources.map(query));
    // A worker pod's Slurm node can also have the agent's name, and must count once.
    const parts = new Map(nodeIds.map((id) => [id, new Set<AllocatedNode>()]));
    const workers = workerNodes(responses);
    for (const { scheduler, nodes } of responses) {
      if (nodes === null) continue;
      const ids = matchNodes(nodes.keys(), [...nodeIds, ...agentIds]);
      for (const [name, node] of nodes)
        for (const part of [node, ...(node.slurmWorkers ?? []).map((worker) => workers.get(worker))])
          parts.get(ids.get(name) ?? "")?.add(part ?? workerWithoutSlurm);
      const managed = new Set(ids.values());
      this.#wasManaged.set(scheduler, new Map(nodeIds.map((id) => [id, managed.has(id)])));
    }
    const failed = responses.filter(({ nodes }) => nodes === null);
    if (failed.length > 0) onFailure?.();
    const nodes = [...parts].flatMap(([id, own]): [string, NodeAllocations][] => {
      const isAffected = failed.some(
        ({ scheduler }) => this.#wasManaged.get(scheduler)?.get(id) ?? own.size === 0,
      );
      return own.size === 0 && !isAffected ? [] : [[id, merge([...own], isAffected)]];
    });
    const problems = [...responses.flatMap(({ problem }) => problem ?? []), ...describeGaps(parts)];
    return { nodes: new Map(nodes), problem: problems.join(" ") || null };
  }
}

async function query({ scheduler, allocations }: Source): Promise<Response> {
  const unused: SchedulerAllocations = { isConnected: false, problem: null };
  const response = Promise.resolve(allocations?.() ?? unused).then(
    (found) =>
      found.isConnected
        ? { nodes: found.nodes, problem: null }
        : { nodes: new Map(), problem: found.problem },
    (error: unknown) => ({ nodes: null, problem: problemText(error) }),
  );
  const problem = `${schedulerNames[scheduler]} did not list its allocations within ${timeoutMs / 1000} s.`;
  return { scheduler, nodes: null, problem, ...(await unlessSlow(response, timeoutMs)) };
}

/** The Slurm nodes of worker pods, by the names in `slurmWorkers`. */
function workerNodes(responses: readonly Response[]): ReadonlyMap<string, AllocatedNode | undefined> {
  const slurm = responses.find(({ scheduler }) => scheduler === "slurm")?.nodes;
  const names = responses
    .flatMap(({ nodes }) => [...(nodes?.values() ?? [])])
    .flatMap((node) => node.slurmWorkers ?? []);
  return new Map(
    Array.from(matchNodes(slurm?.keys() ?? [], names), ([name, worker]) => [worker, slurm?.get(name)]),
  );
}

function merge(parts: readonly AllocatedNode[], hasFailure: boolean): NodeAllocations {
  return {
    jobs: parts.flatMap(({ jobs }) => jobs),
    isComplete: !hasFailure && parts.every(({ gap }) => gap === null),
    outage: parts.find(({ outage }) => outage !== null)?.outage ?? null,
    ...(parts.some(({ isFailure }) => isFailure) && { isFailure: true }),
  };
}

function describeGaps(parts: ReadonlyMap<string, ReadonlySet<AllocatedNode>>): string[] {
  const gaps = [...parts].flatMap(([id, own]) =>
    [...own].flatMap(({ gap }) => (gap === null ? [] : { id, gap })),
  );
  return [...Map.groupBy(gaps, ({ gap }) => gap)].map(
    ([gap, [first, ...others]]) =>
      `Node ${first?.id}${others.length === 0 ? "" : ` and ${others.length} more`}: ${gap}`,
  );
}
