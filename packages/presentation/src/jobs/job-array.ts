// core: pure

import type { JobArray, StateTone } from "@ringrift/protocol/internal";
import { amountText } from "../usage-report.ts";
import type { JobStateName } from "./job-state.ts";

type TaskGroup = Pick<JobArray["groups"][number], "outcome" | "state" | "tasks">;

interface ArrayCounts extends Pick<JobArray, "id" | "tasks" | "truncated"> {
  readonly groups: readonly TaskGroup[];
}

/** Only the group that combines the rare causes of failure has no state. */
export function taskGroupState({ outcome, state }: TaskGroup): JobStateName {
  return state ?? { tone: outcome === "failed" ? "critical" : "unknown", text: outcome };
}

/** Such as `Job array 7: 20 failed, 80 completed`, and what the counts cover. */
export function arrayHeadline({ id, tasks, groups, truncated }: ArrayCounts): {
  readonly tone: StateTone;
  readonly title: string;
  readonly text: string;
} {
  const counts = [...Map.groupBy(groups, (group) => taskGroupState(group).text)].map(
    ([name, own]) => `${amountText(own.reduce((sum, group) => sum + group.tasks, 0))} ${name}`,
  );
  const tones = groups.map((group) => taskGroupState(group).tone);
  const tone =
    (["critical", "warning", "unknown", "ok"] as const).find((each) => tones.includes(each)) ?? "unknown";
  const total = `${amountText(tasks)} ${tasks === 1 ? "task" : "tasks"} observed in the last 30 days. Pending tasks are not included.`;
  return {
    tone: truncated && tone === "ok" ? "unknown" : tone,
    title: `Job array ${id}: ${counts.join(", ")}`,
    text: truncated ? `${total} The counts are incomplete: only part of the history was searched.` : total,
  };
}
