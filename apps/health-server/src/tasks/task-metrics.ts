// core: pure

import type { MetricFamily } from "@ringrift/metrics";
import { counter, gauge } from "@ringrift/metrics/internal";
import type { TaskStats } from "./task-runner.ts";

export function taskFamilies(tasks: readonly TaskStats[]): MetricFamily[] {
  const perTask = (field: "failures" | "runningSeconds") =>
    tasks.map((task) => ({ labels: { task: task.name }, value: task[field] }));
  return [
    {
      name: "ringrift_task_duration_seconds",
      type: "summary",
      help: "Elapsed time of the completed runs of a periodic server task.",
      samples: tasks.flatMap(({ name, runs, totalSeconds }) => [
        { labels: { task: name }, suffix: "_sum", value: totalSeconds },
        { labels: { task: name }, suffix: "_count", value: runs },
      ]),
    },
    counter("ringrift_task_failures_total", "Failures of a periodic server task.", perTask("failures")),
    gauge(
      "ringrift_task_running_seconds",
      "Age of the current run of a periodic server task, or 0 if the task is idle.",
      perTask("runningSeconds"),
    ),
  ];
}
