import { describeElection } from "@ringrift/presentation/internal";
import type { AlertRow, StatusDocument } from "@ringrift/protocol";
import { describe, expect, it, vi } from "vitest";
import { drainOf, fault, node, statusOf } from "../status.test.kit.ts";
import { statusScreen } from "./status-screen.ts";

const screen = (fields: Partial<StatusDocument>, failed: readonly string[] = [], all = false): string =>
  statusScreen(statusOf({ scheduler: "slurm", ...fields }), { failed, all });

describe("the screen of the status", () => {
  const nodes = [
    node("gpu-1"),
    node("gpu-2", { faults: [fault("warning", "a warm GPU", 120)] }),
    node("gpu-3", { faults: [fault("critical", "a lost GPU", 30), fault("warning", "a slow disk")] }),
    node("gpu-4", { faults: [fault("critical", "silence", 2880)] }),
    node("gpu-5", { faults: [fault("info", "a fault that is not confirmed")] }),
  ];
  const headline = { severity: "critical", title: "2 of 4 nodes need attention", text: "" } as const;

  it("begins with who needs a person, since when and what to do, the worst first, and shows no other node", () => {
    const lines = screen({ headline, nodes }).split("\n");
    expect(lines[0]).toMatch(/^■ 2 of 4 nodes need attention {3}prod, \d\d:\d\d UTC, via coord-2$/);
    expect(lines.slice(1)).toEqual([
      "",
      "■ gpu-4  silence, 48 min",
      "         Mend silence.",
      "■ gpu-3  a lost GPU, 30 s, and 1 more fault",
      "         Mend a lost GPU.",
      "▲ gpu-2  a warm GPU, 2 min",
      "         Mend a warm GPU.",
      "",
      "3 of 4 nodes usable, 24 of 32 GPUs usable",
      "",
      "more: ringrift node gpu-4    ringrift status --all",
    ]);
  });

  it("names a new fault of a node that takes no work, and calls a repaired node not broken", () => {
    const lost = fault("critical", "a lost GPU", 4);
    const text = screen({
      headline: { severity: "ok", tone: "warning", title: "2 of 4 nodes are usable", text: "" },
      nodes: [
        node("gpu-1", { state: "unhealthy", faults: [lost] }),
        node("gpu-2", { state: "evicted", faults: [{ ...lost, ageSeconds: 600, backSeconds: 20 }] }),
      ],
    });
    expect(text).toMatch(/^▲ 2 of 4 nodes are usable/);
    expect(text).toContain("■ gpu-1  a lost GPU, new, 4 s\n         Mend a lost GPU.\n");
    expect(text).toMatch(/ gpu-2 {2}recovering, clear for 20 s \(was: a lost GPU\)\n(?! +Mend)/);
  });

  it.each(["America/Los_Angeles", "Asia/Kolkata"])("shows its time in UTC on a host in %s", (zone) => {
    vi.stubEnv("TZ", zone);
    const text = screen({ timestamp: Date.parse("2026-12-17T09:25Z") / 1000 });
    vi.unstubAllEnvs();
    expect(text).toContain("prod, 09:25 UTC, via");
  });

  it("leads to the job where a job is the worst", () => {
    const stuck = { ...fault("critical", "job 88121 is stuck"), subject: "job:slurm:88121" };
    expect(screen({ faults: [stuck] })).toMatch(/^more: ringrift job 88121 /m);
  });

  it.each([
    ["a$(id)", "'a$(id)'"],
    ["--help", "-- --help"],
  ])("quotes the job ID %s in the suggested command", (id, words) => {
    const stuck = { ...fault("critical", "stuck"), subject: `job:user:${id}` };
    expect(screen({ faults: [stuck] })).toContain(`more: ringrift job ${words} `);
  });

  it("counts no nodes where there are none", () => {
    const counts = { total: 0, takeWork: 0, unknown: 0, gpus: 0, usableGpus: 0 };
    expect(screen({ counts })).toMatch(/via coord-2\n\nmore: /);
  });

  it("shows the election and the score only with --all, or while the quorum is at risk", () => {
    const { cluster } = statusOf();
    const voters = ["a", "b", "c"].map((id) => ({ id, reachable: id !== "c" }));
    expect(screen({})).not.toMatch(/election|score/);
    expect(screen({}, [], true)).toContain("quorum 3 of 3, can lose 1, leader coord-1, score 88");
    const atRisk = { ...cluster, quorum: { held: true, have: 2, need: 2, voters } };
    expect(screen({ cluster: { ...atRisk, election: describeElection(atRisk) } })).toContain(
      "quorum 2 of 3, can lose 0, leader coord-1, score 88",
    );
  });

  it("names the jobs that a fault hit", () => {
    const rowFor = (...hitJobs: readonly string[]) =>
      screen({ nodes: [node("a", { faults: [fault("critical", "a lost GPU", 30)], hitJobs })] }).split(
        "\n",
      )[2];
    expect(rowFor("job 1 ended")).toBe("■ a  a lost GPU, 30 s, job 1 ended");
    expect(rowFor("job 1 ended", "job 2 ended", "job 3 ended", "job 4 ended")).toBe(
      "■ a  a lost GPU, 30 s, job 1 ended, job 2 ended, and 2 more jobs",
    );
  });

  it("shows every node, and how the score is calculated, when it is asked to", () => {
    const text = screen({ nodes }, [], true);
    expect(text).toMatch(/^gpu-1 +agent/m);
    expect(text).toContain("100 x 25%  all is well");
  });

  it("names the servers that did not answer", () => {
    expect(screen({}, ["http://10.0.0.1:8790", "http://10.0.0.3:8790"])).toContain(
      "via coord-2 (10.0.0.1:8790, 10.0.0.3:8790 unreachable)",
    );
  });

  it("shows what is wrong with the cluster, and why training is paused", () => {
    const pipeline = {
      ...statusOf().pipeline,
      state: "paused",
      text: "Training is paused: a reason.",
    } as const;
    const text = screen({ faults: [fault("warning", "2 nodes never started")], pipeline });
    expect(text).toMatch(/^▲ cluster {2}2 nodes never started$/m);
    expect(text).toMatch(/training is paused\nTraining is paused: a reason\.$/m);
    expect(screen({ pipeline: { ...pipeline, unasked: true } })).not.toContain("paused");
  });

  it("names the nodes that a fault of the cluster is about", () => {
    const faults = [{ ...fault("warning", "2 servers are unreachable"), evidence: "coord-1, coord-3" }];
    expect(screen({ faults })).toMatch(/2 servers are unreachable\n +coord-1, coord-3\n +Mend/);
  });

  it("shows the same fault of several nodes once, with a command for all of them", () => {
    const lost = { ...fault("critical", "a lost GPU", 30), action: "Drain the node." };
    const alert = { ...lost, id: "k3f9", node: "a", state: "firing", acknowledged: null, silenced: null };
    const text = screen({
      nodes: ["a", "b"].map((id) => node(id, { faults: [lost] })),
      alerts: [alert as unknown as AlertRow],
    });
    expect(text).toMatch(/ {3}1 cause, prod/);
    expect(text.split("\n").slice(2, 8)).toEqual([
      "■ 2 nodes  a lost GPU, 30 s",
      "           a, b",
      "           Drain the nodes.",
      "           scontrol update nodename=a,b state=drain reason='a lost GPU'",
      "           ringrift ack k3f9 --same",
      "",
    ]);
  });

  it("says of a bad node that it is drained, and offers no command to drain it again", () => {
    const lost = { ...fault("critical", "a lost GPU", 30), action: "Drain the node." };
    const nodes = ["a", "b"].map((id) => node(id, { faults: [lost] }));
    const one = screen({ nodes: nodes.slice(0, 1), drains: [drainOf("a")] });
    expect(one.split("\n").slice(3, 6)).toEqual([
      "     Drained by anna in Slurm at 2027-01-15 08:00 UTC: new fans. Job 88121 is still running.",
      "     Save a support bundle before any reset or reboot.",
      "     ssh a sudo ringrift bundle -o - > a.tar.gz",
    ]);
    const both = screen({ nodes, drains: [drainOf("a")] });
    expect(both).toContain("1 of them is drained. 1 job is still running.");
    expect(both).toContain("scontrol update nodename=b state=drain");
  });

  it("only counts nodes that are drained and well", () => {
    const text = screen({ nodes: [node("a"), node("b")], drains: [drainOf("a"), drainOf("b")] });
    expect(text).toContain("3 of 4 nodes usable, 2 drained, 24 of 32 GPUs usable");
    expect(text).not.toContain("anna");
  });

  it("shows no more than 20 rows, and how many more there are", () => {
    const many = Array.from({ length: 23 }, (_, at) =>
      node(`n${at}`, { faults: [fault("critical", `no drive sd${at}`, 60)] }),
    );
    const text = screen({ nodes: many });
    expect(text.match(/^■ n/gm)).toHaveLength(20);
    expect(text).toContain("and 3 more: ringrift nodes");
  });
});
