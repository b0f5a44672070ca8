// core: pure
import type { NodeRun } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import type { RequeueTarget } from "@ringrift/scheduler/internal/job-ends";
import type { KnownRank } from "./known-rank.ts";

/** Slurm's response takes precedence over the ranks' environment, which does not show whether a requeue is allowed. */
export function requeueOf(ranks: readonly KnownRank[], ofSlurm: RequeueTarget): NodeRun["requeue"] {
  const readable = ranks.filter(({ appendsOutput }) => appendsOutput !== undefined);
  const ofEnvironment = readable.find(({ owner }) => owner.arrayId)?.owner.arrayId ?? readable[0]?.owner.id;
  const target = ofSlurm === undefined ? ofEnvironment : ofSlurm;
  return target === undefined ? undefined : { target, ...requeueEvidence(ranks) };
}

/** What the leader needs to know about a job's processes before it restarts the job. */
export function requeueEvidence(ranks: readonly KnownRank[]): NonNullable<JobOutcome["requeue"]> {
  const modes = ranks.flatMap(({ appendsOutput }) => appendsOutput ?? []);
  const [uid, ...others] = new Set(ranks.map((rank) => rank.uid));
  return {
    appends: modes.length > 0 && modes.every(Boolean),
    ...(uid !== undefined && others.length === 0 && { uid }),
  };
}
