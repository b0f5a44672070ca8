import type { ClusterState } from "@ringrift/cluster-state/internal";
import { schedulerNames } from "@ringrift/presentation/internal";
import type { Scheduler } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { SchedulerInventory, SchedulerReader } from "@ringrift/scheduler/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";

const intervalSeconds = 60;
/** After an agent joins. */
const minIntervalSeconds = 5;

interface DiscoveryParts {
  readonly cluster: Pick<ClusterState, "orchestrator">;
  readonly inventory: Pick<SchedulerInventory, "allSchedulers" | "topology">;
  readonly nowSeconds: () => number;
  readonly warn: (text: string) => void;
}

interface Query {
  readonly at: number;
  readonly agents: ReadonlySet<string>;
  hasFailed?: boolean;
}

/** Reads topology labels from the schedulers. */
export function startTopologyDiscovery(parts: DiscoveryParts, term: LeaderTerm, task: Task): LeaderWork {
  const { cluster, inventory, nowSeconds, warn } = parts;
  const { agents, topology } = cluster.orchestrator;
  const queries = new Map<Scheduler, Query>();

  function isDue({ scheduler }: SchedulerReader): boolean {
    const last = queries.get(scheduler);
    const age = nowSeconds() - (last?.at ?? Number.NEGATIVE_INFINITY);
    if (age < (last?.hasFailed ? intervalSeconds : minIntervalSeconds)) return false;
    return agents.ids().some((id) => age >= intervalSeconds || !last?.agents.has(id));
  }

  async function read(from: SchedulerReader): Promise<void> {
    const { scheduler } = from;
    const wasFailing = queries.get(scheduler)?.hasFailed;
    const query: Query = { at: nowSeconds(), agents: new Set(agents.ids()) };
    queries.set(scheduler, query);
    try {
      const found = await inventory.topology(from);
      if (found === null || !term.mayAct()) return;
      const offline = new Set(agents.disconnected(nowSeconds()).map(({ id }) => id));
      topology.applyScheduler(scheduler, found, (id) => query.agents.has(id) && !offline.has(id));
    } catch (error) {
      query.hasFailed = true;
      task.reportFailure();
      if (!wasFailing)
        warn(
          `Failed to read the topology from ${schedulerNames[scheduler]}, so nodes keep their labels. ${errorText(error)}`,
        );
    }
  }

  return { tick: () => Promise.all(inventory.allSchedulers.filter(isDue).map(read)) };
}
