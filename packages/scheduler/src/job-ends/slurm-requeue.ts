// core: pure

/** See `NodeRun.requeue`. Undefined means unknown. */
export type RequeueTarget = string | null | undefined;

export const requeueColumns = "JobArrayID:48,BatchFlag:8,Requeue:8";

export function parseRequeueTarget([target = "", batchFlag, requeue]: readonly string[]): RequeueTarget {
  if (requeue === undefined) return undefined;
  // BatchFlag grows with each launch. A component of a heterogeneous job, `7+1`, cannot be requeued alone.
  return Number(batchFlag) > 0 && requeue === "1" && /^\d+(?:_\d+)?$/.test(target) ? target : null;
}
