import { createFault } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import { describe, expect, it, vi } from "vitest";
import { now } from "../../sim/index.ts";
import { RequeueScene } from "./server-requeues.test.kit.ts";

type Change = (scene: RequeueScene) => unknown;
const job =
  (fields: Partial<RequeueScene["queued"]>): Change =>
  (scene) =>
    scene.change(fields);
const set =
  (fields: Partial<RequeueScene>): Change =>
  (scene) =>
    Object.assign(scene, fields);
const pause: Change = ({ server }) => server.request("POST", "automation/pause", {});
const mode =
  (name: string): Change =>
  ({ server }) =>
    server.server.loadRules(`requeue: ${name}\n`);
const secondRank =
  (fields: (scene: RequeueScene) => object): Change =>
  (scene) => {
    scene.run = {
      world: 2,
      get ranks() {
        return [scene.stuckRank(), { ...scene.stuckRank(), pid: 101, rank: 1, ...fields(scene) }];
      },
    };
  };
const mountDown = { ...createFault("network_mount_down", "server:nfs", "NFS is down"), ageSeconds: 10 };
const rejected = new SchedulerError("Access denied.", { code: "JOB_CHANGE_REJECTED" });
const unrecognized = new SchedulerError("Unspecified error.", { code: "SCHEDULER_FAILED" });
const plainRestart = ["hold", "exclude null", "release"];
const restartElsewhere = ["hold", "exclude gpu-1", "release"];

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
      JSON.stringify(await scene.server.request("GET", "audit")).match(/(Requeue|Release) job 7/g),
    ).toHaveLength(2);
  });

  it.each<[string, Change, string]>([
    ["the policy is off", mode("off"), ""],
    ["the policy is advise", mode("advise"), "advised"],
    ["automation is paused", pause, "waiting paused"],
    [
      "a server is too old",
      ({ server }) => Object.assign(server, { isUpgraded: false }),
      "waiting unavailable",
    ],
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
    ["it is suspended", job({ state: "other" }), ""],
    ["its ranks belong to another user", job({ uid: 1001 }), ""],
    ["its ranks run outside its allocation", job({ nodes: ["gpu-2"] }), "refused unverified"],
    ["no rank runs on its batch node", job({ nodes: ["gpu-0", "gpu-1"] }), "refused truncates"],
    ["its agent is too old", set({ run: { requeue: undefined } }), "refused unverified"],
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
      ({ slurm }) => Object.assign(slurm, { requeueHeld: () => Promise.reject(rejected) }),
      "refused rejected",
    ],
  ])("is left alone if %s", async (_, change, decisions) => {
    const scene = await RequeueScene.create();
    await change(scene);
    await scene.pass(480, 40);
    expect([await scene.decisions(), scene.commands]).toEqual([decisions, []]);
  });

  it.each<[string, Change]>([
    ["is canceled", job({ state: "ended" })],
    ["loses its consent", job({ comment: "" })],
    ["is requeued by its owner", job({ restarts: 1 })],
    ["meets a pause", pause],
    ["meets a changed policy", mode("advise")],
    ["meets a lost lease", ({ server }) => Object.assign(server, { hasLease: false })],
  ])("is left alone if it %s after the intent was replicated", async (_, change) => {
    const scene = await RequeueScene.create();
    let hasChanged = false;
    scene.slurm.read = async () => {
      hasChanged ||= Boolean(scene.server.overview.operatorDecisions().requeues?.length);
      if (hasChanged) await change(scene);
      return scene.queued;
    };
    for (let step = 0; step < 12 && !hasChanged; step += 1) await scene.pass(40, 40);
    expect([hasChanged, scene.commands]).toEqual([true, []]);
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
    expect((await scene.page()).records[0]?.cause).toMatch(rank.gpu === "a" ? "GPU lost" : "hung");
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
  async function failedScene(...outcome: Parameters<RequeueScene["fail"]>): Promise<RequeueScene> {
    const scene = await RequeueScene.create();
    scene.fail(...outcome);
    return scene;
  }

  it.each<[string, Change, string]>([
    ["it was canceled or completed", job({ state: "ended" }), ""],
    ["its script is still running", job({ state: "running" }), ""],
    [
      "its script has launched the ranks again",
      (scene) => set({ run: { startedAt: now() + 1 }, stuckAt: now() + 999 })(scene),
      "",
    ],
    ["it requires the node", job({ requiredNodes: ["gpu-1"] }), "refused required_node"],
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
    expect(scene.commands).toEqual([...restartElsewhere, "hold", "exclude gpu-2", "release"]);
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

  it("is requeued once if the request takes effect after its timeout", async () => {
    const scene = await failedScene();
    const hold = scene.slurm.requeueHeld;
    scene.slurm.requeueHeld = async (queued) => {
      setTimeout(hold, 18_000, queued);
      throw new Error("timed out");
    };
    await scene.pass(48, 4);
    expect(scene.commands).toEqual(restartElsewhere);
  });

  it("is left alone if only its log blames the node", async () => {
    const scene = await failedScene({ faults: [], logs: [[{ rule: "gpu_ecc", line: 1, rank: 0 }]] });
    await scene.pass(60);
    expect((await scene.server.overview.pastJobs()).jobs[0]?.diagnosis?.verdict).toBe("node");
    expect(scene.commands).toEqual([]);
  });

  it("is released despite a lost response, a new term and a pause, and alerts while it cannot exit", async () => {
    const scene = await failedScene();
    const { slurm, server } = scene;
    const hold = slurm.requeueHeld;
    slurm.requeueHeld = async (queued) => {
      await hold(queued);
      scene.change({ state: "completing" });
      throw new Error("timed out");
    };
    const firing = (): unknown =>
      server.overview.alerts()?.flatMap(({ kind, state }) => (state === "firing" ? kind : []));
    await scene.pass(20);
    server.elect();
    await pause(scene);
    mode("off")(scene);
    await scene.pass(280);
    expect(firing()).not.toContain("requeue_stalled");
    await scene.pass(60);
    expect(firing()).toContain("requeue_stalled");
    scene.change({ state: "held" });
    await scene.pass(200);
    expect([await scene.decisions(), scene.commands]).toEqual(["released", restartElsewhere]);
    expect(firing()).not.toContain("requeue_stalled");
  });

  it.each<[string, Change]>([
    ["canceled", job({ state: "ended", hasRequeueHold: false })],
    ["held by its owner", job({ state: "pending", hasRequeueHold: false, hasOtherHold: true })],
    ["requeued and held again", job({ restarts: 2 })],
  ])("is not released if it was %s meanwhile", async (_, change) => {
    const scene = await failedScene();
    await scene.pass(20);
    change(scene);
    await scene.pass(40);
    expect([await scene.decisions(), scene.commands]).toEqual(["abandoned", ["hold"]]);
  });

  it("waits for a copy that its script submitted on being requeued", async () => {
    const scene = await failedScene();
    await scene.pass(20);
    scene.conflict = { kind: "successor", job: "8" };
    await scene.pass(20);
    expect(scene.commands).toEqual(["hold", "exclude gpu-1 after 8", "release"]);
    expect((await scene.page()).records[0]?.text).toContain("job 8");
  });

  it("waits for its copy even if Slurm rejects the exclusion", async () => {
    const scene = await failedScene();
    await scene.pass(20);
    scene.conflict = { kind: "successor", job: "8" };
    vi.spyOn(scene.slurm, "prepare").mockRejectedValueOnce(rejected);
    await scene.pass(20);
    expect(scene.commands).toEqual(["hold", "exclude null after 8", "release"]);
  });

  it.each([rejected, unrecognized])("stays held beside a copy that it cannot wait for: %s", async (error) => {
    const scene = await failedScene();
    await scene.pass(20);
    scene.conflict = { kind: "successor", job: "8" };
    scene.slurm.prepare = () => Promise.reject(error);
    await scene.pass(320, 40);
    expect([await scene.decisions(), scene.commands]).toEqual(["stalled", ["hold"]]);
    scene.conflict = null;
    await scene.pass(160, 40);
    expect(scene.commands).toEqual(["hold", "release"]);
  });

  it("is released even if the queue cannot be read", async () => {
    const scene = await failedScene();
    await scene.pass(20);
    scene.slurm.conflict = () => Promise.reject(new Error("timed out"));
    await scene.pass(120);
    expect(scene.commands).toEqual(restartElsewhere);
  });

  it.each([rejected, unrecognized])("is released if the exclusion fails with %s", async (error) => {
    const scene = await failedScene();
    scene.slurm.prepare = () => Promise.reject(error);
    await scene.pass(60, 4);
    expect(scene.commands).toEqual(["hold", "release"]);
    expect((await scene.page()).records).toMatchObject([
      { exclude: null, text: expect.stringContaining("gpu-1 could not be excluded") },
    ]);
  });

  it("avoids the faulty node in spite of a transient error after a long wait", async () => {
    const scene = await failedScene();
    await scene.pass(20);
    scene.change({ state: "completing" });
    await scene.pass(120);
    vi.spyOn(scene.slurm, "prepare").mockRejectedValueOnce(unrecognized);
    scene.change({ state: "held" });
    await scene.pass(60);
    expect(scene.commands).toEqual(restartElsewhere);
  });

  it("backs off while its release fails, and is released once that works", async () => {
    const scene = await failedScene();
    const downloads = vi.spyOn(scene.slurm, "conflict");
    const release = vi.spyOn(scene.slurm, "release").mockRejectedValue(unrecognized);
    await scene.pass(400, 10);
    expect(downloads.mock.calls.length).toBeLessThan(12);
    release.mockRestore();
    await scene.pass(140);
    expect(await scene.decisions()).toBe("released");
  });
});

describe("a healthy job", () => {
  it.each<[Change, string, RegExp, string]>([
    [job({}), "covered", /0 of 3/, ""],
    [job({ comment: "" }), "not_covered", /scontrol update job=7 Comment=ringrift:requeue=3/, ""],
    [job({ isRequeueable: false }), "not_covered", /SBATCH --requeue/, "not_covered no_requeue"],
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
