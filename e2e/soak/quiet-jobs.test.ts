import { beforeAll, describe, expect, it } from "vitest";
import { habits, type JobHabits, type Stop, signs } from "../harness/quiet/job-habits.ts";
import { type JobScript, playBack, WatchedJob, witnessed } from "../harness/quiet/jobs.ts";

const { computes, generates, sleeps, spins } = signs;
const hang: Stop = { seconds: 7200, does: sleeps, others: spins };

type Case = readonly [name: string, script: JobScript<void>];

/** Declares one test per case. The cases run together, before the first test. */
function describeJobs(title: string, cases: readonly Case[]): void {
  describe(title, () => {
    let failures: unknown[] = [];
    beforeAll(async () => {
      failures = await WatchedJob.runAll<unknown>(
        cases.map(([, script]) => ({
          ...script,
          run: (job) =>
            script.run(job).then(
              () => undefined,
              (error) => error,
            ),
        })),
      );
    });
    for (const [index, [name]] of cases.entries())
      it(name, () => {
        if (failures[index] !== undefined) throw failures[index];
      });
  });
}

/** A job without pauses of its own, which first trains for this time. */
function trained(run: JobScript<void>["run"], seconds: number = 300): JobScript<void> {
  return { habits: { step: 1, stops: [] }, run: (job) => job.run(seconds).then(() => run(job)) };
}

async function expectPromptAlert(job: WatchedJob, stop: Stop = hang): Promise<void> {
  expect((await job.stop(stop))?.afterSeconds).toBeLessThanOrEqual(75);
}

function afterStop(stop: Stop, trainsSeconds: number): JobScript<void> {
  return trained(async (job) => {
    await job.stop(stop);
    await job.run(trainsSeconds);
    await expectPromptAlert(job);
  });
}

/** At least 1 hour, and long enough for 3 of each of the job's pauses. */
function cyclesSeconds({ step, start, stops }: JobHabits): number {
  const steps = 3 * Math.max(0, ...stops.map(({ every }) => every));
  const pauses = stops.reduce((sum, { every, seconds }) => sum + (steps / every) * seconds * 1.2, 0);
  return Math.max(3600, (start?.seconds ?? 0) + steps * step + pauses);
}

for (const [interval, settings, maxHours, trainedSeconds] of [
  ["the default", {}, 3, [300, 310, 320, 325]],
  ["the longest", { pollSeconds: 120 }, 1, [300, 365]],
] as const) {
  describeJobs(
    `at ${interval} nvidia-smi interval, no alert fires for a job with`,
    Object.entries(habits).map(([name, each]) => [
      name,
      {
        habits: { ...each, ...settings },
        run: async (job) => expect(await job.run(Math.min(maxHours * 3600, cyclesSeconds(each)))).toEqual([]),
      },
    ]),
  );

  describeJobs(
    `at ${interval} nvidia-smi interval, the verdict is correct, and a hang alerts within 75 s, if`,
    Object.entries(witnessed).flatMap(([name, row]) =>
      trainedSeconds.map((seconds): Case => {
        const script = playBack({ ...row, habits: { ...row.habits, ...settings } }, seconds);
        const run = async (job: WatchedJob): Promise<void> =>
          expect(await script.run(job)).toSatisfy((delay) => Number(delay) <= 75);
        return [`${name} after ${seconds} s`, { ...script, run }];
      }),
    ),
  );
}

describeJobs("a hang alerts", [
  ["before the GPUs have shown their usual power", trained(expectPromptAlert, 30)],
  [
    "although waiting GPUs draw much power, once 1 minute of steps has shown the usual power",
    trained((job) => expectPromptAlert(job, { seconds: 600, does: { ...spins, watts: 250 } }), 90),
  ],
  ["as promptly after a 10-minute evaluation", afterStop({ seconds: 600, does: generates }, 900)],
  ["as promptly right after an evaluation", afterStop({ seconds: 600, does: generates }, 20)],
  [
    "as promptly after one rank on another node computed metrics",
    afterStop({ seconds: 600, does: computes, others: spins }, 900),
  ],
  ["as promptly after a hang that cleared", afterStop({ ...hang, seconds: 100 }, 900)],
  ["as promptly after a busy pause of less than 1 minute", afterStop({ seconds: 55, does: computes }, 900)],
  [
    "within 5 minutes before the training loop, with its rank",
    {
      habits: { step: 1, stops: [], start: hang },
      run: async (job) =>
        expect(await job.run(300)).toEqual(["critical: job 4711 is stuck: rank 3 on gpu-1 has an idle GPU"]),
    },
  ],
  ...(["done", "evaluation"] as const).map(
    (phase): Case => [
      `within 5 minutes in the phase ${phase}`,
      trained(async (job) =>
        expect((await job.stop({ seconds: 300, phase, does: spins }))?.alert).toMatch(/^critical/),
      ),
    ],
  ),
]);

describeJobs("an earlier pause", [
  [
    "without activity allows one 3 times as long, hours later",
    trained(async (job) => {
      await job.stop({ ...hang, seconds: 50 });
      await job.run(7200);
      expect((await job.stop(hang))?.afterSeconds).toSatisfy(
        (seconds: number) => seconds > 130 && seconds < 165,
      );
    }),
  ],
  [
    "in a marked checkpoint allows another one, although it raised an alert",
    trained(async (job) => {
      const upload: Stop = { seconds: 400, phase: "checkpoint", does: sleeps };
      expect(await job.stop(upload)).not.toBeNull();
      await job.run(900);
      expect(await job.stop(upload)).toBeNull();
    }),
  ],
  [
    "with activity raises a warning after 30 minutes, and the next only after 3 times its length",
    trained(async (job) => {
      const metrics = { seconds: 3000, does: computes, others: spins };
      expect(await job.stop(metrics)).toEqual({
        alert: "warning: job 4711 is busy without progress: rank 3 on gpu-1 is computing on the CPU",
        afterSeconds: expect.closeTo(1820, -2),
      });
      expect(job.says).toMatch(/^May be stuck: busy, no step completed for 30 min/);
      expect(await job.run(7200)).toEqual([]);
      expect((await job.stop({ ...metrics, seconds: 10_000 }))?.afterSeconds).toBeCloseTo(9000, -3);
    }),
  ],
]);
