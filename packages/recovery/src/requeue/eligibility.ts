// core: pure
import type { JobOwner } from "@ringrift/protocol";
import type { JobAdvice, RequeueRecord } from "@ringrift/protocol/internal";
import type { QueuedJob } from "@ringrift/scheduler/internal";
import { allowedRestarts } from "./consent.ts";
import type { Obstacle } from "./obstacles.ts";

const maxRestartsPerCheckpoint = 2;

/** One launch of a Slurm job's ranks, as the agents report it. Times are Unix timestamps. */
export interface ObservedAttempt {
  readonly job: JobOwner;
  readonly nodes: readonly string[];
  readonly startedAt: number;
  readonly checkpointAt: number | null;
  readonly appends: boolean;
  /** Undefined unless all ranks are known to have the same one. */
  readonly uid: number | undefined;
}

export interface RequeueFacts {
  readonly queued: QueuedJob;
  /** Slurm's names for the attempt's nodes, by node ID. */
  readonly names: ReadonlyMap<string, string>;
  /** The job's excluded and required nodes that Slurm no longer lists. Since 23.02, it then rejects every update. */
  readonly missingNodes: readonly string[];
  /** The job's earlier automatic restarts, oldest first. */
  readonly restarts: readonly Pick<
    RequeueRecord,
    "attempt" | "startedAt" | "since" | "checkpointAt" | "exclude" | "exclusions" | "runSeconds"
  >[];
  readonly isHistoryComplete: boolean;
  /** The most restarts that the operator allows a job. */
  readonly limit: number;
}

/** Whether the records include the job's latest restart, if it has one. */
export function knowsLastRestart({ queued, restarts, isHistoryComplete }: RequeueFacts): boolean {
  return isHistoryComplete || (restarts.at(-1)?.attempt ?? -1) === queued.restarts - 1;
}

/** Without a complete history, every requeue in Slurm may have been ours. */
export function usedRestarts({ queued, restarts, isHistoryComplete }: RequeueFacts): number {
  return isHistoryComplete ? restarts.length : queued.restarts;
}

/** The entries of the job's exclusion list that its restarts added. In doubt, an entry is the owner's. */
export function ownExclusions(facts: RequeueFacts): readonly string[] {
  const { queued, restarts } = facts;
  if (!knowsLastRestart(facts)) return [];
  // Version 0.3.0 recorded no list, and never removed an entry.
  const lastList = restarts.findLastIndex(({ exclusions }) => exclusions !== undefined);
  const added = restarts
    .slice(Math.max(0, lastList))
    .flatMap(({ exclude, exclusions }) => exclusions ?? exclude ?? []);
  return queued.excludedNodes.filter((node) => added.includes(node));
}

/** What rules out a restart of this attempt, whatever interrupts it. */
export function jobObstacles(attempt: ObservedAttempt, facts: RequeueFacts): readonly Obstacle[] {
  const { queued, names } = facts;
  const limit = allowedRestarts(queued.comment, facts.limit);
  const allocated = new Set(queued.nodes);
  const isVerified =
    attempt.uid === queued.uid && attempt.nodes.every((id) => allocated.has(names.get(id) ?? ""));
  // Only the agent on the node of the batch script sees the mode of sbatch.
  const isChecked = attempt.nodes.some((id) => names.get(id) === queued.nodes[0]);
  if (!queued.isBatch) return [{ reason: "interactive" }];
  if (queued.target === null) return [{ reason: "heterogeneous" }];
  const found: readonly (Obstacle | false)[] = [
    limit === 0 && { reason: "no_consent" },
    limit === null && { reason: "invalid_consent" },
    !queued.isRequeueable && { reason: "no_requeue" },
    queued.hasOtherHold === true && { reason: "on_hold" },
    !isVerified && { reason: "unverified" },
    isVerified && !attempt.appends && { reason: "truncates" },
    isVerified && attempt.appends && !isChecked && { reason: "output_unchecked", detail: queued.nodes[0] },
    usedRestarts(facts) >= (limit || Number.POSITIVE_INFINITY) && {
      reason: "job_limit",
      detail: String(limit),
    },
  ];
  return found.filter((each) => each !== false);
}

/** Compares times, because a resumed script can count its steps from 0. */
export function lacksNewCheckpoint(attempt: ObservedAttempt, { restarts }: RequeueFacts): boolean {
  const savedAt = Math.max(...[attempt, ...restarts].map(({ checkpointAt }) => checkpointAt ?? 0));
  // A job can hang in the same second in which it saves.
  return restarts.filter(({ since }) => since + 1 >= savedAt).length >= maxRestartsPerCheckpoint;
}

export function withdrawalAdvice({ queued: { target }, missingNodes: [missing] }: RequeueFacts): JobAdvice {
  if (missing !== undefined)
    return {
      text: `To prevent restarts, cancel the job. Slurm can reject a change to its comment, because it no longer lists the node ${missing}.`,
      command: null,
    };
  return {
    text: "To prevent restarts, clear the job's comment.",
    command: `scontrol update job=${target} Comment=`,
  };
}
