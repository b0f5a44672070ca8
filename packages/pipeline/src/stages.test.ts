import { describe, expect, it } from "vitest";
import { createStages } from "./stages.ts";

const hour = 3600;

describe("a stage", () => {
  it("is overdue strictly past its limit since its step last advanced", () => {
    const stages = createStages();
    stages.record("training", { step: 1 }, 0);
    stages.record("training", { step: 1 }, 10 * hour);
    expect(stages.reports(24 * hour)[0]?.state).toBe("healthy");
    expect(stages.reports(24 * hour + 1)[0]).toMatchObject({ state: "degraded", limitSeconds: 24 * hour });
    stages.record("training", { step: 2 }, 25 * hour);
    expect(stages.state(25 * hour)).toBe("healthy");
  });

  it("is overdue when its data is old by the content's time, though reports keep coming", () => {
    const stages = createStages();
    stages.record("data_sync", { success: true, newestDataAt: 0 }, 9 * hour);
    expect(stages.reports(9 * hour)[0]?.reason).toContain("newest data 9 h ago");
  });

  it("is unknown while its reports carry no signal, and overdue once that lasted past the limit", () => {
    const stages = createStages();
    stages.record("selfplay", { state: "warming up" }, 0);
    expect(stages.state(1)).toBe("healthy");
    expect(stages.reports(1)[0]?.state).toBe("unknown");
    expect(stages.reports(7 * hour)[0]?.state).toBe("degraded");
  });

  it("does not count a failure as success", () => {
    const stages = createStages();
    stages.record("evaluation", { success: false }, 0);
    expect(stages.reports(1)[0]?.successAgeSeconds).toBeNull();
  });

  it("is unknown while its source does not answer, however old its last signal, until the next one", () => {
    const stages = createStages([{ name: "exports", limitHours: 1, from: { folder: "/exports" } }]);
    stages.record("exports", { newestDataAt: 0 }, 0);
    stages.setUnclear("exports", "the folder is not responding", 9 * hour);
    expect(stages.reports(9 * hour)[0]).toMatchObject({
      state: "unknown",
      reason: "the folder is not responding",
      dataAgeSeconds: 9 * hour,
      source: "folder /exports",
    });
    stages.record("exports", { newestDataAt: 9 * hour }, 9 * hour);
    expect(stages.state(9 * hour)).toBe("healthy");
  });

  it("keeps its last failure and the jobs that reported it, also over a restart", () => {
    const before = createStages();
    const job = (id: string) => ({ kind: "slurm", id, name: "", user: null }) as const;
    before.record("training", { success: false, error: "out of memory" }, 0, job("1"));
    before.record("training", { success: true }, 60, job("2"));
    before.record("training", { success: true }, 60, job("1"));
    expect(createStages(undefined, before.memory()).reports(90)[0]).toMatchObject({
      failure: { text: "out of memory", ageSeconds: 90 },
      jobs: [{ id: "1" }, { id: "2" }],
    });
  });

  it("forgets the signals of a source that it no longer has, and only those", () => {
    const stages = createStages();
    stages.record("training", { step: 1 }, 0);
    stages.record("data_sync", { success: true }, 0);
    stages.define([
      { name: "training", limitHours: 1, from: { folder: "/checkpoints" } },
      { name: "data_sync", limitHours: 1 },
    ]);
    expect(stages.reports(60)).toMatchObject([{ stage: "data_sync", successAgeSeconds: 60 }]);
  });

  it("that is not defined is refused with the names of the defined ones", () => {
    expect(() => createStages().record("trainnig", { step: 1 }, 0)).toThrow(/"trainnig".*training/);
  });
});

describe("the progress of a stage", () => {
  it("is that of its slowest rank", () => {
    const stages = createStages();
    const rank = (rank: number, step: number, hours: number): void =>
      stages.record("training", { step, rank }, hours * hour);
    for (let at = 0; at <= 30; at += 0.5) {
      rank(0, at * 10, at);
      rank(1, 391, at);
    }
    expect(stages.reports(30 * hour)[0]).toMatchObject({ state: "degraded", progressAgeSeconds: 30 * hour });
    rank(1, 392, 30);
    expect(stages.state(30 * hour)).toBe("healthy");
  });

  it("ends when ranks that name no number report the same steps in turn", () => {
    const stages = createStages();
    for (let at = 0; at <= 30; at += 0.25)
      for (const step of [390, 391]) stages.record("training", { step }, at * hour);
    expect(stages.state(30 * hour)).toBe("degraded");
  });

  it("is not held up by a rank that no longer reports", () => {
    const stages = createStages([{ name: "labelling", limitHours: 1 }]);
    stages.record("labelling", { step: 5, rank: 1 }, 0);
    for (let at = 0; at <= 2; at += 0.1) stages.record("labelling", { step: at, rank: 0 }, at * hour);
    expect(stages.state(2 * hour)).toBe("healthy");
  });

  it("is no newer after a restart of the agent at the same step", () => {
    const before = createStages();
    before.record("training", { step: 7 }, 0);
    const after = createStages(undefined, before.memory());
    after.record("training", { step: 7 }, hour);
    expect(after.reports(hour)[0]?.progressAgeSeconds).toBe(hour);
  });
});

describe("the pipeline", () => {
  it("is unknown without any report, degraded with one stage overdue, unhealthy with two", () => {
    const stages = createStages();
    expect(stages.state(0)).toBe("unknown");
    stages.record("selfplay", { step: 1 }, 0);
    stages.record("data_sync", { success: true }, 0);
    expect(stages.state(7 * hour)).toBe("degraded");
    expect(stages.state(9 * hour)).toBe("unhealthy");
  });
});

it("the last step and the last loss each have their own age, also after a restart", () => {
  const stages = createStages();
  stages.record("training", { step: 1200, loss: "nan" }, 1000);
  stages.record("training", { step: 1300 }, 1060);
  stages.record("training", { success: true }, 1090);
  expect(createStages(undefined, stages.memory()).reports(1100)).toMatchObject([
    { step: { value: 1300, ageSeconds: 40 }, loss: { value: "NaN", ageSeconds: 100 } },
  ]);
});

describe("a trainer's report", () => {
  const now = 1_700_000_000;

  it("is refused when its data lies in the future, as milliseconds do", () => {
    const stages = createStages();
    expect(() => stages.record("training", { newestDataAt: now * 1000 }, now)).toThrow("newestDataAt");
    expect(() => stages.record("training", { newestDataAt: now + 301 }, now)).toThrow("newestDataAt");
    stages.record("training", { newestDataAt: now + 300 }, now);
    expect(stages.reports(now)[0]?.dataAgeSeconds).toBe(0);
  });

  it("ages from the moment at which a clock was set back", () => {
    const stages = createStages();
    stages.record("selfplay", { step: 1 }, now);
    stages.reports(now - 100_000);
    expect(stages.reports(now - 100_000 + 6 * 3600)[0]?.state).toBe("healthy");
    expect(stages.reports(now - 100_000 + 6 * 3600 + 1)[0]?.state).toBe("degraded");
  });
});

it("a stage is not made overdue by the stalled job of a user who cannot report it", () => {
  const stages = createStages([{ name: "training", limitHours: 1 }]);
  const ada = { kind: "user", id: "ada", name: "", user: "ada" } as const;
  for (let step = 0; step <= 2; step += 1) {
    stages.recordProgress("training", { step: 1 }, step * hour, ada);
    stages.recordProgress("training", { step: 1 }, (step + 0.5) * hour, ada);
    stages.record("training", { step }, (step + 0.5) * hour);
  }
  expect(stages.state(2.5 * hour)).toBe("healthy");
});
