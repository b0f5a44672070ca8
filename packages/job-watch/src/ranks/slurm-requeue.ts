// core: pure
import type { NodeRun } from "@ringrift/protocol";
import type { KnownRank } from "./known-rank.ts";

/** See `NodeRun.requeue`. Undefined means unknown. */
export type RequeueTarget = string | null | undefined;

/** The `squeue --Format` columns. None contains user text, which could imitate a field of `scontrol show job`. */
export const requeueColumns = "JobID:24,JobArrayID:48,BatchFlag:8,Requeue:8";

/** For the ID of an array's last task, squeue lists all tasks. */
export function parseRequeueTarget(output: string, id: string): RequeueTarget {
  const [, target = "", batchFlag, requeue] =
    output
      .split("\n")
      .map((line) => line.trim().split(/\s+/))
      .find((columns) => columns.length === 4 && columns[0] === id) ?? [];
  if (requeue === undefined) return undefined;
  // BatchFlag grows with each launch. A component of a heterogeneous job, `7+1`, cannot be requeued alone.
  return Number(batchFlag) > 0 && requeue === "1" && /^\d+(?:_\d+)?$/.test(target) ? target : null;
}

/** Slurm's response takes precedence over the ranks' environment, which does not show whether a requeue is allowed. */
export function requeueOf(ranks: readonly KnownRank[], ofSlurm: RequeueTarget): NodeRun["requeue"] {
  const readable = ranks.filter(({ appendsOutput }) => appendsOutput !== undefined);
  const ofEnvironment = readable.find(({ owner }) => owner.arrayId)?.owner.arrayId ?? readable[0]?.owner.id;
  const target = ofSlurm === undefined ? ofEnvironment : ofSlurm;
  const appends = readable.length > 0 && readable.every(({ appendsOutput }) => appendsOutput);
  return target === undefined ? undefined : { target, appends };
}
