import { createFault, type FaultKind, type NodeJob } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { EndedJobs } from "./ended-jobs.ts";

const start = 1_800_000_000;
const job = (id: string, fields: Partial<NodeJob> = {}): NodeJob => ({
  kind: "slurm",
  id,
  name: "llama",
  user: "alice",
  startedAt: start - 3600,
  processes: [{ pid: 7, gpu: "0000:3b:00.0", memoryBytes: 1, command: "python3 train.py" }],
  omittedProcesses: 0,
  ...fields,
});
const fault = (ageSeconds: number, kind: FaultKind = "gpu_lost", subject = "gpu:0000:3b:00.0") => ({
  ...createFault(kind, subject, `${kind} now`),
  ageSeconds,
});
/** Job 1 ran at the start and was gone half a minute later. */
function afterEnd(): EndedJobs {
  const jobs = new EndedJobs();
  jobs.observe([job("1"), job("2")], start);
  jobs.observe([job("2")], start + 30);
  return jobs;
}

describe("a job that ended", () => {
  it("is named with the fault that began at the same time, for a day", () => {
    const jobs = afterEnd();
    const found = [
      {
        kind: "slurm",
        id: "1",
        name: "llama",
        user: "alice",
        startedAt: start - 3600,
        endedAt: start + 30,
        gpus: 1,
        fault: {
          kind: "gpu_lost",
          subject: "gpu:0000:3b:00.0",
          severity: "critical",
          summary: "gpu_lost now",
        },
      },
    ];
    expect(jobs.match([fault(20)], start + 30)).toEqual(found);
    expect(jobs.match([fault(21)], start + 31)).toEqual(found);
    expect(jobs.match([], start + 86_000)).toEqual(found);
    expect(jobs.match([], start + 87_000)).toEqual([]);
  });

  it.each([
    ["a minute before it was last seen", 90, 1],
    ["earlier", 91, 0],
  ])("goes with a fault that began %s: %i s ago", (_, ageSeconds, count) => {
    expect(afterEnd().match([fault(ageSeconds)], start + 30)).toHaveLength(count);
  });

  it("goes with a fault that is found up to a minute later", () => {
    const jobs = afterEnd();
    expect(jobs.match([], start + 30)).toEqual([]);
    expect(jobs.match([fault(0)], start + 90)).toHaveLength(1);
    const late = afterEnd();
    expect(late.match([], start + 91)).toEqual([]);
    expect(late.match([fault(0)], start + 91)).toEqual([]);
  });

  it("is named with a fault that can end jobs, and not with one that follows from its end", () => {
    const with_ = (kind: FaultKind, subject: string) =>
      afterEnd().match([fault(0, kind, subject)], start + 30);
    expect(with_("out_of_memory", "node")).toHaveLength(1);
    expect(with_("disk_filling", "mount:/")).toEqual([]);
    expect(with_("stage_failing", "stage:training")).toEqual([]);
  });

  it("has not ended because nvidia-smi gives no answer", () => {
    const jobs = new EndedJobs();
    jobs.observe([job("1")], start);
    jobs.observe(null, start + 30);
    expect(jobs.match([fault(0)], start + 30)).toEqual([]);
    jobs.observe([], start + 60);
    expect(jobs.match([fault(30)], start + 60)).toHaveLength(1);
  });

  it("while the agent did not run goes with a fault that the next start finds", () => {
    const before = new EndedJobs();
    before.observe([job("1"), job("2")], start);
    const restarted = () => {
      const jobs = new EndedJobs(before.running);
      jobs.observe(null, start + 600);
      jobs.observe([job("2")], start + 630);
      return jobs;
    };
    expect(restarted().match([fault(20)], start + 630)).toMatchObject([{ id: "1", gpus: 1 }]);
    expect(restarted().match([fault(400)], start + 630)).toEqual([]);
  });

  it("is one of the last eight, and none of an unknown owner", () => {
    const jobs = new EndedJobs();
    const many = Array.from({ length: 20 }, (_, index) => job(String(index)));
    jobs.observe([...many, job("", { kind: "unknown" })], start);
    jobs.observe([], start + 30);
    const ids = jobs.match([fault(0)], start + 30).map(({ id }) => id);
    expect(ids).toEqual(["12", "13", "14", "15", "16", "17", "18", "19"]);
  });
});

it("A job that ends during a drill did not end because of it", () => {
  expect(afterEnd().match([fault(20, "drill", "drill:k3f9")], start + 31)).toEqual([]);
});
