import { expect, it } from "vitest";
import type { DirectoryScan } from "./directory-freshness.ts";
import { type PipelineMemory, stageMemorySchema } from "./stage-memory.ts";
import { createStages } from "./stages.ts";

const hour = 3600;
const epoch = 1_800_000_000;

/** Times are relative to the start. The agent's clock differs from the wall clock. */
function agent(memory: PipelineMemory = {}) {
  const stored = stageMemorySchema.parse({ version: 1, stages: memory }).stages;
  const stages = createStages([{ name: "a", limitHours: 1, from: { folder: "/a" } }], stored);
  /** Scans files that were written at these times of the file server's clock. */
  const scan = (now: number, files: readonly number[]) => {
    const newest = (times: readonly number[]): number => Math.max(0, ...times.map((time) => epoch + time));
    const past = files.filter((time) => time <= now);
    const found: DirectoryScan = {
      mtime: newest(past),
      ctime: newest(files),
      digest: files.length,
      mtimeSum: files.reduce((sum, time) => sum + epoch + time, 0),
      futureFiles: files.length - past.length,
    };
    stages.recordScan("a", found, now, epoch + now);
    return stages.reports(now)[0];
  };
  return { stages, scan };
}

it.each([-48, -2, 0, 2, 48])("follows a file server whose clock is off by %i hours", (hours) => {
  const { scan } = agent();
  const files = [hours * hour];
  scan(0, files);
  for (let now = 180; now < 60 * hour; now += 180) {
    if (now <= 3 * hour) files.push(now - 1 + hours * hour);
    expect(scan(now, files)?.dataAgeSeconds).toBe(Math.max(0, now - 3 * hour));
  }
});

it("is unknown with only future-dated files, then overdue, also across a restart", () => {
  const first = agent();
  const reason = expect.stringContaining("1 file is dated in the future");
  expect(first.scan(0, [1e8])).toMatchObject({ state: "unknown", reason });
  expect(agent(first.stages.memory()).scan(2 * hour, [1e8])).toMatchObject({ state: "degraded", reason });
});

it("sees new files beside one whose ctime is in the future too", () => {
  const { scan } = agent();
  expect(scan(0, [1e8, -2 * hour])?.state).toBe("degraded");
  expect(scan(180, [1e8, -2 * hour, 170])?.dataAgeSeconds).toBe(10);
});

it("does not date files that arrived while the agent was down to its restart", () => {
  const first = agent();
  first.scan(0, [0]);
  expect(agent(first.stages.memory()).scan(9 * hour, [0, hour])?.dataAgeSeconds).toBe(8 * hour);
});

it("keeps an observed arrival across a failed scan, a restart and a remount", () => {
  const first = agent();
  first.scan(0, []);
  first.scan(180, [-9 * hour]);
  first.stages.record("a", { success: false }, 200);
  const { scan } = agent(first.stages.memory());
  scan(360, []);
  expect(scan(540, [-9 * hour])?.dataAgeSeconds).toBe(360);
});

it("replaces the time that an older version stored for a future-dated file", () => {
  const old = agent();
  old.stages.record("a", { newestDataAt: 0 }, 0);
  expect(agent(old.stages.memory()).scan(10, [1e8, -2 * hour])?.state).toBe("degraded");
});

it("ages stored future times from when they are first read", () => {
  const old = agent();
  old.stages.record("a", { newestDataAt: 1e8, step: 1, loss: 2 }, 1e8);
  const { stages } = agent(old.stages.memory());
  stages.reports(0);
  const age = { ageSeconds: 2 * hour };
  expect(stages.reports(2 * hour)).toMatchObject([{ state: "degraded", step: age, loss: age }]);
});
