import * as fc from "fast-check";
import { expect, test } from "vitest";
import { actions } from "./actions.ts";
import { type Outcome, runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";
import type { Setup } from "./world/world.ts";

const step = (after: Step["after"], action: string, more: object = {}): Step => ({
  ...{ after, action, node: 0, count: 20, component: 0, reason: null },
  ...more,
});
const failing = [step(0, "breakNode"), step(0, "runShortJobs")];
const crashLeader = (after: Step["after"]): Step =>
  step(after, "crashLeader", { how: "killed", seconds: 20 });
const drains = { recovery: { node_failing_jobs: "act" } } as const;

async function run(steps: readonly Step[], setup: Partial<Setup> = {}): Promise<Outcome> {
  const outcome = await runScenario({
    setup: {
      ...{ nodes: 4, servers: 1, names: "exact", replicationLagSeconds: 0.1, hasRebootCommand: false },
      ...{ recovery: {}, ...setup },
    },
    steps,
    tailSeconds: 400,
  });
  expect(outcome.violation, outcome.timeline.join("\n")).toBeNull();
  return outcome;
}

test.each<[string, Step[], Partial<Setup>, string]>([
  ["is reported under its agent's name", failing, { nodes: 2, names: "qualified" }, "failing nodes"],
  [
    "keeps its alert after a failover",
    [...failing, crashLeader("notification")],
    { servers: 3 },
    "failing nodes",
  ],
  [
    "stays drained after a restart",
    [...failing, crashLeader("drain")],
    drains,
    "failing nodes that stay drained",
  ],
  [
    "is cleared by successful jobs",
    [...failing, step(200, "fixNode"), step(0, "runShortJobs")],
    {},
    "failing nodes that were cleared",
  ],
  [
    "is cleared by a resume, also for the next leader",
    [...failing, step("drain", "fixNode"), step(30, "scontrol"), crashLeader(30)],
    { ...drains, servers: 3 },
    "failing nodes that were cleared",
  ],
])("a node that fails job after job %s", async (_, steps, setup, situation) => {
  const { exercised, timeline } = await run(steps, setup);
  expect([...exercised.keys()], timeline.join("\n")).toContain(`12 Scheduler monitoring: ${situation}`);
});

test("a node is drained again if its undrain came too early", async () => {
  const { timeline } = await run([...failing, step("drain", "undrain"), step(30, "runShortJobs")], drains);
  expect(
    timeline.filter((line) => line.endsWith("  drain of gpu-a")),
    timeline.join("\n"),
  ).toHaveLength(2);
});

test.each<[string, Step[]]>([
  ["a broken array", [step(0, "runBrokenArray")]],
  ["a cluster-wide failure", [step(0, "breakCluster"), step(0, "runShortJobs")]],
  [
    "a lost GPU, even after it has returned",
    [step(0, "loseGpu"), step(0, "runShortJobs"), step(100, "recover", { index: 0 })],
  ],
])("no node is blamed for %s", async (_, steps) => {
  const { timeline } = await run(steps, drains);
  expect(timeline.join("\n")).not.toMatch(/consecutive jobs|drain of/);
});

test("random scenarios with failing nodes keep every guarantee", async () => {
  const names = "runShortJobs runShortJobs breakNode fixNode runBrokenArray undrain crashLeader stopLeader";
  const steps = fc.oneof(
    ...names
      .split(" ")
      .map((action) =>
        fc
          .tuple(fc.nat(200), actions[action]?.parameters ?? fc.constant({}))
          .map(([after, parameters]): Step => ({ after, action, ...parameters })),
      ),
  );
  const scenarios = fc.tuple(
    fc.array(steps, { minLength: 2, maxLength: 6 }),
    fc.constantFrom(1, 3),
    fc.boolean(),
  );
  for (const [others, servers, mayDrain] of await fc.sample(scenarios, {
    seed: 1,
    numRuns: 6,
  }))
    await run([...failing, ...others], { servers, ...(mayDrain && drains) });
});
