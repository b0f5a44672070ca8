// core: pure
import type { Alert } from "@ringrift/protocol";
import type { JobSlowdown } from "@ringrift/protocol/internal";
import type { RunningJob } from "../running-jobs.ts";

type AlertIdentity = Pick<Alert, "node" | "kind" | "subject">;

/** The windows of different jobs are not aligned. */
const togetherSeconds = 300;

/** Tells whether a slow job's alert has the same cause as a node's alert or another slow job's. */
export function sharedSlowdowns(
  jobs: readonly RunningJob[],
): (a: AlertIdentity, b: AlertIdentity) => boolean {
  const slowdowns = new Map(jobs.map(({ owner, slowdown }) => [`job:${owner.kind}:${owner.id}`, slowdown]));
  const slowdownOf = ({ kind, subject }: AlertIdentity): JobSlowdown | undefined =>
    kind === "job_slow" ? slowdowns.get(subject) : undefined;
  return (a, b) => {
    const [first, second] = [slowdownOf(a), slowdownOf(b)];
    return first && second ? areRelated(first, second) : isDueTo(first, b) || isDueTo(second, a);
  };
}

function isDueTo(slowdown: JobSlowdown | undefined, { node, kind, subject }: AlertIdentity): boolean {
  const fault = slowdown?.cause?.fault;
  return fault?.node === node && fault.kind === kind && fault.subject === subject;
}

/** Jobs on different nodes can share their storage. */
function areRelated(a: JobSlowdown, b: JobSlowdown): boolean {
  if (a.cause?.kind !== b.cause?.kind || Math.abs(a.since - b.since) > togetherSeconds) return false;
  return a.cause?.kind === "data_loader" || a.cause?.node === b.cause?.node;
}
