import type { LiveHome, LiveSummary } from "@ringrift/protocol";
import type { LiveNeed } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { costText } from "./cost-text.ts";
import { clusterHeadline } from "./headline.ts";

const now = 1_800_000_000;
const job = {
  kind: "slurm",
  id: "7",
  name: "llama",
  user: "ada",
  command: "",
  gpus: 128,
  savedAt: now - 540,
} as const;
const stopped = { gpus: 0, jobs: [{ ...job, stoppedAt: now - 360 }], moreJobs: 0 };

function need(kind: string, summary: string, more: Partial<LiveNeed> = {}): LiveNeed {
  const fault = {
    kind,
    summary,
    severity: "critical",
    action: "",
    subject: kind === "job_stuck" ? "job:slurm:7" : "cluster",
  } as const;
  return {
    node: "gpu-1",
    fault,
    since: now,
    others: [],
    otherCount: more.others?.length ?? 0,
    also: [],
    steps: [],
    canDrain: false,
    cost: { gpus: 0, jobs: [], moreJobs: 0 },
    parts: 1,
    jobs: [],
    command: null,
    drains: [],
    alerts: [],
    handled: null,
    ...more,
  };
}
const lost = need("gpu_lost", "GPU 5 (0000:15:00.0) fell off the bus (Xid 79)");
const stuck = need("job_stuck", "job 7 is stuck: rank 37 is blocked in the data loader", {
  node: null,
  cost: stopped,
});

/** The headline of so many nodes with 8 GPUs, of which the server says `The server's title`. */
function headline(
  nodes: number,
  needs: LiveNeed[],
  busy: number | null = 7,
  more: Partial<LiveSummary> = {},
): readonly string[] {
  const host = {
    id: "gpu-1",
    state: needs.length === 0 ? "healthy" : "evicted",
    takesWork: needs.length === 0,
    silentSince: null,
    checks: { passed: 27, all: 27 },
    gpus: [4, 5].map((number) => ({ number, lostAt: number === 5 ? now : null })),
  };
  const summary = {
    headline: { severity: needs.length === 0 ? "ok" : "critical", title: "The server's title" },
    counts: { total: nodes, takeWork: nodes, gpus: 8 * nodes, usableGpus: 8 * nodes },
    training: { known: true, text: "" },
    needs,
    moreNeeds: 0,
    ...more,
  } as LiveSummary;
  const home = {
    hosts: nodes === 1 ? [host] : null,
    gpus: { busy },
    runningJobs: 3,
  } as unknown as LiveHome;
  const { title, text } = clusterHeadline(summary, home);
  return [title, text.replace(/\d\d:\d\d/, "TIME").replace(/since .*TIME/, "since TIME")];
}

it.each([
  [7, "7 of 8 GPUs are in use"],
  [1, "1 of 8 GPUs is in use"],
  [8, "All 8 GPUs are in use"],
  [0, "All 8 GPUs are free"],
])("says of a healthy node with %i busy GPUs: %s", (busy, title) => {
  expect(headline(1, [], busy)).toEqual([
    title,
    "**gpu-1** is healthy: all 27 checks passed. Nothing needs attention.",
  ]);
});

it("names the fault of the only node, and what waits for it", () => {
  expect(headline(1, [lost])).toEqual(["GPU 5 is lost", "**gpu-1** is unhealthy."]);
  expect(
    headline(1, [{ ...lost, cost: stopped, others: ["hot", "20 more faults"], otherCount: 21 }]),
  ).toEqual([
    "GPU 5 is lost, and a job is stuck",
    "**128 GPUs** have been stalled since TIME. **2 other jobs** are running. There are **21 more faults**.",
  ]);
  expect(headline(1, [stuck])[0]).toBe("Job 7 is stuck");
});

it("counts stuck jobs, lost GPUs and nodes that are down, and keeps the server's words below", () => {
  expect(headline(64, [stuck, lost])).toEqual([
    "1 job is stuck and 1 GPU is lost",
    "The server's title. **128 GPUs** have been stalled since TIME. **2 other jobs** are running.",
  ]);
  const down = need("node_down", "is not responding", { node: null, nodes: ["a", "b"], parts: 2 });
  expect(headline(64, [need("gpu_lost", "3 of 8 GPUs fell off the bus", { parts: 3 }), down])[0]).toBe(
    "3 GPUs are lost and 2 nodes are down",
  );
});

it.each<[string, number, LiveNeed[], number | null, Partial<LiveSummary>]>([
  ["a fault of another kind", 64, [lost, need("disk_full", "/data is full")], 7, {}],
  ["a fault of the servers", 1, [lost, need("quorum_lost", "no quorum", { node: null })], 7, {}],
  ["rows that are left out", 64, [lost], 7, { moreNeeds: 1 }],
  [
    "a fault that somebody handles",
    1,
    [{ ...lost, handled: { how: "acknowledged", by: "", reason: "", until: null } }],
    7,
    {},
  ],
  ["a fault that is back", 1, [{ ...lost, phase: "back" }], 7, {}],
  ["GPUs whose work is unknown", 1, [], null, {}],
  [
    "a cluster of which nothing is known",
    1,
    [],
    7,
    { headline: { severity: "unknown", title: "The server's title" } },
  ],
])("leaves the title to the server with %s", (_, nodes, needs, busy, more) => {
  expect(headline(nodes, needs, busy, more)[0]).toBe("The server's title");
});

it("says what a fault costs", () => {
  expect(costText(stuck, now)).toMatch(
    /^llama \(ada\) has been stuck since [\w :]+, wasting 13 GPU-hours\. Its last checkpoint is 9 min old\.$/,
  );
  const cost = { gpus: 8, jobs: [{ ...job, stoppedAt: null }], moreJobs: 0 };
  expect(costText({ ...lost, cost, jobs: ["job 6 ended"] }, now)).toBe(
    "Job 6 ended. llama (ada) is still running there. Usable capacity is down by 8 GPUs.",
  );
  const drains = [{ node: "gpu-1", jobs: 0 }] as unknown as LiveNeed["drains"];
  expect(costText({ ...lost, cost, jobs: [], drains }, now)).toContain("although the scheduler lists no job");
});
