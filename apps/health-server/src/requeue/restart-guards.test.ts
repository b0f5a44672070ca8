// Each table has a control that is restarted, and then makes one input of a guard false at a time.
import { member } from "@ringrift/cluster-state/test-kit";
import { type AlertRow, createFault, type FaultKind, type NodeRun, type OpenFault } from "@ringrift/protocol";
import type { RequeueIntent } from "@ringrift/protocol/internal";
import { describe, expect, it, vi } from "vitest";
import { now } from "../../sim/index.ts";
import { incidentNodes } from "./candidates.ts";
import {
  type Change,
  earlierRecord,
  failedScene,
  job,
  mode,
  mountDown,
  pause,
  RequeueScene,
  secondRank,
  set,
  unrecognized,
} from "./server-requeues.test.kit.ts";

const nothing: Change = () => undefined;
const server =
  (fields: Partial<RequeueScene["server"]>): Change =>
  (scene) =>
    Object.assign(scene.server, fields);
const replicate =
  (fields: object, confirmed: boolean = true): Change =>
  ({ server }) => {
    const value = JSON.stringify({ ...server.overview.operatorDecisions(), ...fields });
    server.emit({ type: "agreed", agreed: { value, stamp: "1.2", confirmed } });
  };
const loseHistory: Change = ({ server }) =>
  Object.assign(server.overview.events.coverage, { incomplete: () => "The database was lost." });
const fault = (kind: FaultKind, subject: string, severity?: OpenFault["severity"]): OpenFault => ({
  ...createFault(kind, subject, kind),
  ...(severity && { severity }),
  ageSeconds: 900,
});
const portDown = fault("port_down", "port:mlx5_0:1");
const requeues = ({ commands }: RequeueScene): number => commands.filter((each) => each === "requeue").length;

/** Restarts of other jobs, which began this long ago. */
function otherRestarts(count: number, ageSeconds: number, firstId: number = 100): Change {
  return (scene) => {
    const at = now() - ageSeconds;
    const intents = Array.from(
      { length: count },
      (_, index): RequeueIntent => ({
        job: { kind: "slurm", id: String(firstId + index), name: "other", user: "bob" },
        ...{ uid: 5, attempt: 0, number: 1, limit: 3, startedAt: at, since: at, at, submittedAt: 0 },
        ...{ cause: "", exclude: null, checkpointAt: null, stage: "released" },
      }),
    );
    replicate({ requeues: [...(scene.server.overview.operatorDecisions().requeues ?? []), ...intents] })(
      scene,
    );
  };
}

/** The job's node and 3 others in its rack have the fault. */
function rackFault(shared: OpenFault, own: OpenFault[] = [shared]): Change {
  return (scene) => {
    scene.server.others.push(member("gpu-3"), member("gpu-4"));
    Object.assign(scene, { faults: own, peers: { "gpu-2": [shared], "gpu-3": [shared], "gpu-4": [shared] } });
  };
}

/** Replaces the saved diagnoses with one of this age. */
function savedHang(name: string, id: string, ageSeconds: number): Change {
  return ({
    server: {
      overview: { events },
    },
  }) => {
    const query = events.query.bind(events);
    const at = now() - ageSeconds;
    vi.spyOn(events, "query").mockImplementation(async (filter) => {
      const found = await query(filter);
      if (!filter?.names?.includes("JOB_HUNG")) return found;
      const saved = found.map((event) => ({
        ...event,
        name,
        data: { ...event.data, job: { kind: "slurm", id, name: "train", user: "alice" } },
      }));
      return at >= (filter.since ?? 0) ? saved : [];
    });
  };
}

/** What must stop the request, whenever it happens. */
const stoppers: [string, Change][] = [
  ["a cancellation", job({ state: "ended" })],
  ["a suspension", job({ state: "other" })],
  ["a hold", job({ hasOtherHold: true })],
  ["withdrawn consent", job({ comment: "" })],
  ["`Requeue=0`", job({ isRequeueable: false })],
  ["a purge", ({ slurm }) => Object.assign(slurm, { read: async () => null })],
  ["a pause", pause],
  ["`advise`", mode("advise")],
  ["`off`", mode("off")],
  ["a lost lease", server({ hasLease: false })],
  ["a suspension of the server", server({ isWaking: true })],
  ["another leader", ({ server }) => server.elect("server-2")],
  ["an unconfirmed replicated state", replicate({}, false)],
  ["5 other restarts", otherRestarts(5, 0)],
];

describe.each(["hung", "failed"])("a %s job", (kind) => {
  /** Runs until just before the leader's next decision, which is a restart. */
  async function dueScene(): Promise<RequeueScene> {
    if (kind === "failed") return await failedScene();
    const scene = await RequeueScene.create();
    await scene.pass(360, 40);
    expect(await scene.decisions()).toBe("scheduled");
    return scene;
  }

  it.each<[string, Change]>([
    ["nothing", nothing],
    ...stoppers,
    ["its owner's requeue", job({ restarts: 1 })],
    ["a new job with its ID", job({ submittedAt: 5 })],
    ["a new term of the same leader", ({ server }) => server.elect()],
    ["the removal of its intent", replicate({ requeues: [] })],
  ])("meets %s while its intent is being replicated", async (_, change) => {
    const scene = await dueScene();
    const { read } = scene.slurm;
    let hasChanged = false;
    scene.slurm.read = async (id) => {
      if (!scene.server.overview.operatorDecisions().requeues?.length) return await read(id);
      hasChanged = true;
      scene.slurm.read = read;
      await change(scene);
      return await scene.slurm.read(id);
    };
    for (let step = 0; step < 8 && !hasChanged; step += 1) await scene.pass(10, 10);
    await scene.pass(0.5, 0.5);
    expect([hasChanged, requeues(scene)]).toEqual([true, Number(change === nothing)]);
  });

  it.each<[string, Change]>([["nothing", nothing], ...stoppers])(
    "meets %s before the retry of a lost request",
    async (_, change) => {
      const scene = await dueScene();
      const requeue = vi.spyOn(scene.slurm, "requeue").mockRejectedValueOnce(unrecognized);
      for (let step = 0; step < 9 && requeue.mock.calls.length === 0; step += 1) await scene.pass(10, 10);
      await change(scene);
      await scene.pass(80, 10);
      expect(requeue.mock.calls.length).toBe(change === nothing ? 2 : 1);
    },
  );

  it.each<[string, Change, string]>([
    ["nothing", nothing, "released"],
    ["an unconfirmed replicated state", replicate({}, false), ""],
    ["4 recent restarts", otherRestarts(4, 0), "released"],
    ["5 recent restarts", otherRestarts(5, 0), "waiting cluster_limit"],
    ["5 older restarts", otherRestarts(5, 600), "released"],
    ["3 requeues by Slurm", job({ restarts: 3 }), "released"],
    [
      "3 requeues and a lost history",
      (scene) => [job({ restarts: 3 })(scene), loseHistory(scene)],
      "refused job_limit",
    ],
    ["a full disk", ({ server }) => server.disk.fill(999), "waiting unsaved"],
    ["an unreachable file server", set({ faults: [mountDown] }), "waiting shared_fault"],
    ["a note about its file server", set({ faults: [{ ...mountDown, severity: "info" }] }), "released"],
    ["one port fault", set({ faults: [portDown] }), "released"],
    ["a network incident", rackFault(portDown), "waiting shared_fault"],
    ["a network incident on other nodes", rackFault(portDown, []), "released"],
    [
      "a server that has no Slurm",
      ({ server }) => Object.assign(server.slurm, { access: async () => null }),
      "waiting unavailable",
    ],
    ["an NVLink incident", rackFault(fault("nvlink_fabric_error", "nvlink:fabric")), "waiting shared_fault"],
    ["an incident outside the network", rackFault(fault("gpu_overheating", "gpu:1")), "released"],
    ["no spare node", set({ conflict: { kind: "no_spare_node" } }), "refused no_spare_node"],
    ["a successor", set({ conflict: { kind: "successor", job: "8" } }), "refused successor"],
    [
      "a server without Slurm permissions",
      ({ server }) =>
        Object.assign(server.slurm, { access: async () => ({ problem: "Not an administrator." }) }),
      "waiting unavailable",
    ],
  ])("with %s", async (_, change, decision) => {
    const scene = await RequeueScene.create();
    await change(scene);
    if (kind === "failed") scene.stuckAt = Number.POSITIVE_INFINITY;
    await scene.pass(kind === "failed" ? 200 : 400, 40);
    if (kind === "failed") scene.fail();
    await scene.pass(80);
    expect([(await scene.decisions()).split(", ").at(-1), requeues(scene)]).toEqual([
      decision,
      Number(decision === "released"),
    ]);
  });
});

describe("a hang", () => {
  it.each<[string, Change]>([
    ["nothing", nothing],
    ["a step", (scene) => Object.assign(scene, { stuckAt: now() })],
    ["a new term", ({ server }) => server.elect()],
    ["a silent node", set({ isReporting: false })],
    ["a stopped rank", secondRank(() => ({ process: "stopped" }))],
    ["a network incident", rackFault(portDown)],
  ])("meets %s during its grace period", async (_, change) => {
    const scene = await RequeueScene.create();
    await scene.pass(200, 40);
    await change(scene);
    await scene.pass(280, 40);
    expect(requeues(scene)).toBe(Number(change === nothing));
  });

  it("is not restarted if a shared fault begins while its intent is being replicated", async () => {
    const scene = await RequeueScene.create();
    scene.slurm.conflict = async () => {
      scene.faults = [mountDown];
      await new Promise((resolve) => setTimeout(resolve, 3000));
      return null;
    };
    await scene.pass(360, 40);
    await scene.pass(80, 2);
    expect([scene.faults, scene.commands]).toEqual([[mountDown], []]);
  });

  it.each<[string, Change]>([
    ["nothing", nothing],
    ["ranks without a known UID", set({ run: { requeue: { target: "7", appends: true } } })],
    ["progress that stopped before the attempt", (scene) => scene.change({ startedAt: now() + 20 })],
    ["a diagnosis that has resumed", savedHang("JOB_RESUMED", "7", 0)],
    ["only another job's diagnosis", savedHang("JOB_HUNG", "8", 0)],
    ["only the diagnosis of an earlier attempt", savedHang("JOB_HUNG", "7", 900)],
  ])("with %s", async (_, change) => {
    const scene = await RequeueScene.create();
    await scene.pass(200, 40);
    change(scene);
    await scene.pass(280, 40);
    expect(requeues(scene)).toBe(Number(change === nothing));
  });

  it.each([
    ["critical", "exclude gpu-1"],
    ["warning", "postpone"],
  ] as const)("that begins with a %s GPU fault gets: %s", async (severity, command) => {
    const scene = await RequeueScene.create();
    for (let ageSeconds = 40; ageSeconds <= 520; ageSeconds += 40) {
      scene.faults = [{ ...fault("gpu_needs_reset", "gpu:a", severity), ageSeconds }];
      await scene.pass(40, 40);
    }
    expect(scene.commands[1]).toBe(command);
  });

  it("is restarted once, however long Slurm and the agents still show its attempt", async () => {
    const scene = await RequeueScene.create();
    const requeue = vi
      .spyOn(scene.slurm, "requeue")
      .mockImplementation(async () => scene.change({ restarts: 1 }));
    await scene.pass(1600, 80);
    expect(requeue).toHaveBeenCalledOnce();
  });

  it.each([
    [480, "released"],
    [40, "waiting stale"],
  ])("whose second node reports for %i s gets: %s", async (seconds, decision) => {
    const scene = await RequeueScene.create();
    scene.run = { world: 2 };
    scene.change({ nodes: ["gpu-1", "gpu-2"] });
    const { startedAt } = scene.queued;
    for (let passed = 0; passed < 480; passed += 20) {
      const run: NodeRun = {
        ...{ kind: "slurm", id: "7", name: "train", user: "alice", command: "train.py", world: 2 },
        ...{ startedAt, seenAt: now(), requeue: { target: "7", appends: true, uid: 1000 } },
        ranks: [{ ...scene.stuckRank(), rank: 1 }],
      };
      if (passed < seconds) scene.server.report("gpu-2", { runs: scene.run === null ? [] : [run] });
      await scene.pass(20);
    }
    expect(await scene.decisions()).toBe(decision);
  });

  it("in a checkpoint is restarted if no rank has left its loop", async () => {
    const scene = await RequeueScene.create();
    scene.rank = {
      progress: { ...scene.stuckRank().progress, phase: "checkpoint", longestCheckpointSeconds: 1 },
    };
    await scene.pass(480, 40);
    expect(requeues(scene)).toBe(1);
  });

  it("of a pod with a job's ID is not looked up in Slurm", async () => {
    const scene = await RequeueScene.create();
    scene.run = { kind: "kubernetes" };
    const read = vi.spyOn(scene.slurm, "read");
    await scene.pass(200, 40);
    expect([scene.server.overview.hungJobs().length, read.mock.calls]).toEqual([1, []]);
  });

  it("is restarted with the diagnosis of its own attempt", async () => {
    const scene = await RequeueScene.create();
    await scene.pass(200, 40);
    savedHang("JOB_HUNG", "7", 0)(scene);
    await scene.pass(280, 40);
    expect(requeues(scene)).toBe(1);
  });

  it("is not restarted before the leader knows the cluster", async () => {
    const scene = await RequeueScene.create();
    vi.spyOn(scene.server.overview, "isSettled").mockReturnValue(false);
    await scene.pass(480, 40);
    expect([await scene.decisions(), scene.commands]).toEqual(["", []]);
  });

  it("counts toward the job's limit under the next leader, when only its record remains", async () => {
    const scene = await RequeueScene.create();
    scene.change({ comment: "ringrift:requeue=1" });
    await scene.pass(480, 40);
    await scene.pass(700, 100);
    scene.server.elect();
    scene.relaunch();
    await scene.pass(480, 40);
    expect([await scene.decisions(), requeues(scene)]).toEqual(["released, refused job_limit", 1]);
  });
});

it.each([
  ["firing", 1],
  ["resolved", 0],
])("an outage of nodes that is %s puts %i of them in an incident", (state, size) => {
  const alerts = [
    { id: "a", kind: "nodes_down_together", subject: "", state, node: null, explainedBy: null },
    { id: "b", kind: "node_down", subject: "", state, node: "gpu-1", explainedBy: "a" },
  ];
  expect(incidentNodes(alerts as unknown as AlertRow[]).size).toBe(size);
});

describe("a failure", () => {
  it.each<[string, Parameters<RequeueScene["fail"]>[0], string]>([
    ["a node fault", {}, "released"],
    ["truncated output", { requeue: { appends: false, uid: 1000 } }, "refused truncates"],
    ["an unknown UID", { requeue: { appends: true } }, "refused unverified"],
    ["another user's ranks", { requeue: { appends: true, uid: 1001 } }, ""],
    ["ranks outside the allocation", { nodeId: "gpu-2" }, "refused unverified"],
    ["ranks of an earlier attempt", { startedAt: 1 }, ""],
    ["no fault", { faults: [] }, ""],
  ])("with %s", async (_, outcome, decisions) => {
    const scene = await failedScene(outcome);
    await scene.pass(60);
    expect([await scene.decisions(), requeues(scene)]).toEqual([decisions, Number(decisions === "released")]);
  });

  it.each<[OpenFault, number]>([
    [fault("gpu_overheating", "gpu:1"), 1],
    [portDown, 0],
    [fault("volume_disconnected", "volume:a"), 0],
  ])("on two nodes that both have %j gets %i restarts", async (shared, count) => {
    const scene = await RequeueScene.create();
    set({ faults: [shared], peers: { "gpu-2": [shared] } })(scene);
    scene.change({ nodes: ["gpu-1", "gpu-2"] });
    scene.fail({ world: 2 });
    scene.fail({ world: 2, nodeId: "gpu-2", rankIds: [1], faults: [] });
    await scene.pass(60);
    expect(requeues(scene)).toBe(count);
  });

  it.each([
    ["gpu-2", "gpu-1", true, "released"],
    ["gpu-1", "gpu-2", false, "refused truncates"],
  ])("that %s records first waits for %s, which appends: %s", async (first, second, appends, decision) => {
    const scene = await RequeueScene.create();
    set({ peers: { "gpu-2": [] } })(scene);
    scene.change({ nodes: ["gpu-1", "gpu-2"] });
    const at = now();
    scene.fail({ world: 2, nodeId: first });
    await scene.pass(20, 5);
    const late = { nodeId: second, firstExitAt: at, endedAt: at, lastSeenAt: at };
    if (scene.commands.length === 0)
      scene.fail({ ...late, world: 2, rankIds: [1], faults: [], requeue: { appends, uid: 1000 } });
    await scene.pass(20, 5);
    expect(await scene.decisions()).toBe(decision);
  });

  it("is restarted although one of its nodes records nothing", async () => {
    const scene = await failedScene();
    scene.change({ nodes: ["gpu-1", "gpu-2"] });
    await scene.pass(70, 5);
    expect(requeues(scene)).toBe(1);
  });

  it.each([{}, { failed: false, scheduler: null }])(
    "is superseded by a later launch without a fault: %j",
    async (outcome) => {
      const scene = await RequeueScene.create();
      scene.fail();
      scene.change({ state: "running" });
      await scene.pass(100);
      scene.fail({ startedAt: now() - 20, faults: [], ...outcome });
      await scene.pass(60);
      expect(scene.commands).toEqual([]);
    },
  );

  it("is restarted although another job has started on its node", async () => {
    const scene = await failedScene();
    set({ run: { id: "8", startedAt: now() + 1 }, stuckAt: now() + 999 })(scene);
    await scene.pass(20);
    expect(requeues(scene)).toBe(1);
  });

  it("is restarted after a long epilog", async () => {
    const scene = await failedScene();
    scene.change({ state: "completing" });
    await scene.pass(200);
    scene.change({ state: "failed" });
    await scene.pass(40);
    expect(requeues(scene)).toBe(1);
  });

  it("passes the faulty node and the time of the interruption to the search for conflicts", async () => {
    const scene = await failedScene();
    const failedAt = now();
    const conflict = vi.spyOn(scene.slurm, "conflict");
    await scene.pass(60);
    const [intent] = scene.server.overview.operatorDecisions().requeues ?? [];
    expect(conflict.mock.calls.map(([, ...rest]) => rest)).toEqual([
      ["gpu-1", failedAt],
      [null, intent?.at],
    ]);
  });

  it.each<[string, Change, number]>([
    ["nothing", nothing, 0],
    ["an earlier job with its ID", job({ restarts: 0 }), 1],
    ["10 days", (scene) => scene.pass(864_000, 864_000), 0],
  ])("after its last allowed restart and %s", async (_, change, more) => {
    const scene = await failedScene();
    scene.change({ comment: "ringrift:requeue=1" });
    await scene.pass(60);
    await scene.pass(700, 100);
    await change(scene);
    scene.change({ state: "running", startedAt: now() });
    await scene.pass(20);
    scene.fail();
    await scene.pass(60);
    expect(requeues(scene)).toBe(1 + more);
  });

  it.each([
    ["released", 0],
    ["refused", 1],
  ] as const)(
    "with a limit of 1 and an old record in the state %s gets %i restarts",
    async (state, count) => {
      const scene = await RequeueScene.create();
      const at = now() - 5 * 86_400;
      const data = earlierRecord(state, at);
      for (let other = 0; other < 1000; other += 1)
        scene.server.overview.events.record(
          { name: "JOB_REQUEUE", data: { ...data, job: { ...data.job, id: "8" } } },
          at,
          null,
        );
      scene.server.overview.events.record({ name: "JOB_REQUEUE", data }, at, null);
      otherRestarts(1, 0)(scene);
      scene.change({ comment: "ringrift:requeue=1", restarts: 1 });
      scene.fail();
      await scene.pass(20);
      expect(requeues(scene)).toBe(count);
    },
  );

  it("counts a restart whose records a history repair restores out of order", async () => {
    const scene = await RequeueScene.create();
    scene.change({ comment: "ringrift:requeue=1", restarts: 1 });
    scene.run = null;
    await scene.pass(60);
    const at = now() - 9000;
    const events = (["released", "scheduled"] as const).map((state, index) => ({
      ...{
        emitter: "server-2",
        start: 1,
        number: 2 - index,
        name: "JOB_REQUEUE",
        time: at - index,
        epoch: null,
      },
      data: earlierRecord(state, at - index),
    }));
    const log = Object.assign(scene.server.overview.events, { backfillBefore: () => now() });
    log.restore(events, { emitter: "server-2", start: 1, upTo: 2 });
    scene.fail();
    await scene.pass(20);
    expect([await scene.decisions(), scene.commands]).toEqual(["released, refused job_limit", []]);
  });

  it("counts an earlier restart that is only in the replicated state", async () => {
    const scene = await failedScene();
    otherRestarts(1, 900, 7)(scene);
    scene.change({ comment: "ringrift:requeue=1", restarts: 1 });
    await scene.pass(20);
    expect([await scene.decisions(), scene.commands]).toEqual(["released, refused job_limit", []]);
  });

  it("is restarted once the server's Slurm permissions are back", async () => {
    const scene = await failedScene();
    const denied = { scheduler: "slurm", problem: "Not an administrator.", nextStep: null } as const;
    const access = vi.spyOn(scene.server.slurm, "access").mockResolvedValue(denied as never);
    await scene.pass(20);
    expect(await scene.decisions()).toBe("waiting unavailable");
    access.mockRestore();
    await scene.pass(60);
    expect(requeues(scene)).toBe(1);
  });

  it("is not restarted again by a leader that has only the intent of its restart", async () => {
    const scene = await failedScene();
    otherRestarts(1, 0, 7)(scene);
    scene.change({ restarts: 1 });
    await scene.pass(60);
    expect(scene.commands).toEqual([]);
  });

  it("gets no intent from a leader that loses its lease while it reads the queue", async () => {
    const scene = await failedScene();
    scene.slurm.conflict = async () => {
      scene.server.hasLease = false;
      return null;
    };
    await scene.pass(20);
    expect(scene.server.overview.operatorDecisions().requeues).toBeUndefined();
  });

  it("stays refused under the next leader", async () => {
    const scene = await failedScene();
    scene.conflict = { kind: "successor", job: "8" };
    await scene.pass(20);
    scene.conflict = null;
    scene.server.elect();
    await scene.pass(60);
    expect([await scene.decisions(), scene.commands]).toEqual(["refused successor", []]);
  });

  it.each([
    [[], 2],
    [[0], 2],
    [[1], 3],
    [[0, 1, 2, 3], 3],
  ] as [number[], number][])(
    "that repeats, with checkpoints in the attempts %j, gets %i restarts from changing leaders",
    async (saves, count) => {
      const scene = await RequeueScene.create();
      for (let attempt = 0; attempt < 4; attempt += 1) {
        scene.change({ state: "running", startedAt: now(), excludedNodes: [] });
        await scene.pass(20);
        scene.fail({ checkpoint: saves.includes(attempt) ? { step: 1, at: now() - 5 } : null });
        await scene.pass(60);
        scene.server.elect();
      }
      expect(requeues(scene)).toBe(count);
    },
  );
});

it("leaves a failure undecided only until the leader has declined it", async () => {
  const scene = await failedScene();
  const status = () => scene.server.overview.jobTracker.snapshot().failures(0)[0]?.restart;
  const read = vi.spyOn(scene.slurm, "read").mockRejectedValue(unrecognized);
  await scene.pass(20);
  expect(status()).toBe("undecided");
  read.mockRestore();
  scene.change({ comment: "" });
  await scene.pass(20);
  expect([status(), scene.commands]).toEqual(["none", []]);
});
