import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";
import type { JobScript } from "./world/batch-job.ts";
import type { Setup } from "./world/world.ts";

const cluster: Setup = {
  ...{ nodes: 4, servers: 1, names: "qualified", replicationLagSeconds: 0.1, hasRebootCommand: false },
  ...{ recovery: {}, requeue: "act", hangGraceSeconds: 10 },
};

const submit = (script: Partial<JobScript> = {}, count: number = 1): Step => ({
  ...{ after: 0, action: "submit", node: 0, count, consent: 3, obstacle: null, problem: "gpuFault" },
  ...{ repeats: false, savesCheckpoints: false, completingSeconds: 5, ...script },
});
const hang = submit({ problem: "hang" });
const owner = (after: Step["after"], command: string): Step => ({ after, action: "owner", command });

async function expectRestarts(
  steps: readonly Step[],
  expected: { readonly requeues: number; readonly starts: number },
  tailSeconds: number = 120,
  setup: Partial<Setup> = {},
): Promise<void> {
  const { violation, timeline } = await runScenario({ setup: { ...cluster, ...setup }, steps, tailSeconds });
  const count = (effect: string): number =>
    timeline.filter((line) => line.includes(`  ${effect} of job`)).length;
  expect({ violation, requeues: count("requeue"), starts: count("jobStart") }, timeline.join("\n")).toEqual({
    violation: null,
    ...expected,
  });
}

test.each<[string, Step["after"]]>([
  ["crashLeader", "lastRead"],
  ["crashLeader", "requeue"],
  ["crashLeader", "postpone"],
  ["crashLeader", "resume"],
  ["freezeLeader", "lastRead"],
  ["stallSlurm", "requeueRequest"],
  ["pause", "requeue"],
])("a job is restarted once in spite of %s after %s", (action, after) =>
  expectRestarts([submit(), { after, action, how: "silent", seconds: 60 }], { requeues: 1, starts: 1 }, 140, {
    servers: 3,
  }),
);

test.each<[string, Step[], number]>([
  ["a pause just before the request", [hang, { after: "lastRead", action: "pause" }], 0],
  ["advancing counts that arrive after the grace period", [submit({ problem: "hang", ras: "advancing" })], 0],
  ["withdrawn consent", [hang, owner("conflictCheck", "withdraw")], 0],
  ["a suspension", [hang, owner("conflictCheck", "suspend")], 0],
  ...["cancel", "hold", "requeuehold"].flatMap((command): [string, Step[], number][] => [
    [`${command} during the replication`, [hang, owner("conflictCheck", command)], 0],
    [`${command} after the last read`, [hang, owner("lastRead", command)], Number(command === "hold")],
  ]),
  ...["cancel", "hold"].flatMap((command) =>
    (["requeue", "postpone"] as const).map((stage): [string, Step[], number] => [
      `${command} after the ${stage}`,
      [hang, owner(stage, command)],
      1,
    ]),
  ),
  [
    "a hold while the only server is frozen",
    [
      hang,
      { after: "postpone", action: "resume" },
      { after: 0.07, action: "freezeLeader", seconds: 40 },
      owner(10, "hold"),
    ],
    1,
  ],
])("a job does not run again after %s", (_, steps, requeues) =>
  expectRestarts(steps, { requeues, starts: 0 }),
);

test.each<[string, number, Step, number]>([
  ["a job that always hangs", 2, submit({ problem: "hang", repeats: true }), 450],
  [
    "a job that saves checkpoints",
    3,
    submit({ problem: "hang", repeats: true, savesCheckpoints: true }),
    600,
  ],
  ["a job that loses a GPU within a minute of each start", 2, submit({ repeats: true }), 200],
  ["a cluster with 7 hung jobs", 5, submit({ problem: "hang" }, 7), 200],
])("%s gets %i restarts", (_, count, step, seconds) =>
  expectRestarts([step], { requeues: count, starts: count }, seconds),
);

test.each<Step["after"]>(["conflictCheck", "requeue", "postpone"])(
  "a job runs again if Slurm rejects its updates from the %s on",
  (after) => expectRestarts([submit(), owner(after, "deleteNode")], { requeues: 1, starts: 1 }, 620),
);

test("a requeued job is not reported as ended during a slow epilog", async () => {
  const steps = [submit({ problem: "hang", epilogSeconds: 200 })];
  const setup = { ...cluster, hangGraceSeconds: 60 };
  const { violation, timeline } = await runScenario({ setup, steps, tailSeconds: 480 });
  const notified = timeline.flatMap((line) => /(?:to user0:|webhook \(\w+\):) (\w+)/.exec(line)?.[1] ?? []);
  expect({ violation, notified }, timeline.join("\n")).toEqual({
    violation: null,
    notified: ["critical", "STUCK", "REQUEUED", "restarted"],
  });
});

test("a hung job is restarted once NCCL RAS shows equal counts", () =>
  expectRestarts([submit({ problem: "hang", ras: "equal" })], { requeues: 1, starts: 1 }, 160));

test("a hung job is restarted after the default grace period", () =>
  expectRestarts([hang], { requeues: 1, starts: 1 }, 420, { hangGraceSeconds: undefined }));

test("an owner is notified once when Slurm restarts a hung job whose node has lost power", () => {
  const cutPower = { after: "notification", action: "cutPower", node: 0, count: 1, seconds: 500 } as const;
  return expectRestarts([hang, cutPower], { requeues: 0, starts: 1 }, 400, { hangGraceSeconds: 60 });
});

const busy = { isBusy: true, requeueReservations: true, requeueLimit: 5 };

test.each<[JobScript["problem"], number, number]>([
  ["lostGpuHang", 1, 90],
  ["timeout", 1, 400],
  ["survivedFault", 0, 300],
  ["lostAfterTraining", 0, 300],
  ["xidBeforeEnd", 0, 300],
  ["logOnly", 0, 240],
])(
  "on a busy cluster, an unmodified job with the problem %s gets %i restarts within %i s",
  (problem, count, seconds) =>
    expectRestarts([submit({ problem })], { requeues: count, starts: count }, seconds, busy),
);

test.each<Step["after"]>(["reserve", "requeue", "attach", "jobStart"])(
  "no reservation remains if the leader crashes after the step %s",
  (after) =>
    expectRestarts(
      [submit({ problem: "lostGpuHang" }), { after, action: "crashLeader", how: "silent", seconds: 60 }],
      { requeues: 1, starts: 1 },
      140,
      { ...busy, servers: 3 },
    ),
);

test("a job that hides its exit code is not restarted, and its owner learns why", () =>
  expectRestarts([submit({ hidesExitCode: true })], { requeues: 0, starts: 0 }, 240));
