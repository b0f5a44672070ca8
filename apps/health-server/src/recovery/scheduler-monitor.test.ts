import type { AlertRow, Drain, RecoveryMemory } from "@ringrift/protocol";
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
  readonly before?: readonly SchedulerReading[];
}

const nodes = { outOfService: [{ node: "n1", reason: "Kill task failed" }], unlisted: [] };
const before = [{ scheduler: "slurm", state: "listed", nodes }] as const;

async function readingOf(given: Given): Promise<SchedulerReading | undefined> {
  const { error, isInUse = true, isInstalled = true, alerts = [], drains = [] } = given;
  let now = 0;
  let memory: RecoveryMemory = { ...noRecovery, drains: drains as Drain[], readings: given.before };
  const monitor = new SchedulerMonitor({
    cluster: {
      isSettled: () => true,
      setRecovery: (next) => {
        memory = next;
      },
      alerts: () => alerts as AlertRow[],
      recovery: () => memory,
    },
    inventory: {
      allSchedulers: isInstalled ? [{ scheduler: "slurm" } as SchedulerReader] : [],
      serviceStates: async () => (error ? Promise.reject(error) : { ...nodes, drainedGpus: [] }),
    },
    isInUse: () => isInUse,
    pollSeconds: 10,
    nowSeconds: () => now,
  });
  const term = { mayAct: () => true, onEnd: () => undefined } as unknown as LeaderTerm;
  const work = monitor.start("slurm", term, { reportFailure: () => undefined } as Task);
  now = given.afterSeconds ?? 0;
  await work.tick();
  return memory.readings?.[0];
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
  ["only an earlier leader has detected", { isInstalled: false, before }, undefined],
  ["has not been detected for 10 minutes", { isInstalled: false, afterSeconds: 600 }, "absent"],
])("the reading of a scheduler that %s", async (_, given, state) => {
  expect((await readingOf(given))?.state).toBe(state);
});

it.each([
  ["abcdefghjk", true],
  [null, undefined],
])("a drain of alert %s whose reason Slurm has replaced is managed: %s", async (alert, isManaged) => {
  const reading = await readingOf({ drains: [{ node: "n1", alert }] });
  expect(reading?.nodes?.outOfService[0]?.isManaged).toBe(isManaged);
});

it("the last listing outlasts an outage", async () => {
  expect(await readingOf({ error, before })).toMatchObject({ state: "unresponsive", nodes });
});
