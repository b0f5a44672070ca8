import { setTimeout as sleep } from "node:timers/promises";
import type { JobList } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { type SlowJobPlan, startSlowJobs } from "../harness/training/slow-jobs.ts";

/** Uses the default window, and 10 jobs for each of the two main causes. */
const isLong = process.env.SYSTEM_TEST_LONG === "1";
const windowSeconds = isLong ? 60 : 15;
const polling = { timeout: 600_000, interval: 2000 };

interface Case extends SlowJobPlan {
  readonly cause?: string;
}

const throttles = ["sw_thermal_slowdown", "sw_power_cap", "hw_slowdown", "applications_clocks_setting"];
const harmless = [
  "nothing",
  "larger-batch",
  "loader-heavy-batch",
  "checkpoints",
  "marked-evaluation",
  "unmarked-evaluation",
  "watched-evaluation",
  "short-watched-evaluation",
  "evaluation-with-gradients",
];
const cases: readonly Case[] = [
  ...Array.from({ length: isLong ? 10 : 2 }, (_, index) => [
    { change: "loader", cause: "data_loader", rank: (index * 3) % 4 },
    {
      change: "clock",
      cause: "gpu_throttled",
      rank: (index + 2) % 4,
      throttle: throttles[index % 4] ?? "",
      isUnmodified: index % 3 === 0,
    },
  ]).flat(),
  { change: "all-loaders", cause: "data_loader" },
  { change: "contention", cause: "cpu_contention", rank: 1 },
  { change: "quota", cause: "cpu_quota", rank: 2 },
  ...harmless.map((change) => ({ change })),
  ...(isLong ? ["larger-batch", "checkpoints"] : []).map((change) => ({ change, isUnmodified: true })),
].map((one, index) => ({ ...one, id: String(8100 + index) }));

it("slow DDP jobs alert with their rank and cause until they recover, and harmless changes never alert", async () => {
  const settings = isLong ? {} : { RINGRIFT_JOB_SPEED_WINDOW: String(windowSeconds) };
  const { server, nodeOf, setChanged, stop } = await startSlowJobs(cases, isLong ? 1 : 0.4, settings);
  onTestFinished(stop);
  const get = async <T>(path: string): Promise<T> =>
    (await (await fetch(`${server}/v1/${path}`)).json()) as T;
  const seen = cases.map((job) => ({ job, causes: new Set<string>(), alertedAt: null as number | null }));

  /** Records every cause and alert, however briefly it is shown. */
  async function look(): Promise<Record<"unmeasured" | "alerting" | "missed", string[]>> {
    const [{ jobs }, { alerts }] = await Promise.all([get<JobList>("jobs"), get<AlertList>("alerts")]);
    const [unmeasured, alerting]: [string[], string[]] = [[], []];
    for (const one of seen) {
      const { id } = one.job;
      const speed = jobs.find((job) => job.id === id)?.progress?.speed;
      if (!speed) unmeasured.push(id);
      if (speed?.cause) one.causes.add(`${speed.cause.kind} ${speed.cause.rank} ${speed.cause.node}`);
      if (!alerts.some(({ kind, subject }) => kind === "job_slow" && subject === `job:slurm:${id}`)) continue;
      alerting.push(id);
      one.alertedAt ??= Date.now();
    }
    const missed = seen.flatMap(({ job, alertedAt }) => (job.cause && alertedAt === null ? job.id : []));
    return { unmeasured, alerting, missed };
  }

  await expect.poll(look, polling).toMatchObject({ unmeasured: [] });
  setChanged(true);
  const changedAt = Date.now();
  const secondsTo = (at: number): number => Math.round((at - changedAt) / 1000);
  // Harmless changes last long enough to alert, too.
  while (secondsTo(Date.now()) < ((await look()).missed.length > 0 ? 420 : 5 * windowSeconds + 45))
    await sleep(polling.interval);
  for (const { job, causes, alertedAt } of seen)
    console.log(
      job.id,
      job.change,
      [...causes],
      alertedAt ? `alert after ${secondsTo(alertedAt)} s` : "no alert",
    );
  setChanged(false);
  const restoredAt = Date.now();
  await expect.poll(look, polling).toMatchObject({ alerting: [] });
  console.log(`All alerts resolved within ${Math.round((Date.now() - restoredAt) / 1000)} s`);

  for (const { job, causes, alertedAt } of seen) {
    const place = job.rank === undefined ? "null null" : `${job.rank} ${nodeOf(job, job.rank)}`;
    expect
      .soft([[...causes], alertedAt !== null], `${job.id} ${job.change}`)
      .toEqual(job.cause ? [[`${job.cause} ${place}`], true] : [[], false]);
  }
}, 2_400_000);
