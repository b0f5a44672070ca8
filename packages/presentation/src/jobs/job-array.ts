// core: pure

import type { StateTone } from "@ringrift/protocol";
import { type ArrayOutcome, arrayOutcomes } from "@ringrift/protocol/internal";
import { amountText } from "../usage-report.ts";

export const arrayOutcomeTones: Readonly<Record<ArrayOutcome, StateTone>> = {
  failed: "critical",
  stuck: "critical",
  preempted: "warning",
  canceled: "unknown",
  unknown: "unknown",
  running: "ok",
  completed: "ok",
};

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
