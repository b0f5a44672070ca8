import { TaskRunner } from "./task-runner.ts";

/** Runs all tasks of a feature on every `tick()`, regardless of their intervals. An uncaught error fails the test. */
export function createTestRunner(feature?: { addTasks(tasks: TaskRunner): void }): TaskRunner {
  let hours = 0;
  const error = (fields: unknown): never => {
    throw new Error("A periodic task failed.", { cause: fields });
  };
  const tasks = new TaskRunner({ error }, () => hours++ * 3_600_000);
  feature?.addTasks(tasks);
  return tasks;
}
