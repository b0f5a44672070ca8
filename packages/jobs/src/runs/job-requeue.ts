// core: pure

import type { NodeRun } from "@ringrift/protocol";
import { valuesOf } from "./values-of.ts";

/** How to requeue a Slurm job. Without a target, no command is known to be both allowed and safe. */
export type JobRequeue = NonNullable<NodeRun["requeue"]>;

/**
 * Combines the reports of a job's nodes. The numeric ID of an array's last task addresses the whole array,
 * so that ID is used only if an agent confirms it.
 */
export function jobRequeue(runs: readonly NodeRun[]): JobRequeue {
  const reports = valuesOf(runs, ({ requeue }) => requeue);
  const targets = runs.map(({ requeue, arrayId }) => (requeue === undefined ? arrayId : requeue.target));
  const target = targets.find((each) => each?.includes("_")) ?? reports[0]?.target ?? null;
  return {
    target: targets.includes(null) ? null : target,
    ...requeueSafety(runs),
  };
}

type Safety = Omit<JobRequeue, "target">;

/** The UID is known only if every node reports the same one. */
export function requeueSafety(parts: readonly { readonly requeue?: Safety | undefined }[]): Safety {
  const reports = valuesOf(parts, ({ requeue }) => requeue);
  const [uid, ...others] = new Set(parts.map(({ requeue }) => requeue?.uid));
  return {
    appends: reports.length > 0 && reports.every(({ appends }) => appends),
    ...(uid !== undefined && others.length === 0 && { uid }),
  };
}
