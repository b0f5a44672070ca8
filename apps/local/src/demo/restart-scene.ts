import { setTimeout as sleep } from "node:timers/promises";
import type { RequeueRecord } from "@ringrift/protocol/internal";
import { TrainingRun } from "../training-host/training-run.ts";
import { actor, type Scene, type Stage } from "./stage.ts";

const [node, name, gpus] = ["gpu-12", "mixtral-sft", 4];
const checkpointSteps = 20;
const seconds = { training: 32, queued: 30, resumed: 35 } as const;

/** Each round needs a new job, because a job is restarted at most 3 times. */
let lastJobId = 99_000;

/** Simulates only the job and Slurm. The leader decides on the restart, and runs scontrol. */
export const restartScene: Scene = {
  title: `${node}: job ${name} hangs, and its owner has opted in to automatic job restarts`,
  watch: `after 2 minutes, the job is restarted; its page and \`job ${name}\` show both attempts and the time lost`,
  seconds: 300,
  over: `job ${name} ended; automatic job restarts disabled again`,
  begin: (stage) => {
    stage.setRules({ requeue: "act" });
    return () => stage.setRules({});
  },
  follow: async (stage, signal) => {
    const { host } = actor(stage, 12);
    lastJobId += 1;
    const id = lastJobId;
    const batch = stage.slurm.submit(node, { id, name, gpus }, "ringrift:requeue=3");
    const launch = (stepsBefore: number): TrainingRun => {
      const run = new TrainingRun(gpus, { stepSeconds: 1, checkpointSteps, stepsBefore });
      batch.start();
      host.submit({ id, name, run, appends: true });
      return run;
    };
    let run = launch(2000);
    try {
      await sleep(seconds.training * 1000, undefined, { signal });
      run.holdUp(2);
      stage.say(`  rank 2 of job ${id} stalls after step ${run.step}`);
      await announceUntil("held", id, stage, signal);
      const time = new Date().toISOString().slice(0, 19);
      host.exit(
        id,
        `slurmstepd: error: *** JOB ${id} ON ${node} CANCELLED AT ${time} DUE TO JOB REQUEUE ***\n`,
      );
      batch.stop("PENDING");
      await announceUntil("released", id, stage, signal);
      await sleep(seconds.queued * 1000, undefined, { signal });
      const savedStep = run.step - (run.step % checkpointSteps);
      run = launch(savedStep);
      stage.say(`  job ${id} resumed from step ${savedStep}`);
      await sleep(seconds.resumed * 1000, undefined, { signal });
    } finally {
      run.isFinished = true;
      batch.stop("COMPLETED");
      host.exit(id, "");
    }
  },
};

/** Prints each new decision about the job, up to the given state. */
async function announceUntil(
  state: RequeueRecord["state"],
  id: number,
  stage: Stage,
  signal: AbortSignal,
): Promise<void> {
  let last = await stage.restartOf(id);
  while (last?.state !== state) {
    await sleep(1000, undefined, { signal });
    const record = (await stage.restartOf(id)) ?? last;
    if (record?.state !== last?.state) stage.say(`  ${record?.text}`);
    last = record;
  }
}
