import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Controller } from "./controller.test.kit.ts";

/** Takes a usage sample after this time. Returns `node:job:GPUs` entries, and the queries for job details. */
async function sample(controller: Controller, seconds = 10): Promise<{ held: string[]; queries: string[] }> {
  controller.now += seconds;
  const found = await controller.slurm.allocations();
  const held = [...(found.isConnected ? found.nodes : [])].flatMap(([name, { jobs }]) =>
    jobs.map(({ job, gpus }) => `${name}:${job.id}:${gpus}`),
  );
  return { held: held.sort(), queries: controller.takeQueries().filter((query) => /^job|^gres/.test(query)) };
}

function startJobs(controller: Controller, first: number, count: number): void {
  for (let id = first; id < first + count; id += 1) controller.start(id);
}

it("downloads the queue at startup and after very many changes, and otherwise reads only changed jobs", async () => {
  const controller = new Controller();
  startJobs(controller, 1, 30);
  expect((await sample(controller)).queries).toEqual(["job all", "gres all"]);
  expect((await sample(controller)).queries).toEqual([]);
  controller.jobs.delete(1);
  controller.start(2, { state: "SUSPENDED" });
  controller.start(31, { gpus: 2 });
  const { held, queries } = await sample(controller);
  expect([held.length, queries]).toEqual([30, ["job 2", "job 31", "gres 31"]]);
  startJobs(controller, 100, 101);
  expect((await sample(controller)).queries).toEqual(["job all", "gres all"]);
});

it("queries a hidden job once", async () => {
  const controller = new Controller();
  controller.start(1, { isHidden: true });
  expect([(await sample(controller)).queries, (await sample(controller)).queries]).toEqual([["job 1"], []]);
});

it("follows starts, ends and a requeue between two samples", async () => {
  const node = fc.constantFrom("n1", "n2");
  const step = fc.record({
    starts: fc.array(node, { maxLength: 2 }),
    end: fc.nat(8),
    requeue: fc.nat(4),
    node,
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 4 }), async (steps) => {
      const controller = new Controller();
      let next = 0;
      for (const { starts, end, requeue, node } of steps) {
        for (const name of starts) controller.start(next++, { node: name });
        controller.jobs.delete(end);
        if (controller.jobs.has(requeue)) controller.start(requeue, { node });
        const actual = Array.from(controller.jobs, ([id, job]) => `${job.node}:${id}:1`);
        expect((await sample(controller)).held).toEqual(actual.sort());
      }
    }),
    { seed: 1, numRuns: 40 },
  );
});

it.each([true, false])(
  "notices two jobs that swapped nodes (at once if the nodes were idle: %s)",
  async (wasIdle) => {
    const controller = new Controller();
    controller.start(1);
    controller.start(2, { node: "n2" });
    await sample(controller);
    controller.start(1, { node: "n2" });
    controller.start(2);
    if (wasIdle) for (const node of Object.values(controller.nodes)) node.lastBusy += 1;
    else await sample(controller, 600);
    expect((await sample(controller)).held).toEqual(["n1:2:1", "n2:1:1"]);
  },
);

it("shares the job list between usage and drains", async () => {
  const controller = new Controller();
  controller.nodes.n1.state = "MIXED+DRAIN";
  controller.start(1);
  await sample(controller);
  controller.now += 10;
  expect(await controller.slurm.drains()).toMatchObject([{ jobIds: ["1"] }]);
  expect(controller.takeQueries()).toEqual(["nodes"]);
});

it("without allocations, queries jobs only until the drained nodes are empty", async () => {
  const controller = new Controller(false);
  const poll = async (state: string): Promise<string[]> => {
    controller.now += 600;
    controller.nodes.n1.state = state;
    await controller.slurm.drains();
    return controller.takeQueries();
  };
  controller.start(1);
  expect(await poll("MIXED")).toEqual(["nodes"]);
  expect(await poll("MIXED+DRAIN")).toEqual(["nodes", "states", "job 1"]);
  controller.jobs.clear();
  expect(await poll("IDLE+DRAIN")).toEqual(["nodes", "states"]);
  expect(await poll("IDLE+DRAIN")).toEqual(["nodes"]);
});

it("old Slurm is polled once a minute or when a node changes, and less often if that is slow", async () => {
  const controller = Object.assign(new Controller(), { version: 22 });
  await sample(controller);
  expect((await sample(controller, 50)).queries).toEqual([]);
  expect((await sample(controller)).queries).toEqual(["job all"]);
  controller.bulkSeconds = 4;
  controller.start(1);
  expect((await sample(controller)).queries).toEqual(["job all", "gres 1"]);
  controller.start(2);
  expect(await sample(controller, 110)).toEqual({ held: ["n1:1:1"], queries: [] });
  expect((await sample(controller)).held).toHaveLength(2);
});

it("backs off after a bulk query has timed out, and reports the failure meanwhile", async () => {
  const controller = Object.assign(new Controller(), { version: 22 });
  await sample(controller);
  controller.bulkSeconds = 30;
  controller.onQuery = (query) => query === "job all" && Promise.reject(new Error("timed out"));
  await expect(sample(controller, 60)).rejects.toThrow("timed out");
  controller.onQuery = () => undefined;
  await expect(sample(controller)).rejects.toThrow("timed out");
  expect((await sample(controller, 300)).queries).toEqual(["job all", "job all"]);
});
