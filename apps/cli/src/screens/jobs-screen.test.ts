import type { JobList, JobProgress, JobRow } from "@ringrift/protocol";
import type { JobNode } from "@ringrift/protocol/internal";
import { describe, expect, it, vi } from "vitest";
import { jobScreen, jobsScreen } from "./jobs-screen.ts";

const now = 1_800_000_000;
const on = (node: string, fields: Partial<JobNode> = {}): JobNode => ({
  node,
  gpus: 8,
  memoryBytes: 8 * 1024 ** 3,
  endedAt: null,
  fault: null,
  ...fields,
});
const lost = { severity: "critical", summary: "GPU 5 fell off the bus", ageSeconds: 2880 } as const;
const row = (fields: Partial<JobRow>): JobRow => ({
  kind: "slurm",
  id: "88121",
  name: "llama",
  user: "alice",
  progress: null,
  command: "python3 train.py",
  startedAt: now - 7200,
  endedAt: null,
  gpus: 8,
  memoryBytes: 8 * 1024 ** 3,
  nodes: [on("gpu-1")],
  ...fields,
});
const screen = (jobs: readonly JobRow[], fields: Partial<JobList> = {}, more = 0): string[] =>
  jobsScreen({ schema: "ringrift.jobs/1", jobs, unknownNodes: [], timestamp: now, ...fields }, more)
    .split("\n")
    .map((line) => line.replaceAll(/ {2,}/g, " | "));

describe("the screen of the jobs", () => {
  it("has a line for each job: who, where, since when and what is wrong", () => {
    const ended = { endedAt: now - 2880, memoryBytes: null, fault: lost };
    expect(
      screen([
        row({ gpus: 24, nodes: [on("gpu-3", ended), on("gpu-4", { fault: lost }), on("gpu-5")] }),
        row({ kind: "kubernetes", name: "ml/trainer-0", user: null, startedAt: null, memoryBytes: null }),
        row({ kind: "container", id: "0f3c9a1b2d4e".repeat(6).slice(0, 64), name: "" }),
      ]).slice(1),
    ).toEqual([
      "job 88121 | llama | alice | ■ at risk | 24 | 8.0 GiB | gpu-3 and 2 more | 2 h ago | gpu-3: GPU 5 fell off the bus, job ended there 48 min ago, and 1 more with a fault",
      "pod ml/trainer-0 | python3 train.py | ml | ● running | 8 | gpu-1 | ?",
      "container 0f3c9a1b2d4e | python3 train.py | alice | ● running | 8 | 8.0 GiB | gpu-1 | 2 h ago",
    ]);
  });

  it("says how far a job is and which rank holds it up, with the most important columns on a narrow screen", () => {
    const heldUpBy = { node: "gpu-1", rank: 3, pid: 7, gpu: 3, why: "is stopped", more: 0 };
    const progress: JobProgress = {
      motion: "stuck",
      since: now - 180,
      step: 18_204,
      stepAt: now - 180,
      stepsPerMinute: 0,
      loss: 1.9412,
      checkpoint: null,
      ranks: 8,
      world: 8,
      heldUpBy,
    };
    const jobs = [row({ progress }), row({ progress: { ...progress, motion: "moving", heldUpBy: null } })];
    expect(screen(jobs).slice(1)).toEqual([
      "job 88121 | llama | alice | ■ stuck | 18204 | 0 | 1.94 | 8 | 8.0 GiB | gpu-1 | 2 h ago | rank 3 on gpu-1 is stopped",
      "job 88121 | llama | alice | ● training | 18204 | 0 | 1.94 | 8 | 8.0 GiB | gpu-1 | 2 h ago",
    ]);
    vi.stubEnv("COLUMNS", "80");
    const narrow = screen(jobs);
    vi.unstubAllEnvs();
    expect(narrow[1]).toMatch(/^job 88121 \| llama \| ■ stuck \| 18204 \| 0 \| 8 \| rank 3/);
  });

  it("says how many jobs were left out, and of which nodes the jobs are unknown", () => {
    const unknownNodes = ["a", "b", "c", "d", "e", "f"];
    expect(screen([row({})], { unknownNodes }, 3).slice(2)).toEqual([
      "",
      "and 3 more",
      "",
      "unknown | jobs on a, b, c, d, e and 1 more nodes",
    ]);
    expect(screen([])).toEqual(["No jobs found."]);
  });

  it("has a line for each node of one job", () => {
    const lines = jobScreen(row({ gpus: 16, nodes: [on("gpu-4", { fault: lost }), on("gpu-5")] }), now).split(
      "\n",
    );
    expect(lines[0]).toBe("job 88121 (llama), user alice, 16 GPUs, started 2 h ago");
    expect(lines[3]).toMatch(/^gpu-4 +■ at risk +8 +8\.0 GiB +GPU 5 fell off the bus, 48 min$/);
    expect(lines[4]).toMatch(/^gpu-5 +● running/);
  });
});
