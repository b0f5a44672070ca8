import type { Mesh } from "@ringrift/mesh";
import type { Overview } from "@ringrift/overview";
import { errorText, type Scheduler, schedulerNames } from "@ringrift/protocol";
import type { SchedulerInventory, SchedulerReader } from "@ringrift/scheduler/internal";
import { type Task, type TaskRunner, tickMs } from "../tasks/task-runner.ts";

const intervalSeconds = 60;
/** After an agent joins. */
const minIntervalSeconds = 5;

interface DiscoveryOptions {
  readonly nodeId: string;
  readonly mesh: Pick<Mesh, "onEvent">;
  readonly overview: Pick<Overview, "orchestrator">;
  readonly inventory: Pick<SchedulerInventory, "allSchedulers" | "topology">;
  readonly nowSeconds: () => number;
  readonly warn: (text: string) => void;
}

interface Query {
  readonly at: number;
  readonly agents: ReadonlySet<string>;
  hasFailed?: boolean;
}

/** Reads topology labels from the schedulers while this server leads. */
export function addTopologyTask(tasks: TaskRunner, options: DiscoveryOptions): void {
  const { nodeId, mesh, overview, inventory, nowSeconds, warn } = options;
  const { agents, topology } = overview.orchestrator;
  const queries = new Map<Scheduler, Query>();
  let isLeader = false;
  mesh.onEvent((event) => {
    if (event.type !== "leader") return;
    isLeader = event.leaderId === nodeId;
    queries.clear();
  });

  function isDue({ scheduler }: SchedulerReader): boolean {
    const last = queries.get(scheduler);
    const age = nowSeconds() - (last?.at ?? Number.NEGATIVE_INFINITY);
    if (age < (last?.hasFailed ? intervalSeconds : minIntervalSeconds)) return false;
    return agents.ids().some((id) => age >= intervalSeconds || !last?.agents.has(id));
  }

  async function read(from: SchedulerReader, task: Task): Promise<void> {
    const { scheduler } = from;
    const wasFailing = queries.get(scheduler)?.hasFailed;
    const query: Query = { at: nowSeconds(), agents: new Set(agents.ids()) };
    queries.set(scheduler, query);
    try {
      const found = await inventory.topology(from);
      if (found === null || !isLeader) return;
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

  tasks.every("topology", tickMs, (task) =>
    isLeader ? Promise.all(inventory.allSchedulers.filter(isDue).map((from) => read(from, task))) : undefined,
  );
}
