import type { JobDetail, JobRow, PastJob } from "@ringrift/protocol";
import type { JobRank } from "@ringrift/protocol/internal";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { jobDetailScreen } from "./job-screen.ts";
import { pastJobScreen, pastJobsScreen } from "./past-job-screen.ts";

const now = 1_800_000_000;
const stoppedAt = now - 180;
const owner = { kind: "slurm", id: "4711", name: "llama-sft", user: "anna" } as const;
const rank = (number: number, fields: Partial<JobRank> = {}): JobRank => ({
  node: `gpu-${number < 8 ? 1 : 2}`,
  rank: number,
  pid: 23_000 + number,
  gpu: number % 8,
  tone: "ok",
  doing: "waiting for other ranks",
  doingSince: stoppedAt,
  process: "running",
  step: 18_204,
  ownSeconds: 0.1,
  gpuUse: 1,
  watts: 118 + number,
  usualWatts: 640,
  ...fields,
});
const row: JobRow = {
  ...owner,
  command: "python3 train.py",
  startedAt: now - 7200,
  endedAt: null,
  gpus: 16,
  memoryBytes: null,
  nodes: ["gpu-1", "gpu-2"].map((node) => ({ node, gpus: 8, memoryBytes: null, endedAt: null, fault: null })),
  progress: {
    motion: "stuck",
    since: stoppedAt,
    step: 18_204,
    stepAt: stoppedAt,
    stepsPerMinute: 0,
    loss: "NaN",
    checkpoint: { step: 18_000, at: now - 1260 },
    ranks: 16,
    world: 16,
    heldUpBy: null,
  },
};
const odd = { tone: "critical", doing: "loading data", process: "stopped", gpuUse: 0, watts: 94 } as const;
const others = Array.from({ length: 15 }, (_, number) => rank(number));
const detail: JobDetail = {
  schema: "ringrift.job/1",
  job: row,
  headline: { tone: "critical", title: "Stuck for 3 min: rank 15 is stopped", more: ["15 ranks waiting"] },
  ranks: [rank(15, odd), ...others],
  points: [],
  checkpoints: [],
  faults: [
    { node: "gpu-2", severity: "warning", summary: "/data is slow", from: now - 600, to: now - 200 },
    { node: "gpu-2", severity: "critical", summary: "/data hangs", from: now - 170, to: null },
  ],
  advice: [{ text: "Resume the process on gpu-2.", command: "kill -CONT 23015" }],
  knownFrom: ["the trainer's status file"],
  timestamp: now,
};
const past: PastJob = {
  ...owner,
  startedAt: now - 10_800,
  endedAt: now - 7200,
  nodes: ["gpu-1"],
  gpus: 8,
  failed: true,
  why: "rank 3 on gpu-1 ended first: killed by the kernel",
  step: 9100,
  loss: 2.1142,
  checkpoint: { step: 9000, at: now - 7800 },
  lostGpuHours: 3.14,
};

beforeEach(() => {
  vi.stubEnv("COLUMNS", "80");
  return () => vi.unstubAllEnvs();
});

describe("the screen of one job", () => {
  it("says what holds the job up, what happened in which order, and what to do", () => {
    expect(jobDetailScreen(detail, false)).toBe(`■ job 4711 (llama-sft): Stuck for 3 min: rank 15 is stopped
  15 ranks waiting
  state stuck, user anna, 16 GPUs on 2 nodes, started 2 h ago

RANK         NODE     GPU  STEP   GPU UTIL  ACTIVITY
■ rank 15    gpu-2    7    18204  0%        loading data for 3 min, stopped
● 15 others  2 nodes       18204  100%      waiting for other ranks

gpu-1 ●●●●●●●●   gpu-2 ●●●●●●●■

TIME        NODE   EVENT
21 min ago         checkpoint at step 18000
10 min ago  gpu-2  ▲ /data is slow, resolved after 7 min
3 min ago          last step: 18204
3 min ago   gpu-2  ■ /data hangs

Resume the process on gpu-2.
  $ kill -CONT 23015

Sources: the trainer's status file`);
  });

  it("says what is known of a job without steps, and the lines for its script without a prompt", () => {
    const known = [{ tone: "ok", text: "gpu-1 has no fault now." }] as const;
    const setup = [{ text: "Import it.", command: "import ringrift" }];
    const withoutSteps = { known, hosts: [], moreHosts: 0, setup };
    expect(jobDetailScreen({ ...detail, advice: [], withoutSteps }, false)).toContain(
      "● gpu-1 has no fault now.\n\nTo enable step tracking:\nImport it.\n    import ringrift\n",
    );
  });

  it("has a line for each rank where all are wanted", () => {
    const lines = jobDetailScreen(detail, true).split("\n");
    expect(lines.filter((line) => /^[■●] rank /.test(line))).toHaveLength(16);
  });

  it("shows the nodes of a job whose ranks are unknown", () => {
    expect(jobDetailScreen({ ...detail, ranks: [] }, false)).toMatch(/^gpu-2 +■ stuck +8$/m);
  });
});

describe("jobs that have ended", () => {
  it("says when, which rank went first and why, and what was lost", () => {
    expect(pastJobScreen(past, now)).toBe(`\
■ job 4711 (llama-sft) failed 2 h ago (2027-01-15 06:00 UTC), after 60 min
  rank 3 on gpu-1 ended first: killed by the kernel
  user anna, 8 GPUs on gpu-1
  last step 9100, loss 2.11, last checkpoint at step 9000, 2027-01-15 05:50 UTC,
  3.14 GPU-hours lost`);
  });

  it("shows the verdict, the first failing rank, the evidence and the next step", () => {
    const advice = [{ text: "Check gpu-1 for faults.", command: "ringrift node gpu-1" }];
    const diagnosis = {
      verdict: "node",
      summary: "GPU 3 is lost",
      rank: 3,
      node: "gpu-1",
      evidence: ["Xid 79"],
      advice,
    } as const;
    expect(pastJobScreen({ ...past, diagnosis }, now)).toContain(`
Verdict: node
Cause: GPU 3 is lost
First failing rank: 3 on gpu-1

Evidence:
  Xid 79

Check gpu-1 for faults.
  $ ringrift node gpu-1`);
    expect(pastJobsScreen([{ ...past, diagnosis }], now)).toMatch(/failed +node +2 h ago/);
  });

  it("never calls a job good of which nothing is known", () => {
    const unknown = { ...past, failed: null, why: "", step: null, loss: null, checkpoint: null };
    const text = pastJobScreen({ ...unknown, lostGpuHours: null }, now);
    expect(text).toMatch(/^○ job 4711 .* ended 2 h ago/);
    expect(text).toContain("Exit status unknown.");
  });

  it("lists them on one line each", () => {
    expect(pastJobsScreen([past], now).split("\n")[1]).toMatch(
      /^job 4711 +llama-sft +■ failed +2 h ago +8 +9100 +rank 3/,
    );
    expect(pastJobsScreen([], now)).toBe("No jobs ended in the last 30 days.");
    expect(pastJobsScreen([], now, { truncated: true })).toContain("in the available history");
    expect(pastJobsScreen([], now, { recordedSince: now })).toContain("since records began");
  });
});
