import type { RunningJob } from "@ringrift/jobs";
import { describe, expect, it } from "vitest";
import type { StoredJob } from "../history/job-records.ts";
import type { JobFacts } from "./attempt.ts";
import { track } from "./job-facts.test.kit.ts";

type Step = Partial<JobFacts>;

/** One rank on each of the nodes n0, n1 and so on, with these start times. */
function running(starts: readonly number[], process = "running"): Step {
  const ranks = starts.map((startedAt) => ({ startedAt, process, isHeard: true, progress: null }));
  const parts = starts.map((startedAt, index) => ({ node: `n${index}`, startedAt }));
  const job = { command: "train.py", run: { ranks }, judged: { motion: "moving" } };
  return { parts: parts as never, running: job as unknown as RunningJob };
}

function record(startedAt: number, endedAt: number, fields: Partial<StoredJob> = {}, job = {}): StoredJob {
  const failure = { kind: "slurm", failed: true, nodes: ["n0"], diagnosis: { verdict: "node", advice: [] } };
  const base = { command: "train.py", lastSeenAt: endedAt, isLost: false };
  return { ...base, job: { ...failure, startedAt, endedAt, ...job } as never, ...fields };
}

const idsOf = (...steps: readonly Step[]): readonly string[] => {
  const { ended, live } = track(...steps);
  return [...ended, ...(live ? [live] : [])].map(({ id, phase }) => `${id} ${phase}`);
};

describe("an attempt's ID", () => {
  it.each<[string, Step[], string[]]>([
    ["a late node moves its start", [running([20]), running([10, 20])], ["slurm:5#1 running"]],
    ["its first node exits", [running([10, 20]), running([20])], ["slurm:5#1 running"]],
    ["its ranks exit", [running([10]), running([10], "ended")], ["slurm:5#1 ending"]],
    [
      "only one node has recorded its end",
      [running([10, 20]), { ...running([20]), records: [record(10, 100)] }],
      ["slurm:5#1 ending"],
    ],
    ["its record arrives later", [running([10]), {}, { records: [record(8, 100)] }], ["slurm:5#1 ended"]],
    [
      "its record is revised",
      [{ records: [record(20, 100)] }, { records: [record(10, 105)] }],
      ["slurm:5#1 ended"],
    ],
    [
      "the next one starts before its record arrives",
      [running([10]), running([110]), { ...running([110]), records: [record(10, 100)] }],
      ["slurm:5#1 ended", "slurm:5#2 running"],
    ],
    [
      "launches follow within seconds",
      [{ records: [record(10, 14)] }, { ...running([20]), records: [record(10, 14), record(15, 19)] }],
      ["slurm:5#1 ended", "slurm:5#2 ended", "slurm:5#3 running"],
    ],
  ])("stays with it if %s", (_, steps, ids) => {
    expect(idsOf(...steps)).toEqual(ids);
  });
});

describe("the restart status of a failure", () => {
  const interrupted = record(10, 200, { interruption: {} as never });
  const decision = (state: string, startedAt = 10) =>
    ({ state, stage: state, startedAt, since: startedAt + 5, at: 210 }) as never;
  const act = (fields: Partial<JobFacts["requeue"]> = {}): Step => ({
    requeue: { mode: "act", records: [], intents: [], ...fields },
  });

  it.each<[string, Step, string]>([
    ["restarts are off", {}, "none"],
    ["the leader may restart it", act(), "undecided"],
    ["the policy is not known yet", act({ mode: undefined }), "undecided"],
    ["it is no interruption", { ...act(), records: [record(10, 200)] }, "none"],
    ["the leader has declined it", act({ declinedId: "slurm:5#1" }), "none"],
    ["the leader has declined another attempt", act({ declinedId: "slurm:5#7" }), "undecided"],
    ["the decision is overdue", { ...act(), now: 380 }, "none"],
    ["its requeue is only planned", act({ intents: [decision("planned")] }), "undecided"],
    ["its requeue is replicated", act({ intents: [decision("held")] }), "requeued by us"],
    ["its requeue is recorded", act({ records: [decision("released")] }), "requeued by us"],
    ["an earlier attempt was requeued", act({ records: [decision("released", -100)] }), "undecided"],
    ["Slurm has requeued it", { records: [record(10, 200, {}, { isRequeued: true })] }, "requeued"],
    ["a crashed node's last report lists its ranks", { ...act(), ...running([10]), parts: [] }, "undecided"],
    ["its script runs again", { ...act(), ...running([250]) }, "relaunched"],
    [
      "another program follows it",
      { ...act(), records: [interrupted, record(210, 220, { command: "eval.py" })] },
      "none",
    ],
    [
      "another program starts its next allocation",
      { records: [record(10, 200, { leftAllocation: true }), record(210, 220, { command: "prepare.py" })] },
      "relaunched",
    ],
  ])("follows if %s", (_, step, expected) => {
    const [attempt] = track({ records: [interrupted], ...step }).ended;
    expect(`${attempt?.restart}${attempt?.isOwnRequeue ? " by us" : ""}`).toBe(expected);
  });
});
