import { expect, it } from "vitest";
import { RequeueScene } from "./server-requeues.test.kit.ts";

it("keeps the tracked attempts when an older job list is read after a later evaluation", async () => {
  const scene = await RequeueScene.create();
  scene.slurm.read = async () => null;
  await scene.pass(20);
  const { overview } = scene.server;
  const snapshot = overview.jobTracker.snapshot();
  const tracked = (): unknown[] =>
    [...(snapshot.sources.cache?.jobs.values() ?? [])].map((job) => job.tracked);
  const { jobs } = snapshot.list(overview.fleet());
  await scene.pass(300);
  const [before] = tracked();
  expect(before).toMatchObject({ live: { phase: "hung" } });

  expect([...jobs]).toHaveLength(1);

  expect(tracked()[0]).toBe(before);
});
