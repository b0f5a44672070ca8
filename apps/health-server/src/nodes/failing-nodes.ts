import type { ClusterState } from "@ringrift/cluster-state/internal";
import { addJobs, excuseNodes, judgeNodes, type RecentJobs } from "@ringrift/jobs/internal";
import type { FailureRecord } from "@ringrift/protocol/internal";
import type { SchedulerInventory } from "@ringrift/scheduler/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";

const pollSeconds = 60;

interface FailingNodeParts {
  readonly cluster: Pick<
    ClusterState,
    "recovery" | "setRecovery" | "isSettled" | "leaderView" | "fleet" | "wallSeconds"
  >;
  readonly inventory: Pick<SchedulerInventory, "allSchedulers" | "finishedJobs">;
  readonly nowSeconds: () => number;
}

/** Reads the finished jobs from the scheduler, and records the nodes that keep failing them. */
export function startJobPolling(parts: FailingNodeParts, term: LeaderTerm, task: Task): LeaderWork {
  const { cluster, inventory, nowSeconds } = parts;
  let history: RecentJobs = new Map();
  let dueAt = 0;
  return {
    tick: async () => {
      const from = inventory.allSchedulers.find(({ finishedJobs }) => finishedJobs);
      // Names cannot be matched before the agents are known.
      if (from === undefined || nowSeconds() < dueAt || !cluster.isSettled()) return;
      dueAt = nowSeconds() + pollSeconds;
      // An outage has its own alert.
      const listed = await inventory.finishedJobs(from).catch(() => void task.reportFailure());
      if (listed === undefined || !term.mayAct()) return;
      update(cluster, (records, agents, now) => {
        history = addJobs(history, listed, now);
        return judgeNodes(records, history, agents, now);
      });
    },
  };
}

/** Separate from the polling, so that an undrain ends a fault at once, even during a slow query. */
export function excuseFailures({ cluster, inventory }: FailingNodeParts): void {
  const { drains, isKnown, failureRecords } = cluster.recovery();
  const isUsed = failureRecords !== undefined || inventory.allSchedulers.some((each) => each.finishedJobs);
  if (!isUsed || !cluster.isSettled()) return;
  // Unknown drains have not ended.
  const out = isKnown ? drains : (failureRecords ?? []).filter(({ fault, isExcused }) => fault && isExcused);
  const outOfService = new Set(out.map(({ node }) => node));
  const withCriticalAlert = new Set(
    (cluster.leaderView()?.alerts ?? []).flatMap(({ node, kind, severity, goneSeconds }) =>
      severity === "critical" && goneSeconds === null && kind !== "node_failing_jobs" ? (node ?? []) : [],
    ),
  );
  update(cluster, (records, agents, now) =>
    excuseNodes(records, { now, agents, outOfService, withCriticalAlert }),
  );
}

function update(
  cluster: FailingNodeParts["cluster"],
  step: (
    records: readonly FailureRecord[],
    agents: ReadonlySet<string>,
    now: number,
  ) => readonly FailureRecord[],
): void {
  const { failureRecords: before = [], ...rest } = cluster.recovery();
  const agents = new Set(cluster.fleet().map(({ id }) => id));
  const failureRecords = [...step(before, agents, Math.floor(cluster.wallSeconds()))];
  if (JSON.stringify(failureRecords) !== JSON.stringify(before))
    cluster.setRecovery(failureRecords.length === 0 ? rest : { ...rest, failureRecords }, []);
}
