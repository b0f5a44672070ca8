import { waitFor } from "@ringrift/e2e/program";
import { habits } from "@ringrift/e2e/quiet/job-habits";
import { playBack, WatchedJob, witnessed } from "@ringrift/e2e/quiet/jobs";
import { startTraining, type Training } from "@ringrift/e2e/training";
import { withWatch } from "@ringrift/e2e/training/watch-cases";
import type { JobRow } from "@ringrift/protocol";
import { type Figure, median } from "../figure.ts";

/** How a rank hangs: by a signal, or while it gets its next batch. */
const hangs = ["stop", "lock", "pipe", "sleep 10000", "loop", "disk"] as const;
const ranks = 4;

/** Hangs of real trainings until they are told, with their rank; and false alarms. */
export async function run(): Promise<Figure[]> {
  const all = await hangTogether();
  const seconds = all.map(({ toldSeconds }) => toldSeconds);
  const right = all.filter(({ rank, hung }) => rank === hung).length;
  const wrong = all.filter(({ rank, hung }) => rank !== hung && rank !== null).length;
  const note = `${all.length} hangs: each of ${ranks} ranks in ${hangs.length} ways`;
  console.error("  1 simulated day of training jobs");
  const alarms = await WatchedJob.runAll(
    Object.values(habits).map((each, index) => ({
      habits: each,
      seed: index + 1,
      run: (job) => job.run(86_400),
    })),
  );
  const delays = await WatchedJob.runAll(Object.values(witnessed).map((row) => playBack(row, 300)));
  const wrongRows = delays.filter((delay) => !(Number(delay) <= 75));
  const rows = Object.keys(witnessed).length;
  return [
    { name: "stuck_run_told_seconds", unit: "s", value: median(seconds), runs: seconds },
    { name: "right_rank_named", unit: "%", value: (100 * right) / all.length, note },
    { name: "wrong_rank_named", unit: "%", value: (100 * wrong) / all.length, note },
    { name: "witness_rows_right", unit: `of ${rows}`, value: rows - wrongRows.length },
    {
      name: "false_alarms_in_24_hours",
      unit: "",
      value: alarms.flat().length,
      note: `of ${Object.keys(habits).length} jobs`,
    },
  ];
}

interface Hang {
  /** After the last step of the job. */
  readonly toldSeconds: number;
  readonly hung: number;
  /** The one that was named. */
  readonly rank: number | null;
}

/** Lets each rank hang in each way, in as many jobs at the same time. */
async function hangTogether(): Promise<readonly Hang[]> {
  return await withWatch(async ({ folder, runs, server }) => {
    const trainings = new Map<string, Training>();
    const rowsOf = async (): Promise<readonly JobRow[]> => {
      const answer = await fetch(`${server}/v1/jobs`);
      return ((await answer.json()) as { readonly jobs: readonly JobRow[] }).jobs;
    };
    try {
      for (let index = 0; index < hangs.length * ranks; index += 1)
        trainings.set(`job-${index}`, await startTraining(folder, `job-${index}`, runs));
      const areMoving = async (): Promise<true | null> => {
        const moving = (await rowsOf()).filter(({ progress }) => (progress?.step ?? 0) > 5);
        return moving.length === trainings.size ? true : null;
      };
      await waitFor("all jobs to make progress", areMoving, undefined, 400_000);
      const hungRanks = new Map<string, number>();
      for (const [index, [name, training]] of [...trainings].entries()) {
        const rank = Math.floor(index / hangs.length);
        hungRanks.set(name, rank);
        const hang = hangs[index % hangs.length] ?? "stop";
        if (hang === "stop") training.signal(rank, "SIGSTOP");
        else training.fault(rank, "load", hang);
      }
      const told = new Map<string, Hang>();
      await waitFor("all jobs to be reported as stuck", async () => {
        for (const { name, progress } of await rowsOf()) {
          if (progress?.motion !== "stuck" || told.has(name)) continue;
          const toldSeconds = Date.now() / 1000 - (progress.stepAt ?? 0);
          told.set(name, {
            toldSeconds,
            hung: hungRanks.get(name) ?? -1,
            rank: progress.heldUpBy?.rank ?? null,
          });
        }
        return told.size === trainings.size ? true : null;
      });
      return [...told.values()];
    } finally {
      await Promise.all([...trainings.values()].map(async (training) => await training.end()));
    }
  });
}
