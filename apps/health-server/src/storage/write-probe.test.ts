import { setImmediate as nextTurn } from "node:timers/promises";
import { HistoryError, type HistoryErrorCode } from "@ringrift/history/internal";
import { expect, it } from "vitest";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { WriteProbe } from "./write-probe.ts";

const works = async (): Promise<void> => undefined;
const hangs = (): Promise<void> => new Promise(() => undefined);
const fails = (code: HistoryErrorCode) => (): Promise<void> =>
  Promise.reject(new HistoryError("", { code, nextStep: "" }));

it.each([
  ["a healthy disk", "working", {}],
  ["less free space than the reserve", "failing", { freeBytes: 63e6 }],
  ["a hung disk", "failing", { file: hangs, database: hangs }],
  ["an unwritable database", "failing", { database: fails("HISTORY_UNAVAILABLE") }],
  ["a slow query", "unknown", { database: hangs }],
  ["a query past its timeout", "unknown", { database: fails("HISTORY_TIMEOUT") }],
])("after a success, rates %s as %s", async (_, state, change) => {
  const world = { now: 1000, freeBytes: 64e6, file: works, database: works };
  const volume = { reserveBytes: 64e6, space: async () => world, probe: () => world.file() };
  const disk = { volume, history: { probe: works }, usage: { probe: () => world.database() } };
  const probe = new WriteProbe(disk as never, () => world.now);
  const tasks = createTestRunner(probe);
  for (; world.now < 1030; world.now += 1) {
    if (world.now === 1010) Object.assign(world, change);
    tasks.tick();
    await nextTurn();
  }
  expect(probe.state()).toBe(state);
});
