import type { StoredJob } from "@ringrift/job-tracker/internal";
import { track } from "@ringrift/job-tracker/test-kit";
import type { PastJob } from "@ringrift/protocol";
import { type OwnerState, operatorStep, ownerStep } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { OwnerNotifications } from "./owner-notifications.ts";

const diagnosis = {
  verdict: "job",
  summary: "KeyError",
  rank: 0,
  node: "gpu-1",
  evidence: [],
  advice: [],
} as const;

function attempt(fields: Partial<PastJob> = {}, stored: Partial<StoredJob> = {}): StoredJob {
  const job: PastJob = {
    ...{ id: "5", name: "train", user: "alice", startedAt: 10, endedAt: 100, nodes: ["gpu-1"], gpus: 1 },
    ...{ failed: true, why: "KeyError", step: null, loss: null, checkpoint: null, lostGpuHours: null },
    kind: "slurm",
    diagnosis,
    ...fields,
  };
  return { job, lastSeenAt: 100, isLost: false, ...stored };
}

/** The events that a leader queues for these attempts, newest first. */
async function queued(
  attempts: readonly StoredJob[],
  {
    tokenToRead = false,
    mode = "off" as "off" | "act",
    records = [] as object[],
    /** The attempts of a second run, and the seconds until then. */
    later = undefined as readonly [readonly StoredJob[], number] | undefined,
  } = {},
) {
  let state: OwnerState = { since: 0, queues: [] };
  let [current, now] = [attempts, 130];
  const requeue = { mode, records: records as never, intents: [] };
  const failures = () => track({ records: current.toReversed(), requeue, now }).ended.toReversed();
  const cluster = {
    orchestrator: { getNodes: () => [] },
    jobTracker: {
      snapshot: () => ({ atRisk: () => [], failures, sources: {} }),
      requeues: { since: () => records },
    },
    wallSeconds: () => now,
    ownerState: () => state,
    setOwnerState: (next: OwnerState) => {
      state = next;
    },
  };
  const parts = { cluster, tokenToRead, hasReceiver: () => true };
  const owners = new OwnerNotifications(parts as never);
  owners.tick();
  if (later) {
    // The tracker can drop an attempt for a while.
    current = [];
    owners.tick();
    [current, now] = [later[0], now + later[1]];
    owners.tick();
  }
  return state.queues.flatMap(({ user, pending }) =>
    pending.map(({ latest, count }) => ({ ...latest, user, count })),
  );
}

const interrupted = { interruption: {} as never };
const pod = { kind: "kubernetes", id: "vision/train", name: "vision/train" } as const;

it.each([
  ["a Slurm job", attempt(), ["alice"]],
  ["a pod, whatever UID it runs as", attempt(pod), ["vision"]],
  ["a pod without a known namespace", attempt({ ...pod, id: "0f3c", name: "" }), []],
  ["a container, which chooses its UID", attempt({ kind: "container" }), []],
  ["a job whose Slurm state is still missing", attempt({}, { awaitsScheduler: true }), []],
  [
    "a canceled job",
    attempt({ diagnosis: { ...diagnosis, verdict: "scheduler" } }, { stoppedAs: "cancelled" }),
    [],
  ],
])("chooses the recipient of %s", async (_, ended, users) => {
  expect((await queued([ended])).map(({ user }) => user)).toEqual(users);
});

it.each([
  [false, [null, "ringrift diagnose FILE", "ringrift job vision/train"]],
  [true, [null, "ringrift diagnose FILE"]],
])("advises only commands that the owner may run, with tokenToRead %s", async (tokenToRead, commands) => {
  const advice = [
    operatorStep("drain", "", "ringrift drain gpu-1"),
    ownerStep("restart_job", "Restart the job on a node other than gpu-1."),
    { text: "A step without an audience.", command: "py-spy dump" },
    ownerStep("task", "", "ringrift diagnose FILE"),
  ];
  const [event] = await queued([attempt({ ...pod, diagnosis: { ...diagnosis, verdict: "node", advice } })], {
    tokenToRead,
  });
  expect(event?.advice.map(({ command }) => command)).toEqual(commands);
  expect(event?.advice[0]?.text).toBe("Restart the job on a node other than gpu-1.");
});

it("distinguishes restarts, a crash loop and its final failure", async () => {
  const attempts = [5, 4, 3, 2, 1, 0].map((restarts) =>
    attempt({ startedAt: restarts * 10, endedAt: restarts * 10 + 9, restartsWithoutProgress: restarts }),
  );
  expect(await queued(attempts)).toMatchObject([
    {
      type: "failed",
      count: 1,
      summary: "job 5 failed in a crash loop (5 restarts without progress): KeyError",
    },
    { type: "crash_loop", count: 2 },
    { type: "restarted", count: 3 },
  ]);
});

it.each([
  ["act", "scheduled", ["requeue_scheduled"]],
  ["act", "held", []],
  ["act", "released", ["requeued"]],
  ["off", "refused", ["failed", "not_requeued"]],
])("never advises resubmitting a job that may be requeued: %s, %s", async (mode, state, types) => {
  const times = { startedAt: 10, since: 100, at: 125 };
  const records = [
    { job: attempt().job, state, reason: "", cause: "Xid 48", text: "", advice: [], ...times },
  ];
  expect(await queued([attempt({}, interrupted)], { mode: mode as never, records })).toMatchObject(
    types.map((type) => ({ type, count: 1 })),
  );
});

it.each<[string, Partial<PastJob>, number]>([
  ["had failed", {}, 1],
  ["was stuck", { hungSince: 50 }, 0],
  ["had an invalid loss", { loss: "NaN" }, 0],
])(
  "notifies a canceled job only of a failure that its owner has not seen: it %s",
  async (_, fields, count) => {
    expect(await queued([attempt(fields, { stoppedAs: "cancelled" })])).toHaveLength(count);
  },
);

it.each<[string, PastJob["kind"], string, "off" | "act", string[]]>([
  ["the same script", "slurm", "train.py", "off", ["failed", "restarted"]],
  ["a script that may be requeued", "slurm", "train.py", "act", ["restarted"]],
  ["the next script", "slurm", "eval.py", "off", ["failed"]],
  ["the same script", "user", "train.py", "off", ["failed", "restarted"]],
  ["another script", "user", "eval.py", "off", ["failed"]],
])("takes only a rerun for a restart: %s of a %s job", async (_, kind, command, mode, types) => {
  const first = attempt({ kind, endedAt: 50 }, { command: "train.py" });
  const attempts = [attempt({ kind, startedAt: 60 }, { ...interrupted, command }), first];
  expect((await queued(attempts, { mode })).map(({ type }) => type)).toEqual(types);
});

const partial = attempt({ endedAt: 20 }, { isPartial: true });

it.each<[string, StoredJob, number, string[][]]>([
  ["arrives", attempt({ step: 80, nodes: ["gpu-1", "gpu-2"] }), 10, [["Last step: 80"]]],
  ["is still missing", partial, 110, []],
  ["never arrives", partial, 120, [[]]],
])(
  "waits for the last node's record, even long after the first exit: it %s",
  async (_, next, seconds, all) => {
    expect((await queued([partial], { later: [[next], seconds] })).map(({ details }) => details)).toEqual(
      all,
    );
  },
);
