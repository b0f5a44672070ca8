import { describe, expect, it } from "vitest";
import { habits, type Stop, signs } from "../harness/quiet/job-habits.ts";
import { playBack, WatchedJob, witnessed } from "../harness/quiet/jobs.ts";

const { computes, generates, sleeps, spins } = signs;
const hang: Stop = { seconds: 7200, does: sleeps, others: spins };

function trained(seconds = 300): WatchedJob {
  const job = new WatchedJob({ step: 1, stops: [] });
  job.run(seconds);
  return job;
}

it.each(Object.entries(habits))("a training with %s raises no alarm", (_, habit) => {
  expect(new WatchedJob(habit).run(3 * 3600)).toEqual([]);
});

describe.each(Object.entries(witnessed))("where %s", (_, row) => {
  it("people are told so, a hang within 75 s, whenever nvidia-smi was last asked", () => {
    for (const seconds of [300, 310, 320, 325])
      expect(playBack(row, seconds)).toSatisfy((told) => Number(told) <= 75);
  });
});

describe("at the longest nvidia-smi interval", () => {
  const pollSeconds = 120;

  it.each(Object.entries(habits))("a training with %s raises no alert", (_, habit) => {
    expect(new WatchedJob({ ...habit, pollSeconds }).run(3600)).toEqual([]);
  });

  it.each(Object.entries(witnessed))("the verdict is as prompt when %s", (_, row) => {
    for (const seconds of [300, 365])
      expect(playBack({ ...row, habits: { ...row.habits, pollSeconds } }, seconds)).toSatisfy(
        (delay) => Number(delay) <= 75,
      );
  });
});

describe("a hang", () => {
  it("is told where the GPUs have not trained long enough to show their usual power", () => {
    expect(trained(30).stop(hang)?.afterSeconds).toBeLessThanOrEqual(75);
  });

  it("is told where GPUs that wait need much power, once a minute of steps has shown the usual one", () => {
    expect(
      trained(90).stop({ seconds: 600, does: { ...spins, watts: 250 } })?.afterSeconds,
    ).toBeLessThanOrEqual(75);
  });

  it.each([
    ["an evaluation of 10 min", { seconds: 600, does: generates }],
    ["metrics of one rank on another node", { seconds: 600, does: computes, others: spins }],
    ["a hang that went away", { ...hang, seconds: 100 }],
  ])("is told as soon as ever after %s", (_, stop) => {
    const job = trained();
    job.stop(stop);
    job.run(900);
    expect(job.stop(hang)?.afterSeconds).toBeLessThanOrEqual(75);
  });

  it("is told as soon where the evaluation was just before it", () => {
    const job = trained();
    job.stop({ seconds: 600, does: generates });
    job.run(20);
    expect(job.stop(hang)?.afterSeconds).toBeLessThanOrEqual(75);
  });

  it("outside of the loop is told within 5 minutes, with its rank", () => {
    const job = new WatchedJob({ step: 1, stops: [], start: hang });
    expect(job.run(300)).toEqual(["critical: job 4711 is stuck: rank 3 on gpu-1 has an idle GPU"]);
    expect(trained().stop({ seconds: 300, phase: "done", does: spins })?.alert).toMatch(/^critical/);
  });

  it("in a marked evaluation is told within 5 minutes", () => {
    expect(trained().stop({ seconds: 300, phase: "evaluation", does: spins })?.alert).toMatch(/^critical/);
  });
});

describe("what a run once did", () => {
  it("without any work, it may do for 3 times as long, hours later", () => {
    const job = trained();
    job.stop({ ...hang, seconds: 50 });
    job.run(7200);
    expect(job.stop(hang)?.afterSeconds).toSatisfy((seconds: number) => seconds > 130 && seconds < 165);
  });

  it("in a marked checkpoint, it may do again although that was told", () => {
    const job = trained();
    const upload: Stop = { seconds: 400, phase: "checkpoint", does: sleeps };
    expect(job.stop(upload)).not.toBeNull();
    job.run(900);
    expect(job.stop(upload)).toBeNull();
  });

  it("with work for less than a minute gives a hang no more time", () => {
    const job = trained();
    job.stop({ seconds: 55, does: computes });
    job.run(900);
    expect(job.stop(hang)?.afterSeconds).toBeLessThanOrEqual(75);
  });

  it("with work is a warning after 30 minutes, and then only after 3 times as long", () => {
    const job = trained();
    const metrics = { seconds: 3000, does: computes, others: spins };
    expect(job.stop(metrics)).toEqual({
      alert: "warning: job 4711 is busy without progress: rank 3 on gpu-1 is computing on the CPU",
      afterSeconds: expect.closeTo(1820, -2),
    });
    expect(job.says).toMatch(/^May be stuck: busy, no step completed for 30 min/);
    expect(job.run(7200)).toEqual([]);
    expect(job.stop({ ...metrics, seconds: 10_000 })?.afterSeconds).toBeCloseTo(9000, -3);
  });
});
