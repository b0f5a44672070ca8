import type { FailureRecord, FinishedJob } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { excuseNodes, judgeNodes } from "./failure-records.ts";
import { addJobs } from "./recent-jobs.ts";

const start = 1_800_000_000;
const now = start + 300;
const agentsOf = (count: number): Set<string> =>
  new Set(Array.from({ length: count }, (_, i) => `n${i + 1}`));
const two = "ada/a bob/b";
let nextId = 0;

/** `count` jobs of 1 s that cycle through the workloads, given as `user/script`. `#` is the job's index. */
function jobs(hasFailed: boolean, nodes: string, workloads: string, count = 6, at = 0): FinishedJob[] {
  return Array.from({ length: count }, (_, index) => {
    const all = workloads.replaceAll("#", String(index)).split(" ");
    const [user = "", script = ""] = all[index % all.length]?.split("/") ?? [];
    const startedAt = start + at + index;
    nextId += 1;
    return {
      id: `${nextId}`,
      user,
      script,
      nodes: nodes.split(","),
      startedAt,
      endedAt: startedAt + 1,
      hasFailed,
    };
  });
}
const failed = jobs.bind(null, true);
const passed = jobs.bind(null, false);
const onEach = (nodes: string, run: (node: string) => FinishedJob[]): FinishedJob[] =>
  nodes.split(" ").flatMap(run);

function judge(
  listed: FinishedJob[][],
  before: readonly FailureRecord[] = [],
  nodes = 8,
): readonly FailureRecord[] {
  return judgeNodes(before, addJobs(new Map(), listed.flat(), now), agentsOf(nodes), now);
}
const blamed = (records: readonly FailureRecord[]): string =>
  records.flatMap(({ node, fault }) => (fault ? node : [])).join(" ");

describe("judging finished jobs", () => {
  const noisyPeers = onEach("n2 n3 n4", (node) => [
    ...failed(node, "x#/x", 20),
    ...passed(node, "y#/y", 30, 30),
  ]);
  it.each<[string, FinishedJob[][], string, number?]>([
    ["2 users, while no job ends elsewhere", [failed("n1", two)], "n1", 2],
    ["6 users with one job each", [failed("n1", "u#/a")], "n1"],
    ["5 failures", [failed("n1", two, 5)], ""],
    ["the only node", [failed("n1", two)], "", 1],
    ["a node without an agent", [failed("login", two)], ""],
    [
      "2 scripts of a user that succeed elsewhere",
      [failed("n1", "ada/a ada/b"), passed("n2", "ada/a")],
      "n1",
    ],
    ["2 scripts of a user that never succeed", [failed("n1", "ada/a ada/b", 40)], ""],
    ["3 scripts of a user", [failed("n1", "ada/a ada/b ada/c")], "n1"],
    ["a broken array", [failed("n1", "ada/a", 200), passed("n2", "bob/b")], ""],
    ["a sweep with a script for each job", [failed("n1", "ada/sweep-#", 100)], ""],
    ["a broken array and 2 other failures", [failed("n1", "ada/a", 100), failed("n1", "u#/b", 2)], ""],
    ["2 users before a long broken array", [failed("n1", two), failed("n1", "eve/e", 200, 10)], "n1"],
    ["a broken array elsewhere", [failed("n1", two), failed("n2", "eve/e", 100)], "n1"],
    ["scripts that also fail elsewhere", [failed("n1", two, 40), failed("n2", two, 2)], ""],
    [
      "scripts that rarely fail elsewhere",
      [failed("n1", two, 40), failed("n2", two, 2), passed("n2", two, 20, 5)],
      "n1",
    ],
    [
      "a success in between",
      [failed("n1", two, 4), passed("n1", "eve/e", 1, 10), failed("n1", two, 4, 20)],
      "",
    ],
    ["2 bad nodes", [failed("n1", two), failed("n2", two)], "n1 n2", 3],
    ["both of 2 nodes", [failed("n1", two), failed("n2", two)], "", 2],
    [
      "3 bad nodes beside a good one",
      [onEach("n1 n2 n3", (n) => failed(n, two)), passed("n4", two)],
      "n1 n2 n3",
    ],
    [
      "all free nodes, with successes only before and after",
      [onEach("n1 n2 n3", (n) => failed(n, two)), passed("n4", two, 6, -20), passed("n4", two, 6, 20)],
      "",
    ],
    [
      "an idle node after a cluster-wide failure",
      [failed("n1", two), failed("n2", two), passed("n2", two, 40, 20)],
      "",
    ],
    ["a short streak where many jobs fail", [failed("n1", "u#/a"), noisyPeers], ""],
    ["a long streak where many jobs fail", [failed("n1", "u#/a", 12), noisyPeers], "n1"],
    ["multi-node jobs on the same nodes", [failed("n1,n2", two)], ""],
    ["multi-node jobs whose other node works", [failed("n1,n2", two), passed("n2", "eve/e", 1, 20)], "n1"],
    ["failures of 10 minutes ago", [failed("n1", two, 6, -310)], ""],
  ])("%s", (_, listed, expected, nodes) => expect(blamed(judge(listed, [], nodes))).toBe(expected));

  it("names counts, users and jobs, and counts a repeated listing once", () => {
    const listed = failed("n1", two, 7).map((job, index) => ({ ...job, id: `${index}` }));
    expect(judge([listed, listed.map((job) => ({ ...job })), passed("n2", two, 4)])[0]?.fault).toEqual({
      ...{ since: now, lastFailureAt: start + 7, summary: "7 consecutive jobs of 2 users failed" },
      evidence:
        "Failed jobs by user: ada (4), bob (3). Examples: jobs 6, 5. They ran 2 scripts. On other nodes, 4 of their 4 jobs succeeded.",
    });
    expect(judge([failed("n1", two, 125)])[0]?.fault?.summary).toMatch(/^at least 100 /);
  });

  it("bounds the history by count and age", () => {
    const history = addJobs(new Map(), failed("n1", "u#/a", 200), now);
    expect(history.get("n1")).toHaveLength(150);
    expect(addJobs(history, [], now + 21_600).size).toBe(0);
  });
});

describe("the end of a fault", () => {
  const streak = failed("n1", two);
  const raised = judge([streak]);
  const excuse = (records: readonly FailureRecord[], out: string[], critical: string[] = [], at = now) =>
    excuseNodes(records, {
      ...{ now: at, agents: agentsOf(2000) },
      ...{ outOfService: new Set(out), withCriticalAlert: new Set(critical) },
    });

  it("is not an empty history, or the success of a job that started earlier", () => {
    const long = passed("n1", "eve/e", 1, -100).map((job) => ({ ...job, endedAt: now }));
    expect(judge([], raised)).toEqual(raised);
    expect(judge([long], raised)).toEqual(raised);
  });

  it("is a later success", () => expect(judge([streak, passed("n1", two, 1, 10)], raised)).toEqual([]));

  it("is an undrain, after which only new failures count", () => {
    const undrained = excuse(excuse(raised, ["n1"]), [], [], start + 100);
    expect(blamed(judge([streak], undrained))).toBe("");
    expect(blamed(judge([streak, failed("n1", two, 6, 100)], undrained))).toBe("n1");
    expect(excuse(undrained, [], [], now + 21_600)).toEqual([]);
  });

  it("is a day without failures, but only in service", () => {
    expect(blamed(excuse(raised, [], [], now + 86_400))).toBe("");
    expect(blamed(excuse(raised, ["n1"], [], now + 30 * 86_400))).toBe("n1");
  });

  it("is a spread to the cluster, unless the node is drained", () => {
    const listed = [streak, onEach("n2 n3", (node) => failed(node, two, 6, 60))];
    expect(blamed(judge(listed, raised))).toBe("");
    expect(blamed(judge(listed, excuse(raised, ["n1"])))).toBe("n1");
  });

  it("is not a later critical alert, although an earlier one prevents it", () => {
    expect(excuse(excuse(raised, [], ["n1"]), [])).toEqual(raised);
    const explained = excuse([], [], ["n1"]);
    expect(blamed(judge([streak], explained))).toBe("");
    expect(blamed(judge([streak], excuse(explained, [])))).toBe("");
  });

  it("is not the limit of records", () => {
    const records = excuse(excuse([], [...agentsOf(2000)].slice(1)).concat(raised), [...agentsOf(2000)]);
    expect([records.length, blamed(records)]).toEqual([1000, "n1"]);
  });
});
