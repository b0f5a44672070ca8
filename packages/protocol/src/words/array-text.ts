// core: pure
import type { JobOwner } from "../messages/node-job.ts";
import type { StateTone } from "./state-text.ts";
import { amountText } from "./usage-text.ts";

/** In display order. */
export const arrayOutcomes = [
  "failed",
  "stuck",
  "preempted",
  "canceled",
  "unknown",
  "running",
  "completed",
] as const;
export type ArrayOutcome = (typeof arrayOutcomes)[number];

export const arrayOutcomeTones: Readonly<Record<ArrayOutcome, StateTone>> = {
  failed: "critical",
  stuck: "critical",
  preempted: "warning",
  canceled: "unknown",
  unknown: "unknown",
  running: "ok",
  completed: "ok",
};

/** The ID of the array that a task belongs to. */
export function arrayIdOf({ arrayId }: Pick<JobOwner, "arrayId">): string | undefined {
  return arrayId?.split("_")[0];
}

interface ArrayCounts {
  readonly id: string;
  readonly tasks: number;
  readonly groups: readonly { readonly outcome: ArrayOutcome; readonly tasks: number }[];
  readonly truncated: boolean;
}

/** Such as `Job array 7: 20 failed, 80 completed`, and what the counts cover. */
export function arrayHeadline({ id, tasks, groups, truncated }: ArrayCounts): {
  readonly tone: StateTone;
  readonly title: string;
  readonly text: string;
} {
  const counts = arrayOutcomes.flatMap((outcome) => {
    const count = groups.reduce((sum, group) => sum + (group.outcome === outcome ? group.tasks : 0), 0);
    return count === 0 ? [] : `${amountText(count)} ${outcome}`;
  });
  const tone = arrayOutcomeTones[groups[0]?.outcome ?? "unknown"];
  const total = `${amountText(tasks)} ${tasks === 1 ? "task" : "tasks"} observed in the last 30 days. Pending tasks are not included.`;
  return {
    tone: truncated && tone === "ok" ? "unknown" : tone,
    title: `Job array ${id}: ${counts.join(", ")}`,
    text: truncated ? `${total} The counts are incomplete: only part of the history was searched.` : total,
  };
}

/** The ID that selects only this job. One task of an array shares its job ID with the array. */
export function singleJobId(job: Pick<JobOwner, "id" | "arrayId">): string {
  return (arrayIdOf(job) === job.id ? job.arrayId : undefined) ?? job.id;
}
