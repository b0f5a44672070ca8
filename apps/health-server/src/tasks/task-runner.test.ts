import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { taskFamilies } from "./task-metrics.ts";
import { TaskRunner } from "./task-runner.ts";

const error = new Error("broken");
const log = { error: vi.fn() };
let tasks: TaskRunner;

beforeEach(() => {
  vi.useFakeTimers();
  log.error.mockClear();
  tasks = new TaskRunner(log, () => Date.now());
});
afterEach(() => void vi.useRealTimers());

function throwError(): never {
  throw error;
}

function metrics(task: string): Record<string, number> {
  return Object.fromEntries(
    taskFamilies(tasks.stats()).flatMap(({ name, samples }) =>
      samples
        .filter(({ labels }) => labels.task === task)
        .map(({ suffix = "", value }) => [name.replace("ringrift_task_", "") + suffix, value]),
    ),
  );
}

it("starts due tasks synchronously, in the order of registration", () => {
  const runs: string[] = [];
  tasks.every("slow", 2000, () => runs.push("slow"));
  tasks.every("fast", 1000, () => runs.push("fast"));
  tasks.start();
  expect(runs.splice(0)).toEqual(["slow", "fast"]);
  vi.advanceTimersByTime(2000);
  expect(runs.splice(0)).toEqual(["fast", "slow", "fast"]);
  // An early tick.
  tasks.tick();
  expect(runs).toEqual(["fast"]);
});

it.each([
  ["throws", throwError],
  ["rejects", () => Promise.reject(error)],
])("retries a task that %s, logs it every 5 minutes and keeps running the others", async (_, run) => {
  tasks.every("broken", 1000, run);
  tasks.every("other", 1000, () => undefined);
  tasks.start();
  await vi.advanceTimersByTimeAsync(300_000);
  expect(metrics("broken")).toMatchObject({ failures_total: 301, duration_seconds_count: 301 });
  expect(metrics("other")).toMatchObject({ failures_total: 0, duration_seconds_count: 301 });
  expect(log.error.mock.calls.map(([fields]) => fields)).toEqual([
    { task: "broken", failures: 1, err: error },
    { task: "broken", failures: 301, err: error },
  ]);
});

it("exposes a hung task, and neither overlaps it nor delays the others", async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const run = vi.fn(() => promise);
  const task = tasks.every("hung", 1000, run);
  tasks.every("other", 1000, () => undefined);
  tasks.start();
  await vi.advanceTimersByTimeAsync(9000);
  task.runNow();
  expect(run).toHaveBeenCalledOnce();
  expect(metrics("hung")).toMatchObject({ running_seconds: 9, duration_seconds_count: 0 });
  expect(metrics("other")).toMatchObject({ running_seconds: 0, duration_seconds_count: 10 });
  resolve();
  await vi.advanceTimersByTimeAsync(1000);
  expect(metrics("hung")).toMatchObject({
    running_seconds: 0,
    duration_seconds_sum: 9,
    duration_seconds_count: 2,
  });
});

it("counts a reported failure without logging it", () => {
  tasks.every("task", 1000, ({ reportFailure }) => reportFailure()).runNow();
  expect(metrics("task").failures_total).toBe(1);
  expect(log.error).not.toHaveBeenCalled();
});

it("rethrows the errors of an essential task only if they are consecutive", () => {
  const run = vi.fn<() => void>(throwError);
  tasks.every("essential", 1000, run, { fatalAfterErrors: 2 });
  tasks.tick();
  run.mockImplementationOnce(() => undefined);
  tasks.tick();
  tasks.tick();
  expect(() => tasks.tick()).toThrow(error);
});

it("starts and logs nothing after it is stopped", async () => {
  const run = vi.fn(() => Promise.reject(error));
  const task = tasks.every("task", 1000, run);
  tasks.start();
  tasks.stop();
  await vi.advanceTimersByTimeAsync(2000);
  task.runNow();
  expect(run).toHaveBeenCalledOnce();
  expect(log.error).not.toHaveBeenCalled();
  expect(vi.getTimerCount()).toBe(0);
});

it("rejects a duplicate name, which would hide a task's metrics", () => {
  tasks.every("task", 1000, () => undefined);
  expect(() => tasks.every("task", 1000, () => undefined)).toThrow("already registered");
});
