import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, type ExpectStatic, it, vi } from "vitest";
import type { SlurmVersion } from "../services/slurm-installation.ts";
import { type BusyCluster, startBusyCluster } from "./busy-partition.ts";
import { startPlainJob } from "./plain-job.ts";
import type { RequeueCluster } from "./requeue-cluster.ts";
import {
  changesOf,
  hangOnFullPartition,
  loseGpuWithOneSpare,
  queueBehind,
  reservationsOf,
  stateAndRestarts,
} from "./restart-scenarios.ts";

let cluster: RequeueCluster;
let partition: BusyCluster["partition"];
/** Less than the 10 minutes after which a reservation expires, or a postponed job starts, without a leader. */
const patiently = { interval: 3000, timeout: 240_000 };

const states = async (job: string): Promise<string[]> =>
  (await cluster.records(job)).map(({ state }) => state);

async function expectToOutliveReservation(expect: ExpectStatic, job: string): Promise<void> {
  await expect.poll(() => reservationsOf(cluster, job), patiently).toEqual([]);
  expect(await stateAndRestarts(cluster, job)).toBe("RUNNING 1");
  expect(await cluster.field(job, "TimeLimit")).toBe("1:00:00");
  // The leader records it after its other Slurm requests, or leaves that to its successor.
  await expect.poll(() => states(job), patiently).toEqual(["released"]);
}

/** Defines the tests of automatic job restarts on a cluster with a queue, for one version of Slurm. */
export function testRequeueWithQueue(version: SlurmVersion): void {
  vi.setConfig({ testTimeout: 900_000 });
  beforeAll(async () => {
    const sizes = { hang: 2, lost: 3, reset: 2, limit: 1, kills: 3 };
    ({ cluster, partition } = await startBusyCluster(version, sizes, { servers: 3 }));
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") console.log(await cluster.describe());
  });
  afterAll(() => cluster.stop());

  it.concurrent("gives a hung job its nodes back on a full cluster", async ({ expect }) => {
    const { job, hasNodesBack } = await hangOnFullPartition(partition("hang"));
    expect(hasNodesBack).toBe(true);
    await expectToOutliveReservation(expect, job);
    // Slurm looks for jobs whose reservation has ended every 30 s.
    await sleep(35_000);
    expect(await stateAndRestarts(cluster, job)).toBe("RUNNING 1");
    expect(changesOf(cluster, job).requeues).toBe(1);
  });

  it.concurrent("moves an unmodified job to the only free node within 60 s of a lost GPU", async ({
    expect,
  }) => {
    const own = partition("lost");
    const { job, waiting, faultyNode, nodes, seconds } = await loseGpuWithOneSpare(own);
    console.log(`Slurm ${version}: running again ${seconds.toFixed(1)} s after the GPU was lost`);
    expect(nodes).toEqual(own.nodes.filter((node) => node !== faultyNode));
    expect(seconds).toBeLessThanOrEqual(60);
    await expectToOutliveReservation(expect, job.id);
    for (const id of waiting) expect(await cluster.field(id, "State")).toBe("PENDING");
  });

  it.concurrent("leaves a job alone that makes progress on a GPU that needs a reset", async ({ expect }) => {
    // The partition has a spare node, so nothing else prevents a restart.
    const job = await startPlainJob(partition("reset"), 1);
    const [node] = (await job.warmUp(0)).nodes;
    job.inject(0, "reset");
    await expect
      .poll(async () => JSON.stringify(await cluster.get(`nodes/${node}`)), patiently)
      .toMatch(/Xid 48/);
    // 2 minutes, which is more than the hang rule and the grace period together.
    const step = job.lastStep() + 240;
    await expect.poll(job.lastStep, patiently).toBeGreaterThan(step);
    expect(await cluster.get(`jobs/${job.id}/requeue`)).toMatchObject({ coverage: { state: "covered" } });
    expect(await stateAndRestarts(cluster, job.id)).toBe("RUNNING 0");
    expect(changesOf(cluster, job.id)).toEqual({ requeues: 0, reservations: 0 });
    expect(await states(job.id)).toEqual([]);
  });

  it.concurrent("reserves no nodes once the attempts together exceed the time limit", async ({ expect }) => {
    const own = partition("limit");
    // The attempts hang after 5 s and 50 s, and then run for at least 70 s. Neither reaches 3 minutes by itself.
    const script =
      "./python /usr/bin/python3 interrupted.py always-hang $((10 + 90 * (SLURM_RESTART_COUNT + 0)))";
    const job = await own.start(`bash -c '${script}'`, 1, "--time=3");
    const [urgent, ordinary] = await queueBehind(own, job, 1);
    await expect.poll(() => stateAndRestarts(cluster, job), patiently).toBe("RUNNING 1");
    expect(await cluster.field(urgent, "State")).toBe("PENDING");
    // After a throttled read, the leader ends its reservation and starts over.
    const { reservations } = changesOf(cluster, job);
    expect(reservations).toBeGreaterThan(0);

    await expect.poll(() => states(job), patiently).toEqual(["released", "released"]);
    expect(changesOf(cluster, job)).toEqual({ requeues: 2, reservations });
    await expect.poll(() => cluster.field(urgent, "State"), patiently).toBe("RUNNING");
    expect(await stateAndRestarts(cluster, job)).toBe("PENDING 2");

    // The first restart's reservation must not leave the job held.
    await cluster.slurm.ask("scancel", ordinary, urgent);
    await expect.poll(() => stateAndRestarts(cluster, job), patiently).toBe("RUNNING 2");
    expect(await cluster.field(job, "TimeLimit")).toBe("3:00");
    await cluster.slurm.ask("scancel", job);
  });

  // It runs last and alone, because a failover delays the other restarts.
  it("leaves no hold or reservation if the leader is killed before and after each step", async ({
    expect,
  }) => {
    const moments = ["create", "requeue", "postpone", "attach", "resume", "unreserve"].flatMap((step) => [
      `before-${step}`,
      `after-${step}`,
    ]);
    const kills = new Map(moments.map((moment) => [moment, cluster.killAt(moment)]));
    const missed = (): string[] => moments.filter((moment) => !kills.get(moment)?.hasHappened());
    const { job, waiting, faultyNode, nodes } = await loseGpuWithOneSpare(partition("kills"));
    expect(nodes).not.toContain(faultyNode);
    await expect.poll(missed, patiently).toEqual([]);
    await expectToOutliveReservation(expect, job.id);
    expect(changesOf(cluster, job.id).requeues).toBe(1);
    for (const id of waiting) expect(await cluster.field(id, "State")).toBe("PENDING");
    expect(await cluster.slurm.ask("scontrol", "show", "reservation")).toMatch(/^No reservations/);
  });
}
