import { setImmediate as nextTurn } from "node:timers/promises";
import { createHost, type Host } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import { groupRanks } from "@ringrift/presentation/internal";
import type { NodeRun, PastJob } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { beforeEach, describe, expect, it } from "vitest";

const { job } = jobOutcome("a", 0);
let host: Host;
beforeEach(() => {
  host = createHost();
});

/** A new server process with the same events. */
function restartServer(): void {
  host = createHost({ eventLog: host.overview.events, members: host.mesh.members });
}

async function tick(...seconds: number[]): Promise<void> {
  for (const second of seconds) {
    host.at(second);
    await nextTurn();
  }
}

/** Reports a job with one rank, which by default has just completed a step. */
async function train(
  second: number,
  step: number,
  { since = second, from = -3600, node = "a" } = {},
): Promise<void> {
  const [stepAt, startedAt, seenAt] = [start + since, start + from, start + second];
  const progress = {
    ...{
      step,
      stepAt,
      steps: step,
      phase: "data" as const,
      phaseAt: stepAt,
      stepSeconds: 1,
      longestStepSeconds: 1,
    },
    ...{ ownSeconds: 0, longestCheckpointSeconds: null, longestEvaluationSeconds: null, pausedUntil: null },
    ...{ loss: 1, invalidLossSince: null, checkpoint: null },
  };
  const rank = {
    pid: 7,
    rank: 0,
    gpu: null,
    process: "running",
    processAt: startedAt,
    load: null,
    progress,
  } as const;
  const run: NodeRun = { ...job, command: "train.py", seenAt, startedAt, world: 1, ranks: [rank] };
  host.at(second);
  host.report(node, { sentAt: seenAt, runs: [run], bootId: "first" });
  await tick(second, second + 3, second + 6, second + 9);
}

function end(from: number, to: number, fields: Partial<JobOutcome> = {}): void {
  const data = jobOutcome("a", start + to, { startedAt: start + from, ...fields });
  host.report("a", { runs: [] });
  host.overview.events.record({ name: "JOB_OUTCOME", data }, start + to, null);
}

const failures = async (): Promise<readonly PastJob[]> =>
  (await host.overview.pastJobs({ failed: true })).jobs;

describe("a hang", () => {
  it("is recorded once across leaders, and explains the attempt and its event", async () => {
    await train(100, 50, { since: 0 });
    restartServer();
    await train(200, 50, { since: 0 });
    end(-3600, 210);
    expect(host.names().filter((name) => name === "JOB_HUNG")).toHaveLength(1);
    const why = "The job was stuck: rank 0 on a is blocked in the data loader";
    expect(await failures()).toMatchObject([{ why }]);
    const unknown = { failed: null, first: null, step: null, loss: null, checkpoint: null };
    const data = { nodeId: "a", job, startedAt: start - 3600, gpus: 8, ranks: 8, ...unknown };
    host.overview.events.record({ name: "JOB_ENDED", data }, start + 220, null);
    expect((await host.overview.withCauses(host.overview.events.newest)).at(-1)?.cause).toBe(why);
  });

  it("is closed by the next leader when the job resumes", async () => {
    await train(100, 50, { since: 0 });
    restartServer();
    await train(200, 60);
    end(-3600, 210);
    expect(await failures()).toMatchObject([{ diagnosis: { summary: "No cause found" } }]);
  });
});

describe("the job of a node that goes down", () => {
  async function setLink(link: "down" | "alive", second: number): Promise<void> {
    host.mesh.members = [member("a", { link }), member("b")];
    await tick(second);
  }
  async function boot(bootId: string, second: number): Promise<void> {
    await setLink("alive", second);
    host.report("a", { runs: [], bootId });
    await tick(second + 1);
  }
  const lost = { step: 50, endedAt: start + 20, diagnosis: { verdict: "node", node: "a" } };
  beforeEach(() => train(0, 50));

  it.each([true, false])("fails when the node reboots (declared down: %s)", async (isDown) => {
    if (isDown) await setLink("down", 20);
    await boot("second", isDown ? 300 : 20);
    expect(await failures()).toMatchObject([{ ...lost, why: "a: The node restarted" }]);
    end(-3600, 320, { nodeLoss: "restarted", lastSeenAt: start - 3600 });
    expect(await failures()).toMatchObject([lost]);
  });

  it("fails after an hour", async () => {
    await setLink("down", 20);
    await tick(3000);
    expect(await failures()).toEqual([]);
    await tick(3700);
    expect(await failures()).toMatchObject([lost]);
  });

  it("fails when Slurm restarts it elsewhere", async () => {
    await setLink("down", 20);
    await train(500, 5, { from: 480, node: "b" });
    await tick(520, 530);
    expect(await failures()).toMatchObject([lost]);
    expect(host.overview.jobs().jobs.toArray()).toMatchObject([{ restarts: 1, nodes: [{ node: "b" }] }]);
  });

  it("does not fail in a network outage, or with a reboot long after it", async () => {
    await setLink("down", 20);
    await boot("first", 300);
    await boot("second", 900);
    expect(await failures()).toEqual([]);
  });
});

it("lists an exited rank apart from the ranks that are still running", async () => {
  const ranks = (["ended", "running"] as const).map((process, rank) => ({
    ...{ pid: 7 + rank, rank, gpu: null, process, processAt: start, load: null, progress: null },
  }));
  const run = { ...job, command: "train.py", seenAt: start, startedAt: start - 3600, world: 2, ranks };
  host.report("a", { sentAt: start, runs: [run] });
  await tick(5);
  expect(groupRanks(host.overview.job("4711")?.ranks ?? [])).toMatchObject([
    { name: "rank 0", process: "exited", tone: "unknown" },
    { name: "rank 1", process: "running", tone: "ok" },
  ]);
});

describe("a job that ended with a node fault", () => {
  const fault = { kind: "gpu_lost", subject: "gpu:0", severity: "critical", summary: "GPU lost" } as const;

  it("is no longer listed as failed once its next attempt has ended on another node", async () => {
    end(-3600, 0);
    const ended = { ...job, startedAt: start - 3600, endedAt: start, gpus: 8, failed: true, fault };
    host.report("a", { sentAt: start, endedJobs: [ended] });
    await tick(5, 10);
    expect(host.overview.job("4711")?.headline.title).toBe("Failed");
    const data = jobOutcome("b", start + 90, { startedAt: start + 30, failed: false, first: null });
    host.overview.events.record({ name: "JOB_OUTCOME", data }, start + 90, null);
    await tick(95, 100);
    expect([host.overview.jobs().jobs.toArray(), host.overview.job("4711")]).toEqual([[], null]);
  });
});

describe("a crash loop", () => {
  const isFaulty = (): boolean =>
    host.overview.leaderView()?.faults.some(({ kind }) => kind === "job_crash_loop") === true;
  beforeEach(async () => {
    for (const from of [0, 100, 200]) end(from, from + 90, { step: 50 });
    await train(320, 10, { from: 300 });
    expect(isFaulty()).toBe(false);
    end(300, 390, { step: 50 });
  });

  it("warns from the third futile restart until the job gets further", async () => {
    restartServer();
    await train(420, 10, { from: 400 });
    expect(isFaulty()).toBe(true);
    expect(host.overview.job("4711")?.headline.more).toContain("crash loop, 4 restarts");
    await train(480, 70, { from: 400 });
    expect(isFaulty()).toBe(false);
  });

  it("lasts through a backoff, and ends when no launch follows", async () => {
    await tick(500, 505);
    expect(isFaulty()).toBe(true);
    await tick(900, 905);
    expect(isFaulty()).toBe(false);
  });
});
