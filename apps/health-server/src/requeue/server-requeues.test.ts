import { createFault, type NodeRank } from "@ringrift/protocol";
import { describe, expect, it, vi } from "vitest";
import { now } from "../../sim/index.ts";
import {
  type Change,
  failedScene,
  job,
  mode,
  mountDown,
  pause,
  plainRestart,
  RequeueScene,
  rejected,
  restartElsewhere,
  secondRank,
  set,
} from "./server-requeues.test.kit.ts";

describe("a hung job", () => {
  it("is announced, and restarted once after the grace period", async () => {
    const scene = await RequeueScene.create();
    await scene.pass(360);
    expect([await scene.decisions(), scene.commands]).toEqual(["scheduled", []]);
    await scene.pass(60);
    expect([await scene.decisions(), scene.commands]).toEqual(["released", plainRestart]);
    await scene.pass(700, 100);
    expect(scene.server.overview.operatorDecisions().requeues).toEqual([]);
    expect(
      JSON.stringify(await scene.server.request("GET", "audit")).match(/(Requeue|Release|Update) job 7/g),
    ).toEqual(["Requeue job 7"]);
  });

  it.each<[string, Change, string]>([
    ["the policy is off", mode("off"), ""],
    ["the policy is advise", mode("advise"), "advised"],
    ["automation is paused", pause, "waiting paused"],
    [
      "its diagnosis is not saved",
      ({ server }) => Object.assign(server.overview.events, { query: async () => [] }),
      "waiting unsaved",
    ],
    [
      "a lost history may hide 3 restarts",
      (scene) => {
        scene.change({ restarts: 3 });
        scene.server.overview.events.coverage.incomplete = () => "The database was lost.";
      },
      "refused job_limit",
    ],
    ["it has no consent", job({ comment: "Requeue=1" }), ""],
    ["its consent is malformed", job({ comment: "ringrift:requeue=no" }), "refused invalid_consent"],
    ["it is interactive", job({ isBatch: false }), "refused interactive"],
    ["it is heterogeneous", job({ target: null }), "refused heterogeneous"],
    ["it is held", job({ hasOtherHold: true }), "refused on_hold"],
    ["it has queued its successor", set({ conflict: { kind: "chain", job: "8" } }), "refused chain"],
    ["it is suspended", job({ state: "other" }), ""],
    ["its ranks belong to another user", job({ uid: 1001 }), ""],
    ["its ranks run outside its allocation", job({ nodes: ["gpu-2"] }), "refused unverified"],
    ["no rank runs on its batch node", job({ nodes: ["gpu-0", "gpu-1"] }), "refused output_unchecked"],
    ["its agent cannot verify the job", set({ run: { requeue: undefined } }), "refused unverified"],
    [
      "it truncates its output",
      set({ run: { requeue: { target: "7", appends: false, uid: 1000 } } }),
      "refused truncates",
    ],
    [
      "its ranks are left from an earlier attempt",
      (scene) => set({ run: { startedAt: now() - 800 } })(scene),
      "",
    ],
    ["it reports over HTTP", set({ rank: { pid: 0 } }), ""],
    ["a rank is stopped", secondRank(() => ({ process: "stopped" })), "waiting rank_stopped"],
    ["a rank has crashed", secondRank(() => ({ process: "ended", end: "KeyError" })), "refused rank_failed"],
    [
      "its loss is NaN",
      secondRank((scene) => ({ progress: { ...scene.stuckRank().progress, loss: "NaN" } })),
      "refused invalid_loss",
    ],
    [
      "another run in it makes steps",
      secondRank((scene) => ({ progress: { ...scene.stuckRank().progress, stepAt: now() } })),
      "waiting progressing",
    ],
    [
      "Slurm rejects the request",
      ({ slurm }) => Object.assign(slurm, { requeue: () => Promise.reject(rejected) }),
      "refused rejected",
    ],
  ])("is left alone if %s", async (_, change, decisions) => {
    const scene = await RequeueScene.create();
    await change(scene);
    await scene.pass(480, 40);
    expect([await scene.decisions(), scene.commands]).toEqual([decisions, []]);
  });

  it.each<[string, Change, Change]>([
    ["its file server returns", set({ faults: [mountDown] }), set({ faults: [] })],
    [
      "Slurm responds again",
      ({ slurm }) => Object.assign(slurm, { read: () => Promise.reject(new Error("timed out")) }),
      (scene) => Object.assign(scene.slurm, { read: async () => scene.queued }),
    ],
    ["its owner consents", job({ comment: "" }), job({ comment: "ringrift:requeue" })],
    ["the policy changes to act", mode("advise"), mode("act")],
  ])("gets a full grace period after %s", async (_, before, after) => {
    const scene = await RequeueScene.create();
    before(scene);
    await scene.pass(480, 40);
    after(scene);
    await scene.pass(280, 40);
    expect([await scene.decisions(), scene.commands]).toEqual(["scheduled", []]);
    await scene.pass(200, 40);
    expect(scene.commands).toEqual(plainRestart);
  });

  it.each([
    [{ gpu: "a" }, restartElsewhere],
    [{ gpu: "b" }, restartElsewhere],
    [{ gpu: "a", process: "ended", end: "SIGABRT" }, restartElsewhere],
    [{ gpu: "b", process: "ended", end: "KeyError" }, []],
  ])("with a rank %j, when GPU a is lost, gets %j", async (rank, commands) => {
    const scene = await RequeueScene.create();
    secondRank(() => rank)(scene);
    for (let ageSeconds = 40; ageSeconds <= 520; ageSeconds += 40) {
      scene.faults = [{ ...createFault("gpu_lost", "gpu:a", "GPU lost"), ageSeconds }];
      await scene.pass(40, 40);
    }
    expect(scene.commands).toEqual(commands);
    expect((await scene.page()).records[0]?.cause).toMatch(rank.gpu === "a" ? "GPU lost" : "was stuck");
  });

  it("is restarted as often as its owner and the operator allow, while it saves checkpoints", async () => {
    const scene = await RequeueScene.create("act\nrequeueLimit: 5");
    scene.change({ comment: "ringrift:requeue=20" });
    expect(JSON.stringify(await scene.pass(20).then(() => scene.page()))).toContain(
      "0 of 5, the cluster's limit",
    );
    for (let attempt = 0; attempt < 6; attempt += 1) {
      scene.relaunch();
      scene.checkpointAt = now() + 5;
      await scene.pass(520, 40);
    }
    expect(await scene.decisions()).toBe(`${"released, ".repeat(5)}refused job_limit`);
  });

  it.each([
    ["ringrift:requeue=3", false, "released, released, refused no_checkpoint"],
    ["ringrift:requeue=9", true, "released, released, released, refused job_limit"],
    ["ringrift:requeue=1", true, "released, refused job_limit"],
  ])("stops at its limit with %s (new checkpoints: %s)", async (comment, saves, decisions) => {
    const scene = await RequeueScene.create();
    scene.change({ comment });
    for (const _ of decisions.split(",")) {
      scene.relaunch();
      if (saves) scene.checkpointAt = now() + 5;
      await scene.pass(520, 40);
    }
    expect(await scene.decisions()).toBe(decisions);
  });

  it.each([
    [{}, plainRestart],
    [{ process: "stopped" }, []],
    [{ process: "ended", end: "KeyError" }, []],
  ])("that then fails, with a second rank in the state %j, gets %j", async (fields, commands) => {
    const scene = await RequeueScene.create();
    secondRank(() => fields)(scene);
    await scene.pass(120);
    scene.fail({ faults: [] });
    await scene.pass(60);
    expect(scene.commands).toEqual(commands);
  });

  it.each<[string, string, number, string]>([
    ["done", "done", 400, "refused finished"],
    ["evaluation", "done", 400, "refused finished"],
    ["checkpoint", "done", 400, "refused finished"],
    ["loader", "done", 400, "released"],
    ["evaluation", "done", 500, "released"],
    ["step", "done", 400, "released"],
    ["data", "done", 300, "released"],
  ])(
    "in the phase %s, whose other rank exited (%s) at step %i, gets: %s",
    async (phase, other, step, decisions) => {
      const scene = await RequeueScene.create();
      const rank = (fields: object): NodeRank => ({
        ...scene.stuckRank(),
        stops: { working: 0, inLoop: 0, outside: 0 },
        progress: {
          ...scene.stuckRank().progress,
          longestEvaluationSeconds: 1,
          longestCheckpointSeconds: 1,
          ...fields,
        },
      });
      const ranks = [
        phase === "loader" ? { ...rank({ phase: "done" }), opensLoader: true } : rank({ phase }),
        { ...rank({ phase: other, step }), pid: 101, rank: 1, process: "ended" as const },
      ];
      scene.run = { world: 2, meeting: "gpu-1:29500", ranks };
      await scene.pass(720, 40);
      expect(await scene.decisions()).toBe(decisions);
    },
  );

  it("costs one download of the queue in advise mode, however long it hangs", async () => {
    const scene = await RequeueScene.create("advise");
    const downloads = vi.spyOn(scene.slurm, "conflict");
    await scene.pass(800, 40);
    expect([await scene.decisions(), downloads.mock.calls.length]).toEqual(["advised", 1]);
  });

  it("is not reported as postponed in advise mode if its diagnosis is not saved", async () => {
    const scene = await RequeueScene.create("advise");
    Object.assign(scene.server.overview.events, { query: async () => [] });
    await scene.pass(480, 40);
    expect(await scene.decisions()).toBe("advised");
  });

  it("is left alone if it then fails from running out of memory", async () => {
    const scene = await RequeueScene.create();
    await scene.pass(120);
    scene.fail({
      faults: [],
      scheduler: { state: "failed" },
      logs: [[{ rule: "host_oom", line: 1, rank: 0 }]],
    });
    await scene.pass(60);
    expect(scene.commands).toEqual([]);
  });
});

describe("a failed job", () => {
  it.each<[string, Change, string]>([
    ["it was canceled", job({ state: "ended", finalState: "CANCELLED" }), ""],
    ["its script hid the exit code", job({ state: "ended", finalState: "COMPLETED" }), "refused exit_hidden"],
    ["it reached its time limit", job({ state: "ended", finalState: "TIMEOUT" }), "refused ended"],
    ["it completed without consent", job({ state: "ended", finalState: "COMPLETED", comment: "" }), ""],
    ["its script is still running", job({ state: "running" }), ""],
    [
      "its script has launched the ranks again",
      (scene) => set({ run: { startedAt: now() + 1 }, stuckAt: now() + 999 })(scene),
      "",
    ],
    ["it requires the node", job({ requiredNodes: ["gpu-1"] }), "refused required_node"],
    ["it was held while it ran", job({ hasOtherHold: true }), "refused on_hold"],
    ["it has a dependent", set({ conflict: { kind: "dependent", job: "8" } }), "refused dependent"],
    ["it failed too long ago", (scene) => scene.change({ endedAt: now() - 121 }), "refused too_late"],
    ["a pause lasts for 2 minutes", pause, "refused paused"],
    ["its storage stays down", set({ faults: [mountDown] }), "refused shared_fault"],
  ])("is left alone if %s", async (_, change, decisions) => {
    const scene = await failedScene();
    await change(scene);
    await scene.pass(160);
    expect([await scene.decisions(), scene.commands]).toEqual([decisions, []]);
  });

  it("is restarted again after an attempt that began on another node within a minute of the first", async () => {
    const scene = await RequeueScene.create();
    for (const nodeId of ["gpu-1", "gpu-2"]) {
      scene.change({ state: "running", startedAt: now(), nodes: [nodeId] });
      await scene.pass(10, 10);
      scene.fail({ nodeId });
      await scene.pass(30, 10);
    }
    expect(scene.commands).toEqual([...restartElsewhere, "requeue", "exclude gpu-2", "resume"]);
  });

  it("starts only 2 minutes after its requeue if a node has crashed", async () => {
    const scene = await failedScene({
      faults: [],
      nodeLoss: "down",
      confirmedLoss: "rebooted",
      scheduler: null,
    });
    const peer = { nodeId: "gpu-2", faults: [], rankIds: [1], world: 2 };
    scene.fail(peer);
    scene.change({ nodes: ["gpu-1", "gpu-2"] });
    await scene.pass(100, 10);
    expect([await scene.decisions(), scene.commands]).toEqual(["held", ["requeue", "postpone"]]);
    await scene.pass(60, 10);
    expect(scene.commands).toEqual(plainRestart);
  });

  it("is left alone if its loss was NaN", async () => {
    const scene = await failedScene({ loss: "NaN" });
    await scene.pass(60);
    expect(scene.commands).toEqual([]);
  });

  it("is not requeued on the basis of a slow read", async () => {
    const scene = await failedScene();
    scene.slurm.read = async () => {
      if (scene.server.overview.operatorDecisions().requeues?.length)
        await new Promise((resolve) => setTimeout(resolve, 8000));
      return scene.queued;
    };
    await scene.pass(40, 4);
    expect([await scene.decisions(), scene.commands]).toEqual(["waiting slow_scheduler", []]);
  });

  it("causes no download of the queue while Slurm is slow", async () => {
    const scene = await failedScene();
    const downloads = vi.spyOn(scene.slurm, "conflict");
    scene.slurm.read = () => new Promise((resolve) => setTimeout(resolve, 8000, scene.queued));
    await scene.pass(40, 4);
    expect([await scene.decisions(), downloads.mock.calls]).toEqual(["waiting slow_scheduler", []]);
  });
});

describe("a healthy job", () => {
  it.each<[Change, string, RegExp, string]>([
    [job({}), "covered", /0 of 3/, ""],
    [job({ comment: "" }), "not_covered", /scontrol update job=7 Comment=ringrift:requeue=3/, ""],
    [job({ isRequeueable: false }), "not_covered", /SBATCH --requeue/, "not_covered no_requeue"],
    [job({ hasOtherHold: true }), "not_covered", /scontrol release/, "not_covered on_hold"],
    [job({ excludedNodes: ["gpu-2"] }), "covered", /0 of 3\.".*job=7 Comment="/, ""],
    [job({ excludedNodes: ["gone"] }), "covered", /^(?!.*scontrol).*name gone, .*cancel the job/, ""],
    [job({ requiredNodes: ["gone"], comment: "" }), "not_covered", /"command":null/, ""],
    [pause, "not_covered", /paused/, ""],
    [mode("off"), "off", /Not enabled/, ""],
    [
      ({ slurm }) => Object.assign(slurm, { read: () => Promise.reject(new Error("No response")) }),
      "unknown",
      /No response/,
      "",
    ],
  ])("shows its coverage, case %#", async (change, state, text, decisions) => {
    const scene = await RequeueScene.create();
    scene.stuckAt = Number.POSITIVE_INFINITY;
    await change(scene);
    await scene.pass(60);
    const { coverage } = await scene.page();
    expect([coverage?.state, await scene.decisions()]).toEqual([state, decisions]);
    expect(JSON.stringify(coverage)).toMatch(text);
  });
});
