import { member } from "@ringrift/cluster-state/test-kit";
import { applyProposal } from "@ringrift/decisions/internal";
import { createFault, type JobOwner, type NodeRun, type OpenFault } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { describe, expect, it, onTestFinished } from "vitest";
import { interceptHttp, now, ScriptedLeader } from "../../sim/index.ts";

const alice: JobOwner = { kind: "slurm", id: "7", name: "train", user: "alice" };
const rules = "receivers:\n  webhook: http://ops/\n  owner-webhook: http://owners/\n";
const lostGpu: OpenFault = { ...createFault("gpu_lost", "gpu:1", "GPU 1 is lost"), ageSeconds: 600 };

/** A production leader with one agent, a receiver for operators, and one for owners. */
class Scene extends ScriptedLeader {
  readonly requests: { readonly host: string; readonly text: string }[] = [];
  faults: OpenFault[] = [];
  runs: () => NodeRun[] = () => [];
  status = 200;
  isWaking = false;

  static async create(env: Record<string, string> = {}): Promise<Scene> {
    const scene = new Scene();
    const restore = interceptHttp(async ({ hostname }, body) => {
      scene.requests.push({ host: hostname, text: JSON.stringify(body) });
      return scene.status;
    });
    onTestFinished(() => scene.stop().finally(restore));
    await scene.start({
      rules,
      env,
      schedulerAdapters: [],
      agents: () => [member("gpu-1")],
      mesh: {
        isWaking: () => scene.isWaking,
        propose: async (proposal) => ({
          value: applyProposal(scene.overview.serializedDecisions(), proposal),
          stamp: "1.2",
          confirmed: true,
        }),
      },
    });
    scene.elect();
    await scene.pass(20);
    return scene;
  }

  async pass(seconds: number, step: number = 10): Promise<void> {
    for (let passed = 0; passed < seconds; passed += step)
      await this.step(step, () => this.report("gpu-1", { faults: this.faults, runs: this.runs() }));
  }

  sentTo(host: string): string[] {
    return this.requests.filter((request) => request.host === host).map(({ text }) => text);
  }

  hang(owner: JobOwner = alice): void {
    const at = now() - 900;
    const progress = {
      ...{
        step: 400,
        stepAt: at,
        steps: 400,
        phaseAt: at,
        stepSeconds: 1,
        longestStepSeconds: 1,
        ownSeconds: 0.1,
      },
      ...{ longestCheckpointSeconds: null, longestEvaluationSeconds: null, pausedUntil: null },
      ...{ loss: 2, invalidLossSince: null, checkpoint: null },
      phase: "step",
    } as const;
    const rank = {
      pid: 100,
      rank: 0,
      gpu: null,
      processAt: at,
      load: null,
      process: "running",
      progress,
    } as const;
    this.runs = () => [
      { ...owner, command: "train.py", seenAt: now(), startedAt: at - 600, world: 1, ranks: [rank] },
    ];
  }

  fail(job: JobOwner = alice, at: number = now()): void {
    const data: JobOutcome = {
      ...{ nodeId: "gpu-1", job, startedAt: at - 600, gpus: 1, ranks: 1, failed: true, first: null },
      ...{ step: 400, loss: 2, checkpoint: null, firstExitAt: at, endedAt: at, lastSeenAt: at },
      ...{ world: 1, rankIds: [0], faults: [], logs: [] },
      scheduler: { state: "failed" },
      output: "read",
    };
    this.overview.events.record({ name: "JOB_OUTCOME", data }, at, null);
  }
}

describe.each([
  ["an alert", "ops", (scene: Scene) => void scene.faults.push(lostGpu)],
  ["a hang", "owners", (scene: Scene) => scene.hang()],
  ["a failure", "owners", (scene: Scene) => scene.fail()],
])("the notification of %s", (_, host, begin) => {
  const waking = (scene: Scene): void => void Object.assign(scene, { isWaking: true });
  const deposed = (scene: Scene): void => scene.elect("server-2");
  const resume = (scene: Scene): void => {
    if (scene.isWaking) scene.isWaking = false;
    else scene.elect();
  };
  const interruptions = [
    ["is waking", waking],
    ["has lost the leadership", deposed],
  ] as const;

  it.each(interruptions)(
    "is neither queued nor sent while the server %s, and then sent once",
    async (_, interrupt) => {
      const scene = await Scene.create();
      interrupt(scene);
      begin(scene);
      await scene.pass(150);
      expect([scene.requests, scene.overview.ownerState()?.queues]).toEqual([[], []]);
      resume(scene);
      await scene.pass(200);
      expect(scene.sentTo(host)).toHaveLength(1);
    },
  );

  it.each(interruptions)("is not retried while the server %s", async (_, interrupt) => {
    const scene = await Scene.create();
    scene.status = 503;
    begin(scene);
    await scene.pass(150);
    expect(scene.sentTo(host).length).toBeGreaterThan(1);
    interrupt(scene);
    scene.requests.length = 0;
    scene.status = 200;
    await scene.pass(100);
    expect(scene.requests).toEqual([]);
    resume(scene);
    await scene.pass(100);
    expect(scene.sentTo(host)).toHaveLength(1);
  });
});

describe.each(["hang", "fail"] as const)("the owner of a job that goes on to %s", (event) => {
  it.each<[string, JobOwner, number]>([
    ["is notified", alice, 1],
    ["is not notified if the job is a container, which chooses its UID", { ...alice, kind: "container" }, 0],
    ["is not notified if the job's kind is unknown", { ...alice, kind: "unknown" }, 0],
  ])("%s", async (_, owner, count) => {
    const scene = await Scene.create();
    scene[event](owner);
    await scene.pass(200);
    expect(scene.sentTo("owners")).toEqual(Array(count).fill(expect.stringContaining("alice")));
  });

  it.each([false, true])(
    "is offered `ringrift job` only if reading needs no token: %s",
    async (needsToken) => {
      const scene = await Scene.create({ RINGRIFT_TOKEN_TO_READ: `${needsToken}` });
      scene[event]();
      await scene.pass(200);
      expect(scene.sentTo("owners").map((text) => text.includes("ringrift job 7"))).toEqual([!needsToken]);
    },
  );
});

it.each(["acknowledged", "silenced"])("an alert that is %s before its reminder gets none", async (how) => {
  const scene = await Scene.create();
  scene.server.loadRules('receivers:\n  webhook: { target: "http://ops/", remind: 5m }\n');
  scene.faults.push(lostGpu);
  await scene.pass(400);
  expect(scene.requests).toHaveLength(2);
  const response = await (how === "silenced"
    ? scene.server.request("POST", "/v1/silences", { node: "gpu-1", durationSeconds: 3600 })
    : scene.server.request("POST", `/v1/alerts/${scene.overview.alerts()?.[0]?.id}/ack`));
  expect(response.status).toBe(200);
  await scene.pass(400);
  expect(scene.requests).toHaveLength(2);
});

it("a hang whose rule turns it off is not sent to its owner", async () => {
  const scene = await Scene.create();
  scene.server.loadRules(`${rules}faults:\n  job_stuck: info\n`);
  scene.hang();
  await scene.pass(200);
  expect(scene.requests).toEqual([]);
});

it("the rules file overrides a stored receiver with the same destination, and one for owners", async () => {
  const scene = await Scene.create();
  scene.server.loadRules("{}");
  for (const [name, type] of [
    ["webhook", "webhook"],
    ["second", "owner-webhook"],
  ]) {
    const response = await scene.server.request("POST", "/v1/receivers", {
      name,
      type,
      target: type === "webhook" ? "http://ops/" : "http://api/",
    });
    expect(response.status).toBe(200);
  }
  scene.server.loadRules(rules);
  scene.hang();
  await scene.pass(200);
  expect(scene.requests.map(({ host }) => host).sort()).toEqual(["ops", "owners"]);
  const { receivers } = (await (await scene.server.request("GET", "/v1/receivers")).json()) as {
    receivers: unknown[];
  };
  expect(receivers).toHaveLength(2);
});

it("the rules file does not silence a stored receiver of the same name, which can still be removed", async () => {
  const scene = await Scene.create();
  const { server } = scene;
  server.loadRules("{}");
  await server.request("POST", "/v1/receivers", { type: "webhook", target: "http://api/" });
  server.loadRules("receivers:\n  webhook: http://ops/\n");
  scene.faults.push(lostGpu);
  await scene.pass(60);
  expect(scene.requests.map(({ host }) => host).sort()).toEqual(["api", "ops"]);
  expect((await server.request("DELETE", "/v1/receivers/webhook-2")).status).toBe(409);
  expect(await (await server.request("DELETE", "/v1/receivers/webhook")).json()).toMatchObject({
    receivers: [{ name: "webhook", target: "http://ops", isInFile: true }],
  });
});

it.each([
  [true, 0],
  [false, 1],
])(
  "a missing owner receiver discards the queues only if the replicated state is confirmed: %s",
  async (confirmed, sent) => {
    const scene = await Scene.create();
    scene.server.loadRules("{}");
    scene.emit({ type: "agreed", agreed: { value: "", stamp: "1.2", confirmed } });
    scene.fail();
    await scene.pass(30);
    scene.server.loadRules(rules);
    await scene.pass(200);
    expect(scene.sentTo("owners")).toHaveLength(sent);
  },
);

describe("a receiver that is stored, but not confirmed", () => {
  async function withUnconfirmedReceiver(): Promise<Scene> {
    const scene = await Scene.create();
    scene.server.loadRules("{}");
    await scene.server.request("POST", "/v1/receivers", {
      name: "new",
      type: "webhook",
      target: "http://new/",
    });
    const value = scene.overview.serializedDecisions();
    scene.emit({ type: "agreed", agreed: { value: "", stamp: "1.3", confirmed: true } });
    scene.emit({ type: "agreed", agreed: { value, stamp: "1.4", confirmed: false } });
    return scene;
  }

  it("gets the no_leader notification", async () => {
    const scene = await withUnconfirmedReceiver();
    scene.elect(null);
    await scene.pass(80);
    expect(scene.sentTo("new")).toEqual([expect.stringContaining("no_leader")]);
  });

  it("gets no alert from a leader", async () => {
    const scene = await withUnconfirmedReceiver();
    scene.faults.push(lostGpu);
    await scene.pass(80);
    expect(scene.requests).toEqual([]);
  });

  it("gets nothing once its change is retracted", async () => {
    const scene = await withUnconfirmedReceiver();
    scene.emit({ type: "agreed", agreed: { value: "", stamp: "1.5", confirmed: true } });
    scene.elect(null);
    await scene.pass(80);
    expect(scene.requests).toEqual([]);
  });
});

it("the server's own disk error is the cause in the no_leader notification", async () => {
  const scene = await Scene.create();
  const evidence = "This server cannot save its vote to disk in /data (ENOSPC: no space left on device).";
  scene.elect(null);
  const faults = [
    {
      ...createFault("server_cannot_save", "node", "cannot save", { evidence }),
      blocksVoting: true,
      ageSeconds: 0,
    },
  ];
  for (let step = 0; step < 8; step += 1) await scene.step(10, () => scene.report("server-1", { faults }));
  expect(scene.sentTo("ops")).toEqual([
    expect.stringContaining("server-1 cannot save its vote to disk in /data"),
  ]);
  expect(scene.sentTo("ops")[0]).not.toContain("voting");
});

it.each([
  ["within 10 minutes", false, 650],
  ["at once by a new leader", true, 100],
])("a failure whose record arrives 15 minutes late is sent %s", async (_, isReelected, seconds) => {
  const scene = await Scene.create();
  await scene.pass(1300, 50);
  scene.fail(alice, now() - 900);
  if (isReelected) {
    scene.elect("server-2");
    await scene.pass(10);
    scene.elect();
  }
  await scene.pass(seconds, 25);
  expect(scene.sentTo("owners")).toHaveLength(1);
});

it("the owner of a stuck job is notified only after the rule's delay", async () => {
  const scene = await Scene.create();
  scene.server.loadRules(`${rules}faults:\n  job_stuck: { after: 20m }\n`);
  scene.hang();
  await scene.pass(200, 25);
  expect(scene.requests).toEqual([]);
  await scene.pass(1200, 50);
  expect(scene.sentTo("owners")).toHaveLength(1);
});
