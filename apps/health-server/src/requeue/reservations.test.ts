import { expect, it, vi } from "vitest";
import { now } from "../../sim/index.ts";
import {
  type Change,
  job,
  pause,
  plainRestart,
  RequeueScene,
  rejected,
  unrecognized,
} from "./server-requeues.test.kit.ts";

const reservedRestart = ["reserve", "requeue", "postpone", "attach", "resume"];
const reserving = (): Promise<RequeueScene> => RequeueScene.create("act\nrequeueReservations: true");
const lastText = async (scene: RequeueScene): Promise<string | undefined> =>
  (await scene.page()).records.at(-1)?.text;

it.each<[string, Change]>([
  ["starts", (scene) => scene.relaunch()],
  ["is canceled", job({ state: "ended" })],
  ["waits for its array's limit", job({ isBlocked: true })],
  ["is deferred by its owner", (scene) => scene.change({ eligibleAt: now() + 3600 })],
  ["is held", job({ hasOtherHold: true })],
])("a job's nodes are reserved until it %s", async (_, change) => {
  const scene = await reserving();
  await scene.pass(500);
  expect([scene.commands, scene.reservations.size]).toEqual([reservedRestart, 1]);
  expect(await lastText(scene)).toContain("Its healthy nodes were reserved");
  expect(JSON.stringify(await scene.server.request("GET", "audit"))).toContain("as ringrift-7-");
  change(scene);
  await scene.pass(40);
  expect(scene.reservations.size).toBe(0);
});

it("a failed job's reservation leaves out the faulty node", async () => {
  const scene = await reserving();
  scene.fail();
  await scene.pass(40);
  expect(scene.commands[0]).toBe("reserve without gpu-1");
});

it.each<[string, Change, RegExp]>([
  ["it has one", job({ reservation: "team" }), /has its own/],
  ["it has run for longer than its time limit", job({ timeLimitSeconds: 900 }), /used up its time limit/],
  [
    "it shares a node",
    ({ slurm }) => Object.assign(slurm, { reserve: async () => "occupied" }),
    /other jobs/,
  ],
  [
    "Slurm refuses",
    ({ slurm }) => Object.assign(slurm, { reserve: () => Promise.reject(rejected) }),
    /Access denied/,
  ],
])("a job is restarted without a reservation if %s", async (_, change, why) => {
  const scene = await reserving();
  change(scene);
  await scene.pass(460);
  expect(scene.commands).toEqual(plainRestart);
  expect(await lastText(scene)).toMatch(why);
});

it("the attempts' run times add up toward the time limit", async () => {
  const scene = await reserving();
  scene.change({ timeLimitSeconds: 1000 });
  const texts = [];
  for (let attempt = 0; attempt < 3; attempt += 1) {
    scene.relaunch();
    scene.checkpointAt = now() + 5;
    await scene.pass(480);
    texts.push(await lastText(scene));
  }
  expect(texts.map((text) => text?.includes("were reserved"))).toEqual([true, true, false]);
});

it("a reservation that the job cannot use is ended", async () => {
  const scene = await reserving();
  scene.slurm.attach = () => Promise.reject(rejected);
  await scene.pass(460);
  expect([scene.commands, scene.reservations.size]).toEqual([["reserve", ...plainRestart], 0]);
  expect(await lastText(scene)).toContain("were not reserved");
});

it.each<[string, Change]>([
  ["the job is canceled", job({ state: "ended" })],
  ["automation is paused", pause],
  [
    "the response is lost",
    (scene) => {
      scene.change({ comment: "" });
      throw new Error("timed out");
    },
  ],
])("no reservation remains if %s just after its creation", async (_, change) => {
  const scene = await reserving();
  const { reserve } = scene.slurm;
  scene.slurm.reserve = async (...args) => {
    await reserve(...args);
    await change(scene);
    return null;
  };
  await scene.pass(500);
  expect([scene.commands, scene.reservations.size]).toEqual([["reserve"], 0]);
});

it("a job that is held in its reservation is detached from it, but never released", async () => {
  const scene = await reserving();
  await scene.pass(460);
  scene.change({ hasOtherHold: true });
  await scene.pass(40);
  expect(scene.commands).toEqual([...reservedRestart, "detach"]);
});

const deposals: [string, Change][] = [
  ["loses its lease", ({ server }) => Object.assign(server, { hasLease: false })],
  ["is elected again", ({ server }) => server.elect()],
];

it.each(deposals)(
  "no nodes are reserved by a leader that %s while it replicates the restart",
  async (_, depose) => {
    const scene = await reserving();
    const { overview } = scene.server;
    const apply = overview.onMeshEvent.bind(overview);
    const applied = vi.spyOn(overview, "onMeshEvent").mockImplementation((event) => {
      apply(event);
      if (!overview.operatorDecisions().requeues?.length) return;
      applied.mockRestore();
      depose(scene);
    });
    scene.fail();
    await scene.pass(12, 4);
    expect([overview.operatorDecisions().requeues?.length, scene.commands]).toEqual([1, []]);
  },
);

it.each(deposals)("no job is requeued by a leader that %s while it reserves the nodes", async (_, depose) => {
  const scene = await reserving();
  const { reserve } = scene.slurm;
  scene.slurm.reserve = (...args) => {
    depose(scene);
    return reserve(...args);
  };
  scene.fail();
  await scene.pass(12, 4);
  expect([scene.commands, scene.reservations.size]).toEqual([["reserve without gpu-1"], 1]);
});

it.each(deposals)("a job is not detached by a leader that %s while it reads the job", async (_, depose) => {
  const scene = await reserving();
  await scene.pass(460);
  scene.change({ hasOtherHold: true });
  scene.slurm.read = async () => {
    depose(scene);
    return scene.queued;
  };
  await scene.pass(40);
  expect([scene.commands, scene.reservations.size]).toEqual([reservedRestart, 1]);
});

it("a reservation is ended on the next try if Slurm fails to end it after a withdrawn restart", async () => {
  const scene = await reserving();
  const { reserve } = scene.slurm;
  scene.slurm.reserve = (...args) => {
    scene.change({ comment: "" });
    return reserve(...args);
  };
  vi.spyOn(scene.slurm, "endReservation").mockRejectedValueOnce(unrecognized);
  scene.fail();
  await scene.pass(100);
  expect([scene.commands, scene.reservations.size]).toEqual([["reserve without gpu-1"], 0]);
});

it("a new leader keeps a reservation until it has confirmed the replicated state", async () => {
  const scene = await reserving();
  await scene.pass(460);
  scene.server.elect();
  scene.server.confirmDecisions(false);
  scene.relaunch();
  await scene.pass(40);
  expect(scene.reservations.size).toBe(1);
  scene.server.confirmDecisions(true);
  await scene.pass(20);
  expect(scene.reservations.size).toBe(0);
});
