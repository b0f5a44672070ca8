import { setTimeout as sleep } from "node:timers/promises";
import { TrainingRun } from "../training-host/training-run.ts";
import type { Scene } from "./stage.ts";

/** Its steps are short, so that each of the demo's speed windows has enough of them. */
const run: TrainingRun = new TrainingRun(8, {
  stepSeconds: 0.4,
  checkpointSteps: 4500,
  stepsBefore: 432_100,
});
export const slowJob: { id: number; name: string; run: TrainingRun } = { id: 88_118, name: "vit-large", run };
const shownSeconds = 40;

export const slowScene: Scene = {
  title: `Job ${slowJob.id}: the data loader of rank 3 on gpu-11 slows down`,
  watch: "after about 2 minutes, the dashboard reports the job as slow and identifies rank 3",
  seconds: 240,
  over: "data loader back to its usual speed",
  begin: () => () => run.delayLoader(3, 0),
  follow: async (stage, signal) => {
    // The servers first have to learn the usual speed.
    while (!(await stage.speedOf(slowJob.id))) await sleep(1000, undefined, { signal });
    run.delayLoader(3, 0.25);
    while (!(await stage.speedOf(slowJob.id))?.cause) await sleep(1000, undefined, { signal });
    await sleep(shownSeconds * 1000, undefined, { signal });
  },
};
