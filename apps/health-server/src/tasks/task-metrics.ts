// core: pure
import type { MetricFamily } from "@ringrift/metrics";
import type { TaskStats } from "./task-runner.ts";

export function taskFamilies(tasks: readonly TaskStats[]): MetricFamily[] {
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
    {
      name: "ringrift_task_failures_total",
      type: "counter",
      help: "Failures of a periodic server task.",
      samples: tasks.map(({ name, failures }) => ({ labels: { task: name }, value: failures })),
    },
    {
      name: "ringrift_task_running_seconds",
      type: "gauge",
      help: "Age of the current run of a periodic server task, or 0 if the task is idle.",
      samples: tasks.map(({ name, runningSeconds }) => ({ labels: { task: name }, value: runningSeconds })),
    },
  ];
}
