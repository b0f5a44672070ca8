import type { FaultKind } from "@ringrift/protocol";
import type { JobOutcome, LinkedFault, LogFinding } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { logRules } from "../core/rules/catalog.ts";
import { showsFailure } from "./failure.ts";
import { diagnoseJob } from "./job-diagnosis.ts";

const end = 1_800_000_000;
type Fields = Partial<JobOutcome>;

/** Ranks 0-7 ran on gpu-16, and ranks 8-15 on gpu-17. */
const diagnose = (first: Fields, second: Fields = {}) =>
  diagnoseJob(
    [first, second].map((fields, node) =>
      jobOutcome(`gpu-${16 + node}`, end, {
        rankIds: Array.from({ length: 8 }, (_, rank) => node * 8 + rank),
        ...fields,
      }),
    ),
  );
const finding = (rule: string, rank: number | null, more: Partial<LogFinding> = {}): LogFinding => ({
  rule,
  rank,
  line: 1,
  severity: "fatal",
  ...more,
});
const logged = (...findings: LogFinding[]): Fields => ({ logs: [findings] });
const faulty = (kind: FaultKind, link: LinkedFault["link"], secondsAgo = 3): Fields => ({
  faults: [
    {
      kind,
      subject: "x",
      severity: "critical",
      summary: kind,
      at: end - secondsAgo,
      link,
      rank: link === "node" ? null : 9,
    },
  ],
});
const timeout = logged(finding("collective_timeout", 0));
const bug = logged(finding("exception", 9, { exception: "KeyError" }));
const timeLimit = { scheduler: { state: "timeout", at: end } } as const;
const down = (secondsAgo: number): Fields => ({ nodeLoss: "down", failed: null, endedAt: end - secondsAgo });

it("blames the node whose GPU failed, not the ranks that timed out, and says how to avoid it", () => {
  const diagnosis = diagnose(timeout, faulty("gpu_lost", "gpu"));
  expect(diagnosis).toMatchObject({ verdict: "node", node: "gpu-17", rank: 9 });
  expect(diagnosis.advice[0]?.text).toBe("Resubmit with `--exclude=gpu-17`.");
  expect(diagnosis.evidence).toEqual([
    "gpu-17: gpu_lost; hit rank 9",
    expect.stringMatching(/^Output of rank 0: /),
  ]);
});

it.each([
  ["GPUs", faulty("gpu_lost", "gpu")],
  ["hosts", { nodeLoss: "restarted" } as const],
])("avoids every node if several %s failed", (_, fields) => {
  expect(diagnose(fields, fields).advice[0]?.text).toBe("Resubmit with `--exclude=gpu-16,gpu-17`.");
});

it("types every advice to resubmit as a restart, so that it can be withheld", () => {
  const steps = logRules.flatMap(({ id }) => diagnose(logged(finding(id, 0))).advice);
  const types = steps.filter(({ text }) => /\bresubmit\b/i.test(text)).map(({ type }) => type);
  expect(new Set(types)).toEqual(new Set(["restart_job"]));
});

it("identifies a cause regardless of its amounts and places", () => {
  const oom = (rank: number, bytes: number): Fields =>
    logged(finding("gpu_oom", rank, { numbers: { bytes } }));
  const valueError = logged(finding("exception", 9, { exception: "ValueError" }));
  const kinds = [oom(0, 2 ** 20), oom(9, 2 ** 31), bug, valueError].map((fields) => diagnose(fields).kind);
  expect(kinds).toEqual(["gpu_oom", "gpu_oom", "exception:KeyError", "exception:ValueError"]);
});

it("finds the failing rank's node from a log that another node read", () => {
  expect(diagnose(bug)).toMatchObject({ verdict: "job", rank: 9, node: "gpu-17" });
});

it.each<[string, Fields, Fields, string]>([
  ["only timeouts", timeout, {}, "unknown"],
  ["no evidence", {}, {}, "unknown"],
  [
    "a bug beside a GPU that has needed a reset for an hour",
    bug,
    faulty("gpu_needs_reset", "gpu", 3600),
    "job",
  ],
  ["a bug before a GPU failed", bug, faulty("gpu_lost", "gpu", -30), "job"],
  ["a bug beside a port that went down", bug, faulty("port_down", "node"), "job"],
  ["timeouts after a port went down", timeout, faulty("port_down", "node"), "network"],
  ["timeouts beside a full disk", timeout, faulty("disk_full", "node"), "unknown"],
  ["timeouts beside an overheating GPU", timeout, faulty("gpu_overheating", "gpu"), "unknown"],
  [
    "a missing file as a mount went down",
    logged(finding("exception", 9, { exception: "FileNotFoundError" })),
    faulty("network_mount_down", "node"),
    "storage",
  ],
  ["an OOM kill", timeout, faulty("out_of_memory", "pid"), "job"],
  ["the time limit", timeLimit, {}, "scheduler"],
  [
    "the time limit on a GPU that has needed a reset for an hour",
    timeLimit,
    faulty("gpu_needs_reset", "gpu", 3600),
    "scheduler",
  ],
  ["the time limit after an hour's hang on a lost GPU", timeLimit, faulty("gpu_lost", "gpu", 3600), "node"],
  ["an exception while the time limit stops it", { ...timeLimit, ...bug }, {}, "scheduler"],
  ["the time limit long after an exception", timeLimit, { ...bug, firstExitAt: end - 3600 }, "job"],
  ["preemption", { scheduler: { state: "preempted" } }, {}, "scheduler"],
  ["timeouts 10 minutes after a node went down", timeout, down(600), "node"],
  ["timeouts a day after an agent died", timeout, down(86_400), "unknown"],
  ["a bug after an agent died", bug, down(600), "job"],
  ["a restarted node", timeout, { nodeLoss: "restarted" }, "node"],
])("judges %s", (_, first, second, verdict) => {
  expect(diagnose(first, second).verdict).toBe(verdict);
});

it.each([
  ["failed", "storage_limit", "job", "gpu-17", "ephemeral-storage"],
  ["failed", "memory_request", "job", "gpu-17", "memory request"],
  ["node_fail", "node_pressure", "node", "gpu-17", "gpu-17"],
  ["node_fail", "node_taint", "node", "gpu-17", "gpu-17"],
  ["node_fail", "node_shutdown", "node", "gpu-17", "gpu-17"],
  ["preempted", "api", "scheduler", null, "PodDisruptionBudget"],
  ["preempted", "other", "scheduler", null, "kubectl get events"],
] as const)(
  "explains the eviction %s/%s, although its peers failed",
  (state, eviction, verdict, node, advice) => {
    const diagnosis = diagnose(
      { ...timeout, scheduler: { state: "failed" } },
      { scheduler: { state, eviction } },
    );
    expect(diagnosis).toMatchObject({ verdict, node });
    expect(diagnosis.advice[0]?.text).toContain(advice);
  },
);

it("blames no single node if pods were evicted from several", () => {
  const evicted = { scheduler: { state: "node_fail", eviction: "node_taint" } } as const;
  expect(diagnose(evicted, evicted)).toMatchObject({ verdict: "node", node: null });
});

it("says that Slurm hides the job, unless another node read its state", () => {
  expect(diagnose({ isHidden: true }).evidence.join()).toContain("PrivateData");
  expect(diagnose({ isHidden: true }, timeLimit).evidence.join()).not.toContain("PrivateData");
});

it("recommends no fix when the nodes' logs disagree", () => {
  const diagnosis = diagnose(logged(finding("disk_full", 0)), logged(finding("gpu_oom", 9)));
  expect(diagnosis).toMatchObject({
    verdict: "unknown",
    summary: "The logs show conflicting causes",
    advice: { length: 1 },
  });
});

it("says why the output is missing", () => {
  expect(diagnose({ output: "not_a_file" }, { output: "not_a_file" }).evidence.join()).toContain("terminal");
});

describe("a job that the scheduler does not call failed", () => {
  const completed = { scheduler: { state: "completed" } } as const;
  const cancelled = { scheduler: { state: "cancelled" } } as const;
  it.each<[string, Fields, boolean]>([
    ["completed after an uncaught exception", { ...completed, ...bug }, true],
    [
      "completed after an error that it may have handled",
      { ...completed, ...logged({ rule: "exception", rank: 0, line: 1 }) },
      false,
    ],
    [
      "completed without errors as its GPU failed",
      { ...completed, logs: [[]], ...faulty("gpu_lost", "gpu") },
      false,
    ],
    [
      "was cancelled, so its ranks lost their peers",
      { ...cancelled, ...logged(finding("peer_lost", 0)) },
      false,
    ],
    ["was cancelled after an exception", { ...cancelled, ...bug }, true],
    [
      "lost its GPU, and its output is unreadable",
      { ...faulty("gpu_lost", "gpu"), output: "unreadable" },
      true,
    ],
    ["lost its GPU, and was requeued", { ...faulty("gpu_lost", "gpu"), isRequeued: true }, true],
    ["lost its GPU, but its ranks printed no error", faulty("gpu_lost", "gpu"), false],
    [
      "completed as its GPU failed, with its output on another node",
      { ...completed, ...faulty("gpu_lost", "gpu"), output: "not_a_file" },
      false,
    ],
    ["ended 30 s before its GPU was found lost", faulty("gpu_lost", "gpu", -30), false],
    ["ended beside a fault of the whole node", faulty("network_mount_down", "node"), false],
  ])("%s", (_, fields, hasFailed) => {
    expect(showsFailure(jobOutcome("gpu-1", end, fields))).toBe(hasFailed);
  });
});

it("does not advise the last checkpoint for a job that ended with an invalid loss", () => {
  expect(diagnose(timeLimit, timeLimit).advice[0]?.text).toContain("the last checkpoint");
  expect(diagnose(timeLimit, { ...timeLimit, loss: "NaN" }).advice).toMatchObject([
    { text: expect.stringContaining("No checkpoint from before the invalid loss") },
  ]);
  const diverged = { ...timeLimit, loss: "NaN", validCheckpointStep: 60 } as const;
  expect(diagnose(timeLimit, diverged).advice[0]?.text).toContain("checkpoint at step 60,");
});

describe("a standing fault of a node", () => {
  const standing = (kind: FaultKind, more: Partial<LinkedFault> = {}): Fields => ({
    standingFaults: faulty(kind, "node", 3600).faults?.map((fault) => ({ ...fault, ...more })),
  });

  it.each([
    ["filesystem_read_only", "io_error", "storage"],
    ["filesystem_read_only", "unreadable_file", "storage"],
    ["disk_full", "disk_full", "storage"],
    ["gpu_driver_failed", "gpu_unavailable", "node"],
  ] as const)("%s explains %s, and the node should be excluded", (kind, rule, verdict) => {
    const diagnosis = diagnose(logged(finding(rule, 9)), standing(kind));
    expect(diagnosis).toMatchObject({ verdict, summary: kind, node: "gpu-17" });
    expect(diagnosis.advice[0]?.text).toContain("--exclude=gpu-17");
  });

  it.each([
    ["another symptom", "disk_full", logged(finding("io_error", 9))],
    ["a rank on another node", "filesystem_read_only", logged(finding("io_error", 0))],
    [
      "a wrong path",
      "filesystem_read_only",
      logged(finding("exception", 9, { exception: "FileNotFoundError" })),
    ],
    ["a timeout", "port_down", timeout],
    ["an unexplained exit", "hardware_error", {}],
  ] as const)("is not mentioned for %s", (_, kind, output) => {
    expect(diagnose(output, standing(kind))).toEqual(diagnose(output));
  });

  it("is no reason to exclude the node if the file system is shared", () => {
    const { evidence, advice } = diagnose(
      logged(finding("disk_full", 9)),
      standing("disk_full", { isRemote: true }),
    );
    expect(evidence.join()).toContain("gpu-17: disk_full");
    expect(JSON.stringify(advice)).not.toContain("--exclude");
  });
});

it("does not blame a machine check that the kernel logged after the exit", () => {
  expect([3, -30].map((ago) => diagnose(faulty("hardware_error", "node", ago)).verdict)).toEqual([
    "node",
    "unknown",
  ]);
});

it("attributes a traceback without a rank to the only rank that reported that exception", () => {
  const output = logged(finding("exception", null, { exception: "KeyError" }));
  const reported = (rank: number): Fields => ({ first: { rank, pid: 7, at: end, how: "KeyError: 1" } });
  expect(diagnose(output, reported(9))).toMatchObject({ rank: 9, node: "gpu-17" });
  expect(diagnose({ ...output, ...reported(0) }, reported(9)).rank).toBeNull();
});
