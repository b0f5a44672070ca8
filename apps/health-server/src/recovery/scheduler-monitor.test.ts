import type { AlertRow, Drain } from "@ringrift/protocol";
import { noRecovery, SchedulerError, type SchedulerReading } from "@ringrift/protocol/internal";
import type { SchedulerReader } from "@ringrift/scheduler/internal";
import { expect, it } from "vitest";
import type { LeaderTerm } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";
import { SchedulerMonitor } from "./scheduler-monitor.ts";

interface Given {
  readonly error?: Error;
  readonly isInUse?: boolean;
  readonly isInstalled?: boolean;
  readonly alerts?: readonly Partial<AlertRow>[];
  readonly drains?: readonly Partial<Drain>[];
  readonly afterSeconds?: number;
}

async function readingOf(given: Given): Promise<SchedulerReading | undefined> {
  const { error, isInUse = true, isInstalled = true, alerts = [], drains = [] } = given;
  let now = 0;
  const monitor = new SchedulerMonitor({
    overview: {
      isSettled: () => true,
      setRecovery: () => undefined,
      alerts: () => alerts as AlertRow[],
      recovery: () => ({ ...noRecovery, drains: drains as Drain[] }),
    },
    inventory: {
      allSchedulers: isInstalled ? [{ scheduler: "slurm" } as SchedulerReader] : [],
      unavailable: async () => (error ? Promise.reject(error) : new Map([["n1", "Kill task failed"]])),
      drainedGpus: async () => [],
      unresponsive: async () => new Set(["n1"]),
    },
    isInUse: () => isInUse,
    pollSeconds: 10,
    nowSeconds: () => now,
  });
  const term = { mayAct: () => true, onEnd: () => undefined } as unknown as LeaderTerm;
  const work = monitor.start("slurm", term, { reportFailure: () => undefined } as Task);
  now = given.afterSeconds ?? 0;
  await work.tick();
  return monitor.readings.get("slurm");
}

const error = new SchedulerError("timed out", { code: "SCHEDULER_FAILED" });
const denial = new SchedulerError("403", { code: "SCHEDULER_FAILED", isForbidden: true });
const alerts = [{ kind: "scheduler_unresponsive", subject: "scheduler:slurm" }];

it.each<[string, Given, string | undefined]>([
  ["fails", { error }, "unresponsive"],
  ["denies access", { error: denial }, "forbidden"],
  ["fails, but is not in use", { error, isInUse: false }, undefined],
  [
    "fails, and is known only by an earlier leader's alert",
    { error, isInUse: false, alerts },
    "unresponsive",
  ],
  ["has not been detected yet", { isInstalled: false }, undefined],
  ["has not been detected for 10 minutes", { isInstalled: false, afterSeconds: 600 }, "absent"],
])("the reading of a scheduler that %s", async (_, given, state) => {
  expect((await readingOf(given))?.state).toBe(state);
});

it.each([
  ["abcdefghjk", null],
  [null, "Kill task failed"],
])("a drain of alert %s whose reason is Slurm's own has the removal reason %s", async (alert, reason) => {
  expect(await readingOf({ drains: [{ node: "n1", alert }] })).toMatchObject({
    unavailable: new Map([["n1", reason]]),
  });
});

it("a reading of Slurm names the nodes that it cannot reach", async () => {
  expect(await readingOf({})).toMatchObject({ unresponsive: new Set(["n1"]) });
});
