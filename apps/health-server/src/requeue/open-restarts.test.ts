import { createFault } from "@ringrift/protocol";
import type { RequeueIntent } from "@ringrift/protocol/internal";
import { describe, expect, it, vi } from "vitest";
import { now } from "../../sim/index.ts";
import {
  type Change,
  earlierRecord,
  failedScene,
  job,
  mode,
  pause,
  plainRestart,
  RequeueScene,
  rejected,
  restartElsewhere,
  set,
  unrecognized,
} from "./server-requeues.test.kit.ts";

const lastText = async (scene: RequeueScene): Promise<string> =>
  (await scene.page()).records.at(-1)?.text ?? "";
const audit = async ({ server }: RequeueScene): Promise<string[]> =>
  Array.from(
    JSON.stringify(await server.request("GET", "audit")).matchAll(
      /"summary":"([^":]*job 7[^":]*).*?"outcome":"(\w+)/g,
    ),
    ([, summary = "", outcome]) => `${summary.replace(/job 7[^,]*/, "job")} ${outcome}`,
  ).sort();

/** A failed job, just after its requeue. */
async function requeuedScene(): Promise<RequeueScene> {
  const scene = await failedScene();
  await scene.pass(20);
  expect(scene.commands).toEqual(["requeue"]);
  return scene;
}

describe("a request", () => {
  it("is not repeated if it takes effect after its timeout", async () => {
    const scene = await failedScene();
    const { requeue } = scene.slurm;
    scene.slurm.requeue = async (queued) => {
      setTimeout(requeue, 18_000, queued);
      throw new Error("timed out");
    };
    await scene.pass(48, 4);
    expect(scene.commands).toEqual(restartElsewhere);
    expect(await lastText(scene)).toContain("someone else may have requeued it");
    expect(await audit(scene)).toEqual(["Requeue job unknown", "Update job, excluding gpu-1 succeeded"]);
  });

  it("is repeated if it never arrives", async () => {
    const scene = await failedScene();
    vi.spyOn(scene.slurm, "requeue").mockRejectedValueOnce(unrecognized);
    await scene.pass(80, 4);
    expect([await lastText(scene), scene.commands]).toEqual([
      "Requeued (restart 1 of 3), excluding gpu-1.",
      restartElsewhere,
    ]);
  });

  it.each<[string, Change]>([
    ["canceled", job({ state: "ended" })],
    ["requeued and held by its owner", job({ state: "held", hasRequeueHold: true, restarts: 1 })],
    ["replaced by another user's job", job({ state: "pending", restarts: 1, uid: 5 })],
  ])("is not recorded as a restart if the job was %s first", async (_, change) => {
    const scene = await failedScene();
    scene.slurm.requeue = async () => void change(scene);
    await scene.pass(80);
    expect([await scene.decisions(), scene.commands]).toEqual(["", []]);
  });
});

describe("a requeued job", () => {
  it("is resumed despite a new term, a pause and `off`, and alerts while it cannot exit", async () => {
    const scene = await requeuedScene();
    const { server } = scene;
    const firing = (): unknown =>
      server.overview.alerts()?.flatMap(({ kind, state }) => (state === "firing" ? kind : []));
    scene.change({ state: "completing" });
    server.elect();
    await pause(scene);
    mode("off")(scene);
    await scene.pass(280);
    expect([await scene.decisions(), scene.commands]).toEqual(["held", ["requeue", "exclude gpu-1"]]);
    expect(firing()).not.toContain("requeue_stalled");
    await scene.pass(60);
    expect(firing()).toContain("requeue_stalled");
    scene.change({ state: "pending" });
    await scene.pass(200);
    expect([await scene.decisions(), scene.commands]).toEqual(["released", restartElsewhere]);
    expect(firing()).not.toContain("requeue_stalled");
  });

  it.each<[string, Change, readonly string[]]>([
    ["canceled", job({ state: "ended", finalState: "CANCELLED" }), ["requeue"]],
    ["held", job({ hasOtherHold: true }), restartElsewhere],
    ["requeued and held again", job({ state: "held", hasRequeueHold: true, restarts: 2 }), ["requeue"]],
    ["replaced by another user's job", job({ uid: 5 }), ["requeue"]],
    ["replaced by a job with its ID", job({ restarts: 0 }), ["requeue"]],
  ])("is not released if it was %s", async (_, change, commands) => {
    const scene = await requeuedScene();
    change(scene);
    await scene.pass(40);
    expect([await scene.decisions(), scene.commands]).toEqual(["abandoned", commands]);
  });

  it.each(["COMPLETED", "TIMEOUT", "OUT_OF_MEMORY"])(
    "counts as restarted if it has already ended as %s",
    async (finalState) => {
      const scene = await requeuedScene();
      scene.change({ state: "ended", finalState });
      await scene.pass(40);
      expect([await scene.decisions(), scene.commands]).toEqual(["released", ["requeue"]]);
      expect(await lastText(scene)).not.toContain("canceled");
    },
  );

  it.each<[string, Change]>([
    ["has lost its lease", ({ server }) => Object.assign(server, { hasLease: false })],
    ["has been replaced", ({ server }) => server.elect("server-2")],
    ["is waking up", ({ server }) => Object.assign(server, { isWaking: true })],
    [
      "has not confirmed the replicated state",
      ({ server }) =>
        server.emit({
          type: "agreed",
          agreed: { value: server.overview.serializedDecisions(), stamp: "1.2", confirmed: false },
        }),
    ],
  ])("is left alone by a leader that %s", async (_, change) => {
    const scene = await requeuedScene();
    change(scene);
    await scene.pass(40);
    expect(scene.commands).toEqual(["requeue"]);
  });

  it("is not resumed by a leader that loses its lease while it reads the queue", async () => {
    const scene = await requeuedScene();
    scene.slurm.conflict = async () => {
      scene.server.hasLease = false;
      return { kind: "successor", job: "8" };
    };
    await scene.pass(40);
    expect(scene.commands).toEqual(["requeue", "exclude gpu-1"]);
  });

  it("is not abandoned by a leader that has lost its lease", async () => {
    const scene = await requeuedScene();
    scene.change({ state: "ended" });
    scene.server.hasLease = false;
    await scene.pass(40);
    expect(scene.server.overview.operatorDecisions().requeues).toMatchObject([{ stage: "held" }]);
  });

  it("gets no second update from a leader that has lost its lease", async () => {
    const scene = await requeuedScene();
    vi.spyOn(scene.slurm, "postpone").mockImplementationOnce(async () => {
      scene.server.hasLease = false;
      throw rejected;
    });
    await scene.pass(40);
    expect(scene.commands).toEqual(["requeue"]);
  });

  it("waits for a copy that its script submitted, even if Slurm rejects the exclusion", async () => {
    const scene = await requeuedScene();
    scene.conflict = { kind: "successor", job: "8" };
    vi.spyOn(scene.slurm, "postpone").mockRejectedValueOnce(rejected);
    await scene.pass(40);
    expect(scene.commands).toEqual(["requeue", "postpone", "resume after 8"]);
    expect(await lastText(scene)).toContain("waits for job 8");
  });

  it("does not wait for a successor that waits for it", async () => {
    const scene = await requeuedScene();
    scene.conflict = { kind: "chain", job: "8" };
    await scene.pass(40);
    expect([await lastText(scene), scene.commands]).toEqual([
      expect.stringContaining("submitted job 8"),
      restartElsewhere,
    ]);
  });

  it.each([rejected, unrecognized])(
    "stays postponed beside a copy that it cannot wait for: %s",
    async (error) => {
      const scene = await requeuedScene();
      scene.conflict = { kind: "successor", job: "8" };
      const resume = vi.spyOn(scene.slurm, "resume").mockRejectedValue(error);
      await scene.pass(400, 10);
      expect([await scene.decisions(), resume.mock.calls.every(([, after]) => after === "8")]).toEqual([
        "stalled",
        true,
      ]);
      expect(scene.commands.length).toSatisfy((count: number) => count > 4 && count < 12);
      resume.mockRestore();
      scene.conflict = null;
      await scene.pass(160, 40);
      expect([await scene.decisions(), scene.commands.at(-1)]).toEqual(["released", "resume"]);
    },
  );

  it("is resumed even if the queue cannot be read", async () => {
    const scene = await requeuedScene();
    scene.slurm.conflict = () => Promise.reject(new Error("timed out"));
    await scene.pass(120);
    expect([await scene.decisions(), scene.commands.at(-1)]).toEqual(["released", "resume"]);
  });

  it.each([rejected, unrecognized])("starts by itself if every update fails with %s", async (error) => {
    const scene = await requeuedScene();
    scene.conflict = { kind: "successor", job: "8" };
    scene.slurm.postpone = scene.slurm.resume = () => Promise.reject(error);
    await scene.pass(60, 4);
    expect((await scene.page()).records).toMatchObject([
      { state: "released", exclude: null, exclusions: [] },
    ]);
    expect(await lastText(scene)).toMatch(/gpu-1 could not be excluded.*delays its start.*job 8/);
    expect([scene.commands, await audit(scene)]).toEqual([["requeue"], ["Requeue job succeeded"]]);
  });

  it("avoids the faulty node in spite of a transient error", async () => {
    const scene = await requeuedScene();
    vi.spyOn(scene.slurm, "postpone").mockRejectedValueOnce(unrecognized);
    await scene.pass(60);
    expect(scene.commands).toEqual(restartElsewhere);
  });

  it("is closed without lifting the hold if version 0.3.0 stored it", async () => {
    const scene = await RequeueScene.create();
    scene.run = null;
    scene.change({ state: "held", hasRequeueHold: true, restarts: 1 });
    const intent: RequeueIntent = {
      ...{
        job: { kind: "slurm", id: "7", name: "train", user: "alice" },
        uid: 1000,
        attempt: 0,
        number: 1,
        limit: 3,
      },
      ...{ startedAt: now() - 99, since: now(), at: now(), submittedAt: 0, checkpointAt: null },
      ...{ cause: "Xid 48", exclude: "gpu-1", stage: "held" },
    };
    const value = JSON.stringify({ ...scene.server.overview.operatorDecisions(), requeues: [intent] });
    scene.server.emit({ type: "agreed", agreed: { value, stamp: "1.2", confirmed: true } });
    await scene.pass(60);
    expect([await scene.decisions(), scene.commands]).toEqual(["abandoned", []]);
  });
});

describe("an exclusion", () => {
  const lostGpu = { ...createFault("gpu_lost", "gpu:1", "GPU lost"), ageSeconds: 100 };

  /** Runs an attempt that fails from a fault on the node. */
  async function failOn(scene: RequeueScene, nodeId: string): Promise<void> {
    scene.change({ state: "running", startedAt: now(), nodes: [nodeId] });
    await scene.pass(20);
    scene.fail({ nodeId, checkpoint: { step: 1, at: now() - 5 } });
    await scene.pass(80);
  }

  it("is not needed for a drained node", async () => {
    const scene = await failedScene();
    await scene.server.request("POST", "nodes/gpu-1/drain", { reason: "Xid", confirmed: true });
    await scene.pass(60);
    expect([await lastText(scene), scene.commands]).toEqual(["Requeued (restart 1 of 3).", plainRestart]);
  });

  it("is added if the node's drain cannot be read", async () => {
    const scene = await failedScene();
    vi.spyOn(scene.server.slurm, "look").mockRejectedValue(unrecognized);
    await scene.pass(60);
    expect(scene.commands).toEqual(restartElsewhere);
  });

  it("remains the owner's if Slurm ran the job on that node anyway", async () => {
    const scene = await failedScene();
    scene.change({ excludedNodes: ["gpu-1"] });
    await scene.pass(60);
    expect((await scene.page()).records).toMatchObject([{ state: "released", exclusions: [] }]);
  });

  it.each([
    [[], "released"],
    [[lostGpu], "refused no_spare_node"],
  ])(
    "of the only spare postpones the next restart, and with the faults %j ends as: %s",
    async (faults, decision) => {
      const scene = await RequeueScene.create();
      set({ run: null, faults: [lostGpu] })(scene);
      await failOn(scene, "gpu-1");
      scene.slurm.conflict = async ({ excludedNodes }, faulty) =>
        faulty !== null && excludedNodes.length > 0 ? { kind: "no_spare_node" } : null;
      await failOn(scene, "gpu-2");
      expect(await lastText(scene)).toBe(
        "Restart postponed: it has no spare node until gpu-1 has recovered.",
      );
      scene.faults = faults;
      await scene.pass(60, 4);
      expect(await scene.decisions()).toBe(`released, ${decision}`);
    },
  );

  it("is removed if version 0.3.0 added it", async () => {
    const scene = await RequeueScene.create();
    scene.run = null;
    const at = now() - 900;
    const data = { ...earlierRecord("released", at), exclude: "gpu-1" };
    scene.server.overview.events.record({ name: "JOB_REQUEUE", data }, at, null);
    scene.change({ restarts: 1, excludedNodes: ["gpu-1"] });
    await failOn(scene, "gpu-2");
    expect(scene.queued.excludedNodes).toEqual(["gpu-2"]);
  });

  it.each<[string, Change, string[]]>([
    ["has recovered", job({}), []],
    ["is still faulty", set({ faults: [lostGpu] }), ["gpu-1"]],
    [
      "has only a warning about its port",
      set({
        faults: [
          { ...createFault("port_flapping", "port:1", "Flapping"), severity: "warning", ageSeconds: 9 },
        ],
      }),
      ["gpu-1"],
    ],
    [
      "is faulty, and Slurm's nodes cannot be listed",
      (scene) => {
        scene.faults = [lostGpu];
        Object.assign(scene.server.slurm, { nodeNames: async () => [] });
      },
      ["gpu-1"],
    ],
    ["no longer reports", set({ isReporting: false }), ["gpu-1"]],
    [
      "has left Slurm",
      (scene) => {
        scene.isReporting = false;
        Object.assign(scene.server.slurm, { nodeNames: async () => ["gpu-2", "server-1"] });
      },
      [],
    ],
  ])("at the next restart, by another leader, if its node %s", async (_, change, kept) => {
    const scene = await RequeueScene.create();
    set({ run: null, peers: { "gpu-2": [] } })(scene);
    scene.change({ excludedNodes: ["server-1"] });
    await failOn(scene, "gpu-1");
    change(scene);
    await scene.pass(700, 100);
    scene.server.elect();
    const conflict = vi.spyOn(scene.slurm, "conflict");
    await failOn(scene, "gpu-2");
    expect(conflict.mock.calls[0]?.[0].excludedNodes).toEqual(["server-1", ...kept]);
    expect(scene.queued.excludedNodes).toEqual(["server-1", ...kept, "gpu-2"]);
    expect((await lastText(scene)).includes("no longer excludes gpu-1")).toBe(kept.length === 0);
  });

  it("is the owner's if the owner adds it after its removal", async () => {
    const scene = await RequeueScene.create();
    set({ run: null, peers: { "gpu-2": [] } })(scene);
    await failOn(scene, "gpu-1");
    await failOn(scene, "gpu-2");
    scene.change({ excludedNodes: ["gpu-1", "gpu-2"] });
    await failOn(scene, "server-1");
    expect(scene.queued.excludedNodes).toEqual(["gpu-1", "server-1"]);
  });

  it("is kept if a lost record may have removed it", async () => {
    const scene = await RequeueScene.create();
    scene.run = null;
    await failOn(scene, "gpu-1");
    scene.change({ restarts: 2 });
    scene.server.overview.events.coverage.incomplete = () => "The database was lost.";
    await failOn(scene, "gpu-2");
    expect(scene.queued.excludedNodes).toEqual(["gpu-1", "gpu-2"]);
  });
});

describe("a leader that loses its lease while it reads a job", () => {
  const loseLease = (scene: RequeueScene): void => {
    scene.slurm.read = async () => {
      scene.server.hasLease = false;
      return scene.queued;
    };
  };

  it("records no decision", async () => {
    const scene = await failedScene({ requeue: { appends: false, uid: 1000 } });
    loseLease(scene);
    await scene.pass(40);
    expect([scene.server.hasLease, await scene.decisions()]).toEqual([false, ""]);
  });

  it("does not finish its restart", async () => {
    const scene = await requeuedScene();
    scene.change({ state: "ended" });
    loseLease(scene);
    await scene.pass(40);
    expect(scene.server.overview.operatorDecisions().requeues).toMatchObject([{ stage: "held" }]);
  });
});

it("a new leader records no step of a restart until it has confirmed the replicated state", async () => {
  const scene = await requeuedScene();
  scene.change({ state: "completing" });
  scene.server.elect();
  scene.server.confirmDecisions(false);
  await scene.pass(400, 40);
  expect(await scene.decisions()).toBe("held");
  scene.server.confirmDecisions(true);
  await scene.pass(20);
  expect(await scene.decisions()).toBe("stalled");
});
