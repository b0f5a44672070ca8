// core: pure
import {
  clip,
  counted,
  type FailureRecord,
  maxFailureRecords,
  maxTextLength,
} from "@ringrift/protocol/internal";
import { judgeStreaks, type Verdict } from "./judge-streaks.ts";
import { historyLimits, lastSuccessAt, type RecentJobs, workloadOf } from "./recent-jobs.ts";

/** An older streak raises no fault, because the jobs that excused it may have left the history. */
const freshSeconds = 600;
/** A node that is in service, but gets no jobs, cannot prove that it works. */
const expirySeconds = 86_400;
const maxNamed = 3;

type Records = readonly FailureRecord[];

interface ServiceFacts {
  readonly now: number;
  readonly agents: ReadonlySet<string>;
  /** The nodes that are drained or down. */
  readonly outOfService: ReadonlySet<string>;
  readonly withCriticalAlert: ReadonlySet<string>;
}

/** Notes whose failures are explained. A node's return to service ends its fault, and its earlier failures stop counting. */
export function excuseNodes(records: Records, facts: ServiceFacts): Records {
  const { now, agents, outOfService, withCriticalAlert } = facts;
  const before = new Map(records.map((record) => [record.node, record]));
  const nodes = new Set([...before.keys(), ...outOfService, ...withCriticalAlert]);
  const stepped = [...nodes].map((node): FailureRecord => {
    const record = before.get(node) ?? { node };
    const { isExcused, fault, ...rest } = record;
    // A later critical alert, such as that of a reboot, must not end a fault.
    if (outOfService.has(node) || (fault === undefined && withCriticalAlert.has(node)))
      return { ...record, isExcused: true };
    // The scheduler's clock can be ahead.
    if (isExcused) return { node, excusedUntil: Math.max(now, fault?.lastFailureAt ?? 0) };
    return fault !== undefined && now - fault.lastFailureAt >= expirySeconds ? rest : record;
  });
  return bounded(stepped, agents, now);
}

/** Raises, updates and ends the faults. A history that lacks a node's failures, as a new leader's does, ends nothing. */
export function judgeNodes(
  records: Records,
  history: RecentJobs,
  agents: ReadonlySet<string>,
  now: number,
): Records {
  const byNode = new Map(records.map((record) => [record.node, record]));
  const unexcused = Array.from(history, ([node, jobs]) => {
    const { isExcused, excusedUntil = 0, fault } = byNode.get(node) ?? {};
    const until = isExcused && fault === undefined ? Number.POSITIVE_INFINITY : excusedUntil;
    return [node, jobs.filter(({ hasFailed, endedAt }) => !hasFailed || endedAt > until)] as const;
  });
  const verdicts = judgeStreaks(new Map(unexcused), Math.max(agents.size, history.size));
  for (const node of new Set([...byNode.keys(), ...verdicts.keys()])) {
    const { fault, ...rest } = byNode.get(node) ?? { node };
    const verdict = verdicts.get(node);
    if (verdict?.type === "failing") {
      const lastFailureAt = verdict.failures[0]?.endedAt ?? 0;
      if (lastFailureAt > (fault?.lastFailureAt ?? now - freshSeconds))
        byNode.set(node, {
          ...rest,
          fault: { since: fault?.since ?? now, lastFailureAt, ...textOf(verdict) },
        });
    } else if (fault !== undefined) {
      // The first node of a cluster-wide failure looks like a bad one. Once it is drained, an operator decides.
      const isWithdrawn = verdict?.type === "widespread" && !rest.isExcused;
      if (isWithdrawn || lastSuccessAt(history.get(node)) >= fault.lastFailureAt) byNode.set(node, rest);
    }
  }
  return bounded([...byNode.values()], agents, now);
}

/** Faults are the last to be dropped. */
function bounded(records: Records, agents: ReadonlySet<string>, now: number): Records {
  return records
    .filter(
      ({ node, fault, isExcused, excusedUntil = Number.NEGATIVE_INFINITY }) =>
        agents.has(node) && (fault !== undefined || isExcused || now - excusedUntil < historyLimits.seconds),
    )
    .sort((a, b) => Number(a.fault === undefined) - Number(b.fault === undefined))
    .slice(0, maxFailureRecords);
}

function textOf({ failures, peerJobs }: Extract<Verdict, { type: "failing" }>): {
  readonly summary: string;
  readonly evidence: string;
} {
  const users = [...Map.groupBy(failures, ({ user }) => user)].sort(([, a], [, b]) => b.length - a.length);
  const workloads = [...Map.groupBy(failures, workloadOf).values()];
  const isCapped =
    failures.length >= historyLimits.perNode ||
    workloads.some(({ length }) => length >= historyLimits.perWorkload);
  const count = `${isCapped ? "at least " : ""}${failures.length}`;
  const named = users.slice(0, maxNamed).map(([user, jobs]) => `${clip(user, 40)} (${jobs.length})`);
  const ids = workloads.slice(0, maxNamed).map(([job]) => job?.id);
  const succeeded = peerJobs.filter(({ hasFailed }) => !hasFailed).length;
  const elsewhere =
    peerJobs.length === 0
      ? "None of their jobs has finished on another node."
      : `On other nodes, ${succeeded} of their ${counted(peerJobs.length, "job")} succeeded.`;
  return {
    summary: `${count} consecutive jobs of ${counted(users.length, "user")} failed`,
    evidence: clip(
      `Failed jobs by user: ${named.join(", ")}${users.length > maxNamed ? ", …" : ""}. Examples: jobs ${ids.join(", ")}. They ran ${counted(workloads.length, "script")}. ${elsewhere}`,
      maxTextLength,
    ),
  };
}
