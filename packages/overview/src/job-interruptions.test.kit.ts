import { setImmediate as nextTurn } from "node:timers/promises";
import type { Host } from "@ringrift/api/test-kit";
import { start } from "@ringrift/cluster-state/test-kit";
import { jobProjection, type StoredJob } from "@ringrift/job-tracker/internal";
import { rankAt } from "@ringrift/jobs/test-kit";
import type { NodeRank, NodeRun } from "@ringrift/protocol";
import type { JobOutcome, LogFinding } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";

export const safety = { appends: true, uid: 1000 } as const;
const startedAt = start - 3600;

export async function tick(host: Host, second: number): Promise<void> {
  host.at(second);
  await nextTurn();
}

/** Reports an unmodified job, which has rank 0 on node a and rank 1 on node b. */
export function report(host: Host, node: string, second: number, fields: Partial<NodeRank> = {}): void {
  const ranks = [{ ...rankAt(node === "a" ? 0 : 1, { progress: null }), ...fields }];
  const [{ job }, seenAt] = [jobOutcome(node, 0), start + second];
  const requeue = { target: job.id, ...safety };
  const run: NodeRun = { ...job, command: "train.py", seenAt, startedAt, world: 2, ranks, requeue };
  host.report(node, { sentAt: seenAt, runs: [run], bootId: "first" });
}

export function end(host: Host, node: string, second: number, fields: Partial<JobOutcome> = {}): void {
  const own = { startedAt, requeue: safety, rankIds: [node === "a" ? 0 : 1] };
  const data = jobOutcome(node, start + second, { ...own, ...fields });
  const rank = rankAt(node === "a" ? 0 : 1, { progress: null, process: "ended", processAt: start + second });
  const run = {
    ...data.job,
    command: "train.py",
    seenAt: start + second,
    startedAt,
    world: 2,
    ranks: [rank],
  };
  host.report(node, { sentAt: start + second, runs: [], endedRuns: [run] });
  host.overview.events.record({ name: "JOB_OUTCOME", data }, start + second, null);
}

export function logged(rule: string, fields: Partial<LogFinding> = {}): Partial<JobOutcome> {
  return { logs: [[{ rule, rank: 0, line: 1, severity: "fatal", ...fields }]] };
}

export function recordOf({ overview }: Host): StoredJob | undefined {
  return jobProjection("1").compose(overview.events.newest).at(-1)?.body;
}
