import { createHost } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import { createFault, type NodeRank, type Notification, type OpenFault } from "@ringrift/protocol";
import { notificationSchema } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";

interface Job {
  /** The second of its last step. */
  readonly stallsAt: number;
  /** What its second rank shows. */
  readonly rank?: Partial<NodeRank>;
  /** The GPU of both ranks. */
  readonly gpu?: string;
}

const onDisk = { process: "disk_wait" } as const;
const eight = (rank?: Partial<NodeRank>, apart = 5): Job[] =>
  Array.from({ length: 8 }, (_, index) => ({ stallsAt: index * apart, ...(rank && { rank }) }));

/** Job N runs on node gpu-N. */
function simulate(
  jobs: readonly Job[],
  faultsOf: (node: number, second: number) => readonly OpenFault[] = () => [],
) {
  const host = createHost({ members: jobs.map((_, index) => member(`gpu-${index}`)) });
  const seen = new Map<string, Notification>();
  let second = 0;
  function runUntil(end: number, isRepaired = false): void {
    for (; second <= end; second += 1) {
      host.at(second);
      for (const [index, { stallsAt, rank, gpu = null }] of jobs.entries()) {
        const at = start + (isRepaired ? second : Math.min(second, stallsAt));
        const shown = !isRepaired && second > stallsAt && rank;
        const ranks = [
          { ...rankAt(0, at), gpu },
          { ...rankAt(1, at), gpu, ...shown },
        ];
        const owner = { kind: "slurm", id: String(100 + index), name: "", user: "alice" } as const;
        const run = { ...owner, command: "train.py", seenAt: start + second, startedAt: 0, world: 2, ranks };
        const faults = isRepaired ? [] : faultsOf(index, second);
        host.report(`gpu-${index}`, { sentAt: start + second, runs: [run], faults });
      }
      for (const item of host.overview.notifications()) seen.set(item.id, notificationSchema.parse(item));
    }
  }
  return { overview: host.overview, runUntil, seen: () => [...seen.values()] };
}

function rankAt(rank: number, at: number): NodeRank {
  const unknown = {
    longestCheckpointSeconds: null,
    longestEvaluationSeconds: null,
    pausedUntil: null,
    invalidLossSince: null,
    loss: null,
    checkpoint: null,
  };
  const timing = { stepSeconds: 1, longestStepSeconds: 1, ownSeconds: 0.1 };
  const progress = {
    step: 400,
    steps: 400,
    stepAt: at,
    phase: "step",
    phaseAt: at,
    ...timing,
    ...unknown,
  } as const;
  return { pid: 10 + rank, rank, gpu: null, process: "running", processAt: at, load: null, progress };
}

function mountDown(since: number, severity: "warning" | "critical") {
  return (_node: number, second: number): readonly OpenFault[] => {
    const fault = createFault("network_mount_down", "server:nfs-1", "/data is not responding", { severity });
    return second < since ? [] : [{ ...fault, ageSeconds: second - since }];
  };
}

it("jobs that block on disk I/O together have one notification, which resolves with the last of them", () => {
  const { overview, runUntil, seen } = simulate(eight(onDisk));
  runUntil(200);
  expect(seen()).toMatchObject([
    { severity: "critical", summary: "8 jobs stalled at the same time with the same symptom" },
  ]);
  expect(seen()[0]?.evidence).toContain("job 107");
  expect(
    overview
      .jobs()
      .jobs.toArray()
      .map(({ progress }) => progress?.motion),
  ).toEqual(Array(8).fill("stuck"));
  expect(overview.alerts()?.filter(({ state }) => state === "firing")).toHaveLength(8);
  runUntil(400, true);
  expect(seen()).toHaveLength(1);
  expect(overview.notifications()).toEqual([]);
});

it.each([
  ["before the jobs stall", -100, "critical"],
  ["as a warning", -100, "warning"],
  ["after the jobs have alerted", 200, "critical"],
  ["late and as a warning", 200, "warning"],
] as const)(
  "a hung file system that is found %s shares one critical notification with its jobs",
  (_, since, severity) => {
    const { runUntil, seen } = simulate(eight(onDisk), mountDown(since, severity));
    runUntil(400);
    expect(seen()).toMatchObject([
      {
        kind: "network_mount_down",
        severity: "critical",
        summary: "8 jobs stalled: /data is not responding",
        nodes: 8,
      },
    ]);
  },
);

it("jobs without a symptom are grouped by the file server that is down", () => {
  const { runUntil, seen } = simulate(eight(undefined, 20), mountDown(-100, "warning"));
  runUntil(300);
  expect(seen()).toHaveLength(1);
});

it("the first message waits for a node fault that is about to fire", () => {
  const { overview, runUntil } = simulate(eight(onDisk, 0), mountDown(20, "critical"));
  runUntil(75);
  const [waiting] = overview.notifications();
  expect(waiting?.ageSeconds).toBeGreaterThan(10);
  expect(waiting?.grownAt).toBe(waiting?.ageSeconds);
});

it.each([
  ["without a symptom", eight()],
  ["with a stopped rank", eight({ process: "stopped" })],
  ["that stall minutes apart", eight(onDisk, 70)],
])("hangs %s have a notification each", (_, jobs) => {
  const { runUntil, seen } = simulate(jobs);
  runUntil(600);
  expect(seen()).toHaveLength(8);
});

it("a job with a stopped rank is not attributed to a file system", () => {
  const { runUntil, seen } = simulate(
    [{ stallsAt: 0, rank: { process: "stopped" } }],
    mountDown(0, "critical"),
  );
  runUntil(200);
  expect(
    seen()
      .map(({ kind }) => kind)
      .sort(),
  ).toEqual(["job_stuck", "network_mount_down"]);
});

it.each([
  ["blocks nothing", createFault("gpu_overheating", "gpu:00", "GPU 0 is overheating"), 0],
  ["is much older", createFault("port_down", "port:mlx5_0", "Port mlx5_0 is down"), -3600],
  ["is much newer", createFault("port_down", "port:mlx5_0", "Port mlx5_0 is down"), 400],
])("a node fault that %s does not absorb a hang", (_, fault, since) => {
  const { runUntil, seen } = simulate([{ stallsAt: 0 }], (_node, second) =>
    second < since ? [] : [{ ...fault, ageSeconds: second - since }],
  );
  runUntil(600);
  expect(seen()).toHaveLength(2);
});

it.each([
  ["another job's GPU, 25 s later", "b", 25, ["gpu_lost", "job_stuck"]],
  ["another job's GPU, 100 s earlier", "b", -100, ["gpu_lost", "job_stuck"]],
  ["another job's GPU, after the alert", "b", 200, ["gpu_lost", "job_stuck"]],
  ["its own GPU", "a", 25, ["gpu_lost"]],
  ["its own GPU, after the alert", "a", 200, ["gpu_lost"]],
  ["a GPU that it may use", undefined, 25, ["gpu_lost"]],
])("a hang shares a notification only with a loss that can affect it: %s", (_, gpu, since, kinds) => {
  const lost = createFault("gpu_lost", "gpu:a", "GPU 2 fell off the bus");
  const missing = createFault("gpus_missing", "node", "1 of 8 GPUs is missing");
  const { runUntil, seen } = simulate([{ stallsAt: 0, ...(gpu && { gpu }) }], (_node, second) =>
    second < since ? [] : [lost, missing].map((fault) => ({ ...fault, ageSeconds: second - since })),
  );
  runUntil(300);
  expect(
    seen()
      .map(({ kind }) => kind)
      .sort(),
  ).toEqual(kinds);
});
