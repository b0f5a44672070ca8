import { describe, expect, it } from "vitest";
import { now } from "../../sim/index.ts";
import { failedScene, RequeueScene, restartElsewhere, secondRank } from "./server-requeues.test.kit.ts";

const onlyLog = { faults: [], logs: [[{ rule: "gpu_ecc", line: 1, rank: 0 }]] };

describe("the owner of a failed job", () => {
  it("learns that log text alone restarts nothing, once no fault can confirm it", async () => {
    const scene = await failedScene(onlyLog);
    await scene.pass(60);
    expect(await scene.decisions()).toBe("");
    await scene.pass(40);
    expect((await scene.server.overview.pastJobs()).jobs[0]?.diagnosis?.verdict).toBe("node");
    expect([await scene.decisions(), scene.commands]).toEqual(["refused unconfirmed", []]);
  });

  it("gets a restart if a fault confirms the cause after all", async () => {
    const scene = await failedScene(onlyLog);
    const failedAt = now();
    await scene.pass(90, 10);
    const fault = { kind: "gpu_lost", subject: "gpu:1", severity: "critical", summary: "Xid 79" } as const;
    const times = { firstExitAt: failedAt, endedAt: failedAt, lastSeenAt: failedAt };
    scene.fail({ ...onlyLog, ...times, faults: [{ ...fault, at: failedAt, link: "gpu", rank: 0 }] });
    await scene.pass(20, 4);
    expect([await scene.decisions(), scene.commands]).toEqual(["released", restartElsewhere]);
  });

  it("gets no decision about an error in the job's code", async () => {
    const scene = await failedScene({ faults: [], logs: [[{ rule: "memory_limit", line: 1, rank: 0 }]] });
    await scene.pass(160);
    expect((await scene.server.overview.pastJobs()).jobs[0]?.diagnosis?.verdict).toBe("job");
    expect(await scene.decisions()).toBe("");
  });

  it("learns of a second obstacle together with a hidden exit code", async () => {
    const scene = await failedScene({ requeue: { appends: false, uid: 1000 } });
    scene.change({ state: "ended", finalState: "COMPLETED" });
    await scene.pass(20);
    expect(JSON.stringify((await scene.page()).records)).toMatch(/pipefail.*open-mode=append/);
  });

  it("is not blamed for a hidden exit code if the job turns out to have completed", async () => {
    const scene = await failedScene({ scheduler: null });
    const times = { firstExitAt: now(), endedAt: now(), lastSeenAt: now() };
    const completed = { state: "ended", finalState: "COMPLETED" } as const;
    scene.change(completed);
    await scene.pass(100);
    scene.fail({ ...times, failed: false, faults: [], scheduler: { state: "completed" } });
    scene.change(completed);
    await scene.pass(200);
    expect(await scene.decisions()).toBe("");
  });

  it("learns that the script never exited", async () => {
    const scene = await failedScene();
    scene.change({ state: "running", endedAt: null });
    await scene.pass(1600, 50);
    expect(await scene.decisions()).toBe("");
    await scene.pass(200, 50);
    expect([await scene.decisions(), scene.commands]).toEqual(["refused script_continues", []]);
  });

  it.each([
    ["ringrift:requeue", "refused purged"],
    ["", ""],
  ])("with the comment %j learns of a purged record: %j", async (comment, decisions) => {
    const scene = await RequeueScene.create();
    scene.stuckAt = Number.POSITIVE_INFINITY;
    scene.change({ comment });
    await scene.pass(60);
    scene.fail();
    scene.slurm.read = async () => null;
    await scene.pass(20, 10);
    expect(await scene.decisions()).toBe(decisions);
  });
});

it("the consent of a job whose ranks are exiting is not checked", async () => {
  const scene = await RequeueScene.create();
  scene.stuckAt = Number.POSITIVE_INFINITY;
  secondRank(() => ({ process: "ended" }))(scene);
  scene.change({ isRequeueable: false });
  await scene.pass(60);
  expect(await scene.decisions()).toBe("");
});

it("a Slurm setting that defeats restarts is shown to owners and operators", async () => {
  const scene = await RequeueScene.create();
  const restartWarnings = async () => [{ setting: "MinJobAge", problem: "MinJobAge is 2 s.", nextStep: "" }];
  Object.assign(scene.server.slurm, { restartWarnings });
  scene.stuckAt = Number.POSITIVE_INFINITY;
  await scene.pass(700, 100);
  expect((await scene.page()).coverage).toMatchObject({
    state: "not_covered",
    text: expect.stringContaining("MinJobAge is 2 s"),
  });
  expect(JSON.stringify(await scene.server.request("GET", "automation"))).toMatch(
    /"warnings":\[[^\]]*MinJobAge/,
  );
});

it("a job that has queued its successor is refused before any restart is announced", async () => {
  const scene = await RequeueScene.create();
  scene.conflict = { kind: "chain", job: "8" };
  await scene.pass(180);
  expect(await scene.decisions()).toBe("refused chain");
});

it.each([
  [["gpu-2"], "remove gpu-2 from its `--exclude` list"],
  [undefined, "a partition with a spare node"],
])("a job whose excluded spare nodes are %j is advised: %s", async (excludedSpares, advice) => {
  const scene = await failedScene();
  scene.conflict = { kind: "no_spare_node", ...(excludedSpares && { excludedSpares }) };
  await scene.pass(20);
  expect((await scene.page()).records).toMatchObject([
    { reason: "no_spare_node", advice: [{ text: expect.stringContaining(advice) }] },
  ]);
});
