import { amountText, arrayHeadline, taskGroupState } from "@ringrift/presentation/internal";
import type { JobArray } from "@ringrift/protocol/internal";
import { columnTable, signed, wrap } from "./table.ts";

/** The tasks of a job array by outcome. */
export function arrayScreen(array: JobArray): string {
  const { name, user, groups } = array;
  const { tone, title, text } = arrayHeadline(array);
  const owner = [name, `user ${user ?? "unknown"}`].filter(Boolean).join(", ");
  return [
    [wrap(signed(tone, title), 0), wrap(owner, 2), wrap(text, 2)].join("\n"),
    columnTable<JobArray["groups"][number]>(
      [
        { heading: "STATE", cell: (group) => signed(taskGroupState(group).tone, taskGroupState(group).text) },
        { heading: "TASKS", cell: ({ tasks }) => amountText(tasks) },
        { heading: "EXAMPLES", cell: ({ examples }) => examples.join(", ") },
        { heading: "CAUSE", cell: ({ cause }) => cause },
      ],
      groups,
    ),
    wrap(`Show a task with: ringrift job ${groups[0]?.examples[0]}`, 0),
  ].join("\n\n");
}
