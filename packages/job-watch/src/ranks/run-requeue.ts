// core: pure
import type { NodeRun } from "@ringrift/protocol";
import type { RequeueTarget } from "@ringrift/scheduler/internal/job-ends";
import type { KnownRank } from "./known-rank.ts";

/** Slurm's response takes precedence over the ranks' environment, which does not show whether a requeue is allowed. */
export function requeueOf(ranks: readonly KnownRank[], ofSlurm: RequeueTarget): NodeRun["requeue"] {
  const readable = ranks.filter(({ appendsOutput }) => appendsOutput !== undefined);
  const ofEnvironment = readable.find(({ owner }) => owner.arrayId)?.owner.arrayId ?? readable[0]?.owner.id;
  const target = ofSlurm === undefined ? ofEnvironment : ofSlurm;
  const appends = readable.length > 0 && readable.every(({ appendsOutput }) => appendsOutput);
  return target === undefined ? undefined : { target, appends };
}
