import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import { Controller } from "./controller.test.kit.ts";

/** After its first poll, with a full bucket. */
async function limited(parameters = "rl_enable"): Promise<Controller> {
  const getuid = vi.spyOn(process, "getuid").mockReturnValue(990);
  onTestFinished(() => getuid.mockRestore());
  const controller = new Controller();
  controller.config = `SlurmctldParameters = ${parameters}`;
  await controller.slurm.allocations();
  controller.now += 60;
  controller.takeQueries();
  return controller;
}

it("a poll waits for the tokens that safety reads have used, and they never wait", async () => {
  const controller = await limited();
  for (let read = 0; read < 10; read++) await controller.slurm.look("n1");
  const poll = controller.slurm.allocations();
  await controller.slurm.drains();
  for (let turn = 0; turn < 20; turn++) await nextTurn();
  expect(new Set(controller.takeQueries())).toEqual(new Set(["nodes"]));
  controller.now += 10;
  await poll;
  expect(controller.takeQueries()).toContain("states");
});

it.each([
  ["rl_enable", 2],
  ["rl_enable,rl_bucket_size=100,rl_refill_rate=10", 6],
  ["enable_configless", 6],
])("with %s, 3 new jobs cost %i queries", async (parameters, count) => {
  const controller = await limited(parameters);
  for (const id of [1, 2, 3]) controller.start(id);
  await controller.slurm.allocations();
  expect(controller.takeQueries().filter((query) => /^job|^gres/.test(query))).toHaveLength(count);
});

it("rechecks several nodes with one listing", async () => {
  const controller = await limited();
  await controller.slurm.recheckDrains(["n1", "n2"]);
  expect(controller.takeQueries()).toEqual(["nodes"]);
});

it.each([
  ["rl_enable", /^Slurm may be throttling this user \(rl_enable: bursts of 30 requests/],
  ["enable_configless", /^Slurm is not responding/],
])("with %s, a timeout is reported as %s", async (parameters, message) => {
  const controller = await limited(parameters);
  const timeout = vi.spyOn(AbortSignal, "timeout").mockReturnValue(AbortSignal.abort());
  onTestFinished(() => timeout.mockRestore());
  controller.onQuery = () => Promise.reject(new Error("aborted"));
  await expect(controller.slurm.drains()).rejects.toThrow(message);
});
