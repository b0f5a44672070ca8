import { jobState, partialExitText } from "@ringrift/presentation/internal";
import { createFault, type EndedJob, type NodeJob } from "@ringrift/protocol";
import { jobListSchema } from "@ringrift/protocol/internal";
import { node } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { hitJobs } from "./interrupted-jobs.ts";
import { composeJobs } from "./jobs.ts";

const now = 1_800_000_000;
const owner = { kind: "slurm", id: "88121", name: "llama", user: "alice" } as const;
/** A job with a process on each of so many GPUs, with a gigabyte each. */
const job = (gpus: number, fields: Partial<NodeJob> = {}): NodeJob => ({
  ...owner,
  startedAt: now - 3600,
  processes: Array.from({ length: gpus }, (_, index) => ({
    pid: index + 1,
    gpu: `gpu-${index}`,
    memoryBytes: 1e9,
    command: "python3 train.py",
  })),
  omittedProcesses: 0,
  ...fields,
});
const lost = { ...createFault("gpu_lost", "gpu:a", "GPU 5 fell off the bus"), ageSeconds: 60 };
const ended = (fields: Partial<EndedJob> = {}): EndedJob => ({
  ...owner,
  startedAt: now - 7200,
  endedAt: now - 50,
  gpus: 8,
  fault: lost,
  ...fields,
});

describe("the jobs of the cluster", () => {
  it("name a lost GPU before a crashed daemon that is as bad and older", () => {
    const crashed = {
      ...createFault("daemon_crash_loop", "daemon:sync", "Daemon sync crashed"),
      ageSeconds: 90,
    };
    const faults = [{ ...crashed, severity: "critical" as const }, lost];
    const [row] = composeJobs([node({ id: "a", jobs: [job(1)], faults })], now).jobs;
    expect(row?.nodes[0]?.fault?.summary).toBe("GPU 5 fell off the bus");
  });

  it("have the fault of a stage only where they reported that stage", () => {
    const overdue = {
      ...createFault("stage_overdue", "stage:exports", "Stage exports is late"),
      ageSeconds: 9,
    };
    const stage = {
      stage: "exports",
      state: "degraded",
      reason: "",
      progressAgeSeconds: 90,
      successAgeSeconds: null,
      dataAgeSeconds: null,
      limitSeconds: 60,
      jobs: [owner],
    } as const;
    const other = job(2, { id: "9" });
    const nodes = [node({ id: "a", jobs: [job(1), other], faults: [overdue], stages: [stage] })];
    const faults = composeJobs(nodes, now).jobs.map((row) => [row.id, row.nodes[0]?.fault?.summary]);
    expect(faults).toEqual([
      ["88121", "Stage exports is late"],
      ["9", undefined],
    ]);
  });

  it("are one row over all their nodes, with GPUs, memory, start and the nodes' worst faults", () => {
    const other = job(2, { id: "9", startedAt: null });
    const list = composeJobs(
      [
        node({ id: "a", jobs: [job(8, { name: "" }), other] }),
        node({ id: "b", jobs: [job(8, { startedAt: now - 3000 })], faults: [lost] }),
      ],
      now,
    );
    expect(jobListSchema.parse(list)).toEqual(list);
    expect(list.jobs).toEqual([
      {
        ...owner,
        command: "python3 train.py",
        startedAt: now - 3600,
        endedAt: null,
        gpus: 16,
        memoryBytes: 16e9,
        nodes: [
          {
            node: "b",
            gpus: 8,
            memoryBytes: 8e9,
            endedAt: null,
            fault: { severity: "critical", summary: "GPU 5 fell off the bus", ageSeconds: 60 },
          },
          { node: "a", gpus: 8, memoryBytes: 8e9, endedAt: null, fault: null },
        ],
        progress: null,
      },
      expect.objectContaining({ id: "9", gpus: 2, startedAt: null }),
    ]);
  });

  it("that ended when a fault began are named with it, the worst first", () => {
    const list = composeJobs(
      [
        node({
          id: "a",
          jobs: [job(8), job(1, { id: "8" }), job(64, { id: "9" })],
          endedJobs: [ended({ id: "7" })],
        }),
        node({ id: "b", jobs: [], endedJobs: [ended()] }),
      ],
      now,
    );
    expect(list.jobs.map(({ id, endedAt, gpus }) => [id, endedAt, gpus])).toEqual([
      ["88121", null, 8],
      ["7", now - 50, 8],
      ["9", null, 64],
      ["8", null, 1],
    ]);
    expect(list.jobs[0]?.nodes.map(({ node, endedAt }) => [node, endedAt])).toEqual([
      ["b", now - 50],
      ["a", null],
    ]);
  });

  it("run again on a node where they ended before", () => {
    const [row] = composeJobs([node({ jobs: [job(8)], endedJobs: [ended()] })], now).jobs;
    expect(row?.nodes).toMatchObject([{ endedAt: null, fault: null }]);
  });

  it("of a node that does not answer are its last ones for an hour, with that fault", () => {
    const down = { ...createFault("node_down", "node", "is not responding"), ageSeconds: 300 };
    const silent = { jobs: [job(8)], state: "offline", link: "down", faults: [down] } as const;
    expect(composeJobs([node({ ...silent, reportAgeSeconds: 300 })], now)).toMatchObject({
      jobs: [{ nodes: [{ fault: { summary: "is not responding" } }] }],
      unknownNodes: [],
    });
    for (const gone of [{ ...silent, reportAgeSeconds: 3601 }, { jobs: [job(8)], link: "left" } as const])
      expect(composeJobs([node(gone)], now)).toMatchObject({ jobs: [], unknownNodes: ["gpu-1"] });
  });

  it("of unknown owners are not joined, and neither servers nor retired nodes have any", () => {
    const unknown = job(1, { kind: "unknown", id: "", name: "", user: null });
    const retired = { reason: "", at: 0 };
    const nodes = [
      node({ id: "a", jobs: [unknown] }),
      node({ id: "b", jobs: [unknown] }),
      node({ id: "c", jobs: null }),
      node({ id: "d", jobs: [unknown], retired }),
      node({ id: "e", role: "server" }),
    ];
    const { jobs, unknownNodes } = composeJobs(nodes, now);
    expect(jobs).toHaveLength(2);
    expect(unknownNodes).toEqual(["c"]);
  });

  it("have no sum of memory while a part of it is unknown", () => {
    const [process] = job(1).processes;
    const half = job(0, { processes: [{ pid: 1, gpu: "a", command: "", ...process, memoryBytes: null }] });
    expect(
      composeJobs([node({ jobs: [half] }), node({ id: "b", jobs: [job(1)] })], now).jobs[0],
    ).toMatchObject({
      gpus: 2,
      memoryBytes: null,
    });
  });
});

describe("the jobs that a node's faults hit", () => {
  it("are those that ended when one of them began, each once, while it is open", () => {
    const endedJobs = [ended(), ended({ endedAt: now - 200 })];
    expect(hitJobs(node({ jobs: [job(8, { id: "9" })], faults: [lost], endedJobs }))).toEqual([
      "job 88121 lost ranks",
    ]);
    expect(hitJobs(node({ endedJobs }))).toEqual([]);
  });

  it("have lost their ranks on the node, and may still be stuck on others", () => {
    const endedJobs = [ended({ ranks: 2 }), ended({ id: "7", ranks: 1 })];
    expect(hitJobs(node({ faults: [lost], endedJobs }))).toEqual([
      "job 88121 lost 2 ranks",
      "job 7 lost 1 rank",
    ]);
  });

  it("exclude those that an earlier occurrence of the fault ended", () => {
    const check = { check: "gpu", state: "unhealthy", reason: "", details: {}, durationSeconds: 1 } as const;
    const checks = [{ ...check, readings: [], observedAt: now - 5 }];
    const endedJobs = [ended({ id: "34", endedAt: now - 900 }), ended({ endedAt: now - 100 })];
    expect(hitJobs(node({ faults: [lost], endedJobs, checks }))).toEqual([
      expect.stringMatching(/^job 88121 /),
    ]);
    expect(hitJobs(node({ faults: [{ ...lost, ageSeconds: 900 }], endedJobs, checks }))).toHaveLength(2);
  });

  it("are those that ran on it when it stopped answering", () => {
    const pod = job(1, { kind: "kubernetes", name: "ml/trainer-0" });
    const jobs = [job(8), pod, job(1, { kind: "unknown" })];
    expect(hitJobs(node({ jobs, link: "down", state: "offline" }))).toEqual([
      "job 88121 was running on it",
      "pod ml/trainer-0 was running on it",
    ]);
    expect(hitJobs(node({ jobs }))).toEqual([]);
  });
});

describe("a job has one state", () => {
  const rank = (number: number, process: "running" | "ended") =>
    ({
      pid: number + 1,
      rank: number,
      gpu: null,
      process,
      processAt: now - 20,
      startedAt: now - 3600,
      load: null,
      progress: null,
    }) as const;
  const run = (number: number, process: "running" | "ended") =>
    ({
      ...owner,
      command: "",
      seenAt: now,
      startedAt: now - 3600,
      world: 2,
      ranks: [rank(number, process)],
    }) as const;
  const exited = node({ id: "a", jobs: [], endedRuns: [run(0, "ended")] });

  it("runs with a count of exited ranks while any node still has ranks", () => {
    const [row] = composeJobs(
      [exited, node({ id: "b", jobs: [job(1)], runs: [run(1, "running")] })],
      now,
    ).jobs;
    expect(row?.endedAt).toBeNull();
    expect(row && partialExitText(row)).toBe("1 of 2 ranks exited");
  });

  it("is over when its only remaining ranks are on a node that is down", () => {
    const down = node({ id: "b", link: "down", jobs: [job(1)], runs: [run(1, "running")] });
    expect(composeJobs([down], now).jobs).toHaveLength(1);
    expect(composeJobs([exited, down], now).jobs).toEqual([]);
  });

  it("is failed here if its record says so", () => {
    const [row] = composeJobs([node({ jobs: [], endedJobs: [ended({ failed: true })] })], now).jobs;
    expect(row && jobState(row).text).toBe("failed");
  });

  it.each([60, 2])("does not show an earlier attempt's node, whose end was noticed %i s ago", (age) => {
    const nodes = [
      node({ id: "a", jobs: [], endedJobs: [ended({ endedAt: now - age })] }),
      node({ id: "b", jobs: [job(8, { startedAt: now - 10 })] }),
    ];
    expect(composeJobs(nodes, now).jobs).toMatchObject([{ startedAt: now - 10, nodes: [{ node: "b" }] }]);
  });

  it("shows only the last attempt if two have ended with a fault", () => {
    const nodes = [
      node({ id: "a", jobs: [], endedJobs: [ended()] }),
      node({ id: "b", jobs: [], endedJobs: [ended({ startedAt: now - 30, endedAt: now - 5 })] }),
      node({ id: "c", jobs: [], endedJobs: [ended({ startedAt: now - 29, endedAt: now - 9 })] }),
    ];
    expect(composeJobs(nodes, now).jobs).toMatchObject([{ startedAt: now - 30, gpus: 16 }]);
  });
});
