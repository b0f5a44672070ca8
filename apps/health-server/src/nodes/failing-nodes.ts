import type { ClusterReader } from "@ringrift/cluster-state/internal";
import { addJobs, excuseNodes, judgeNodes, type RecentJobs } from "@ringrift/jobs/internal";
import type { Overview } from "@ringrift/overview";
import type { FailureRecord } from "@ringrift/protocol/internal";
import type { SchedulerInventory } from "@ringrift/scheduler/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";

const pollSeconds = 60;

export interface FailingNodeParts {
  readonly overview: ClusterReader & Pick<Overview, "setRecovery">;
  readonly inventory: Pick<SchedulerInventory, "allSchedulers" | "finishedJobs">;
  readonly nowSeconds: () => number;
}

/** Reads the finished jobs from the scheduler, and records the nodes that keep failing them. */
export function startJobPolling(parts: FailingNodeParts, term: LeaderTerm, task: Task): LeaderWork {
  const { overview, inventory, nowSeconds } = parts;
  let history: RecentJobs = new Map();
  let dueAt = 0;
  return {
    tick: async () => {
      const from = inventory.allSchedulers.find(({ finishedJobs }) => finishedJobs);
      // Names cannot be matched before the agents are known.
      if (from === undefined || nowSeconds() < dueAt || !overview.isSettled()) return;
      dueAt = nowSeconds() + pollSeconds;
      // An outage has its own alert.
      const listed = await inventory.finishedJobs(from).catch(() => void task.reportFailure());
      if (listed === undefined || !term.mayAct()) return;
      update(overview, (records, agents, now) => {
        history = addJobs(history, listed, now);
        return judgeNodes(records, history, agents, now);
      });
    },
  };
}

/** Separate from the polling, so that an undrain ends a fault at once, even during a slow query. */
export function excuseFailures({ overview, inventory }: FailingNodeParts): void {
  const { drains, isKnown, failureRecords } = overview.recovery();
  const isUsed = failureRecords !== undefined || inventory.allSchedulers.some((each) => each.finishedJobs);
  if (!isUsed || !overview.isSettled()) return;
  // Unknown drains have not ended.
  const out = isKnown ? drains : (failureRecords ?? []).filter(({ fault, isExcused }) => fault && isExcused);
  const outOfService = new Set(out.map(({ node }) => node));
  const withCriticalAlert = new Set(
    (overview.leaderView()?.alerts ?? []).flatMap(({ node, kind, severity, goneSeconds }) =>
      severity === "critical" && goneSeconds === null && kind !== "node_failing_jobs" ? (node ?? []) : [],
    ),
  );
  update(overview, (records, agents, now) =>
    excuseNodes(records, { now, agents, outOfService, withCriticalAlert }),
  );
}

function update(
  overview: FailingNodeParts["overview"],
  step: (
    records: readonly FailureRecord[],
    agents: ReadonlySet<string>,
    now: number,
  ) => readonly FailureRecord[],
): void {
  const { failureRecords: before = [], ...rest } = overview.recovery();
  const agents = new Set(overview.fleet().map(({ id }) => id));
  const failureRecords = [...step(before, agents, Math.floor(overview.wallSeconds()))];
  if (JSON.stringify(failureRecords) !== JSON.stringify(before))
    overview.setRecovery(failureRecords.length === 0 ? rest : { ...rest, failureRecords }, []);
}
