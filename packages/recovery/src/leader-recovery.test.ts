import { createFault, type Drain, type RecoveryMemory, type Scheduler } from "@ringrift/protocol";
import { noRecovery, SchedulerError } from "@ringrift/protocol/internal";
import type { WorkScheduler } from "@ringrift/scheduler/internal";
import { expect, it } from "vitest";
import { recoveryLimits } from "./core/recovery-limits.ts";
import { LeaderRecovery, type RecoveryCluster } from "./leader-recovery.ts";

const lost = { ...createFault("gpu_lost", "gpu:1", "GPU 5 is lost"), signs: 2, ageSeconds: 5 };
const alertId = "k3f9x2m1aa";

class TestScheduler implements WorkScheduler {
  readonly scheduler: Scheduler;
  readonly acts: string[] = [];
  drain_: Drain | null = null;
  fails = false;
  queries = 0;
  isDown = false;
  beforeAct: () => void = () => undefined;
  afterDrain: () => void = () => undefined;

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler;
  }

  async access() {
    return { scheduler: this.scheduler, problem: null, nextStep: null };
  }

  async drains() {
    if (this.fails) throw new Error("no response");
    return this.drain_ === null ? [] : [this.drain_];
  }

  async inService(names: readonly string[]) {
    this.queries += 1;
    return this.isDown ? [] : names;
  }

  async look(name: string) {
    this.beforeAct();
    return name === "a" && !this.fails ? { name, isDown: this.isDown, drain: this.drain_ } : null;
  }

  async drain(_: unknown, order: { readonly alert: string | null; readonly reason: string }) {
    this.acts.push(`drain ${order.alert}`);
    this.drain_ = drainOf(this.scheduler, order.alert);
    this.afterDrain();
  }

  async undrain() {
    this.acts.push("undrain");
    this.drain_ = null;
  }
}

const drainOf = (scheduler: Scheduler, alert: string | null): Drain => ({
  ...{ node: "a", scheduler, alert, by: "", reason: "", since: 1_800_000_000, jobs: 0, jobIds: [] },
});

function startWith(
  schedulers: readonly WorkScheduler[],
  assertLeader: () => void = () => undefined,
  before = noRecovery,
) {
  let memory: RecoveryMemory = before;
  let now = 1_800_000_000;
  const faults = [lost];
  const events: string[] = [];
  const flags = { isSettled: true, mayDrain: true };
  const state = (): "healthy" | "unhealthy" => (faults.length === 0 ? "healthy" : "unhealthy");
  const node = { id: "a", link: "alive", pendingChecks: [], jobs: [], endedJobs: [] } as const;
  const cluster: RecoveryCluster = {
    recovery: () => memory,
    setRecovery: (next, occurrences) => {
      memory = next;
      events.push(...occurrences.map(({ name }) => name));
    },
    fleet: () => [{ ...node, state: state(), faults }],
    alerts: () => [{ id: alertId, node: "a", kind: "gpu_lost", subject: "gpu:1", state: "firing" }],
    isSettled: () => flags.isSettled,
    leaderView: () => ({ nodes: [{ id: "a", role: "agent", state: state(), faults }] }),
  };
  const recovery = new LeaderRecovery({
    cluster,
    schedulers,
    limits: recoveryLimits,
    nowSeconds: () => now,
    wallSeconds: () => now,
    mayDrain: () => flags.mayDrain,
    assertLeader,
    log: () => undefined,
  });
  const tick = async (seconds = 600): Promise<void> => {
    now += seconds;
    await recovery.tick();
  };
  return { recovery, tick, memory: () => memory, faults, flags, events };
}

it("only a leader acts, and only while it still leads", async () => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick } = startWith([slurm], () => {
    throw new Error("this server is not the leader");
  });
  await tick();
  recovery.lead(true);
  await tick();
  recovery.lead(false);
  await tick();
  expect(slurm.acts).toEqual([]);
});

it("a node is drained once, and works again once it has been well for a minute", async () => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick, memory, faults } = startWith([slurm]);
  recovery.lead(true);
  await tick();
  await tick();
  expect(slurm.acts).toEqual([`drain ${alertId}`]);
  faults.length = 0;
  await tick(1);
  await tick(59);
  expect(slurm.acts).toHaveLength(1);
  await tick(1);
  await tick(600);
  expect(slurm.acts).toEqual([`drain ${alertId}`, "undrain"]);
  expect(memory()).toMatchObject({ isKnown: true, drains: [], past: [{ node: "a", byPerson: false }] });
});

it.each([
  ["before the next listing", false],
  ["while listings fail", true],
])("does not repeat a drain that an operator removed %s", async (_, fails) => {
  const slurm = new TestScheduler("slurm");
  slurm.afterDrain = () => {
    slurm.drain_ = null;
    slurm.fails = fails;
  };
  const { recovery, tick, events } = startWith([slurm]);
  recovery.lead(true);
  await tick();
  expect(events[0]).toBe("RECOVERY_STARTED");
  slurm.fails = false;
  await tick(10);
  await tick(10);
  expect(slurm.acts).toEqual([`drain ${alertId}`]);
  expect(events).toEqual(["RECOVERY_STARTED", "RECOVERY_FINISHED", "RECOVERY_ADVISED"]);
});

it("reports a drain once, and the node as empty only when confirmed, if the next listing fails", async () => {
  const slurm = new TestScheduler("slurm");
  slurm.afterDrain = () => {
    slurm.fails = true;
  };
  const { recovery, tick, events } = startWith([slurm]);
  recovery.lead(true);
  await tick();
  expect(events).toEqual(["RECOVERY_STARTED"]);
  slurm.fails = false;
  await tick(10);
  expect(events).toEqual(["RECOVERY_STARTED", "NODE_EMPTY"]);
});

it("a node that its job scheduler has down is drained only once it is up again", async () => {
  const slurm = new TestScheduler("slurm");
  slurm.isDown = true;
  const { recovery, tick } = startWith([slurm]);
  recovery.lead(true);
  await tick();
  await tick();
  expect(slurm.acts).toEqual([]);
  slurm.isDown = false;
  await tick();
  expect(slurm.acts).toEqual([`drain ${alertId}`]);
});

it("a node that a person drained meanwhile stays drained when it is well", async () => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick, faults } = startWith([slurm]);
  recovery.lead(true);
  await tick();
  faults.length = 0;
  await tick(1);
  slurm.beforeAct = () => {
    slurm.drain_ = drainOf("slurm", null);
  };
  await tick(60);
  expect(slurm.acts).toEqual([`drain ${alertId}`]);
});

it("a job scheduler that does not answer is not asked a second time meanwhile", async () => {
  const slurm = new TestScheduler("slurm");
  let asked = 0;
  slurm.drains = () => {
    asked += 1;
    return new Promise(() => undefined);
  };
  const { recovery, tick } = startWith([slurm]);
  recovery.lead(true);
  void tick();
  await tick();
  expect(asked).toBe(1);
});

it("a person who drains the node right before is left the reason", async () => {
  const slurm = new TestScheduler("slurm");
  slurm.beforeAct = () => {
    slurm.drain_ = drainOf("slurm", null);
  };
  const { recovery, tick, memory } = startWith([slurm]);
  recovery.lead(true);
  await tick();
  expect(slurm.acts).toEqual([]);
  expect(memory().drains).toMatchObject([{ node: "a", alert: null }]);
});

it("a leader without a job scheduler does not repeat for ever which nodes an earlier one saw drained", async () => {
  const { recovery, tick, memory } = startWith([], undefined, {
    ...noRecovery,
    drains: [drainOf("slurm", null)],
  });
  recovery.lead(true);
  await tick();
  expect(memory().drains).toEqual([]);
});

it("a job scheduler that refuses is left alone for ten minutes, and people are told why", async () => {
  const slurm = new TestScheduler("slurm");
  let tries = 0;
  slurm.drain = async () => {
    tries += 1;
    throw new SchedulerError("Slurm rejected the request: Access denied.", { code: "SCHEDULER_FAILED" });
  };
  const { recovery, tick, memory } = startWith([slurm]);
  recovery.lead(true);
  await tick();
  await tick(599);
  expect([tries, memory().undrained[0]?.reason]).toEqual([
    1,
    "Not drained. Slurm rejected the request: Access denied.",
  ]);
  await tick(1);
  expect(tries).toBe(2);
});

it("a job scheduler that never answered stops nothing, and one that did stops all until it answers", async () => {
  const [slurm, kubernetes] = [new TestScheduler("slurm"), new TestScheduler("kubernetes")];
  slurm.fails = true;
  const { recovery, tick, memory } = startWith([slurm, kubernetes]);
  recovery.lead(true);
  await tick();
  expect(kubernetes.acts).toEqual([`drain ${alertId}`]);
  kubernetes.fails = true;
  slurm.fails = false;
  await tick();
  expect(slurm.acts).toEqual([]);
  // That it does not answer ends no drain.
  expect(memory().drains).toHaveLength(1);
});

const failure = (
  message: string,
  more: { readonly retryAfterSeconds?: number; readonly isForbidden?: boolean } = {},
): SchedulerError => new SchedulerError(message, { code: "SCHEDULER_FAILED", ...more });

/** The seconds between the tries of a drain that always fails. */
async function pauses(error: SchedulerError, seconds: number) {
  const slurm = new TestScheduler("slurm");
  const tries: number[] = [];
  const told: number[] = [];
  let second = 0;
  slurm.drain = async () => {
    tries.push(second);
    throw error;
  };
  const { recovery, tick, memory } = startWith([slurm]);
  recovery.lead(true);
  for (await tick(); second < seconds; ) {
    second += 1;
    await tick(1);
    if (memory().undrained.length > 0) told.push(second);
  }
  return { between: tries.slice(1).map((at, index) => at - (tries[index] ?? 0)), told };
}

it("a busy job scheduler is asked again within seconds, and people are told only where that lasts", async () => {
  const { between, told } = await pauses(failure("Slurm is not responding: Socket timed out."), 200);
  expect(between).toEqual([2, 4, 8, 16, 32, 60, 60]);
  expect([told[0], told.length]).toEqual([14, 187]);
});

it("Kubernetes is asked again when it says so, and after ten minutes where the right is missing", async () => {
  const busy = failure("Kubernetes returned 429 Too many requests.", { retryAfterSeconds: 7 });
  expect((await pauses(busy, 15)).between).toEqual([7, 7]);
  for (const denied of [
    failure("Kubernetes returned 403", { isForbidden: true }),
    failure("Invalid user id"),
  ])
    expect((await pauses(denied, 600)).between).toEqual([600]);
});

it("a repaired node gets jobs again though Slurm replaced the reason, and not where a person did", async () => {
  const actsAfter = async (reason: string): Promise<string[]> => {
    const slurm = new TestScheduler("slurm");
    const { recovery, tick, faults } = startWith([slurm]);
    recovery.lead(true);
    await tick();
    slurm.drain_ = { ...drainOf("slurm", null), by: "root", reason };
    await tick();
    faults.length = 0;
    await tick(1);
    await tick(60);
    return slurm.acts.slice(1);
  };
  expect(await actsAfter("gres/gpu count reported lower than configured (7 < 8)")).toEqual(["undrain"]);
  expect(await actsAfter("Low RealMemory (reported:1 < 100.00% of configured:2)")).toEqual(["undrain"]);
  expect(await actsAfter("new fans : Not responding")).toEqual([]);
});

it("no node is drained before the leader has heard all nodes: many more may be ill", async () => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick, flags } = startWith([slurm]);
  flags.isSettled = false;
  recovery.lead(true);
  await tick();
  expect(slurm.acts).toEqual([]);
});

it("an order that succeeds at last leaves no complaint for the next one", async () => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick, memory, faults } = startWith([slurm]);
  recovery.lead(true);
  slurm.isDown = true;
  for (const seconds of [600, 2, 4, 8]) await tick(seconds);
  expect(memory().undrained[0]?.reason).toBe(
    "Not drained. The node is down in Slurm and is not schedulable.",
  );
  slurm.isDown = false;
  await tick(16);
  faults.length = 0;
  await tick(0);
  slurm.beforeAct = () => expect(memory().undrained).toEqual([]);
  await tick(60);
  expect(slurm.acts).toEqual([`drain ${alertId}`, "undrain"]);
});

const schedulable = [{ node: "a", state: "unhealthy", scheduler: "slurm" }] as const;

it.each([
  ["the scheduler stops responding", { fails: true }],
  ["the scheduler takes the node out of service", { isDown: true }],
  ["an operator drains the node", { drain_: drainOf("slurm", null) }],
])("reports a faulty node as schedulable until %s", async (_, change) => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick, memory, flags } = startWith([slurm]);
  flags.mayDrain = false;
  recovery.lead(true);
  for (let ticks = 0; ticks < 5; ticks += 1) await tick(1);
  expect([memory().schedulable, slurm.queries]).toEqual([schedulable, 1]);
  Object.assign(slurm, change);
  await tick(10);
  expect(memory().schedulable).toBeUndefined();
});

it("a leader without a scheduler withdraws its predecessor's claim", async () => {
  const { recovery, tick, memory } = startWith([], undefined, { ...noRecovery, schedulable });
  recovery.lead(true);
  await tick(1);
  expect(memory().schedulable).toBeUndefined();
});

it("shows an operator's drain and its end while agents are still connecting", async () => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick, memory, flags } = startWith([slurm]);
  flags.isSettled = false;
  slurm.drain_ = drainOf("slurm", null);
  recovery.lead(true);
  await tick(1);
  expect(memory()).toMatchObject({ drains: [slurm.drain_], isKnown: false });
  slurm.drain_ = null;
  await tick(10);
  expect(memory()).toMatchObject({ drains: [], schedulable });
  expect(slurm.acts).toEqual([]);
});

it("a follower does not act, even if its lease is still valid", async () => {
  const slurm = new TestScheduler("slurm");
  const { recovery, tick } = startWith([slurm]);
  recovery.lead(true);
  const pending = tick();
  recovery.lead(false);
  await pending;
  await tick();
  expect(slurm.acts).toEqual([]);
});

it("a reelected leader observes a recovered node for a full minute again", async () => {
  const slurm = new TestScheduler("slurm");
  slurm.drain_ = drainOf("slurm", alertId);
  const { recovery, tick, faults } = startWith([slurm]);
  faults.length = 0;
  recovery.lead(true);
  await tick(0);
  recovery.lead(true);
  await tick(60);
  expect(slurm.acts).toEqual([]);
  await tick(60);
  expect(slurm.acts).toEqual(["undrain"]);
});

it("a new leader keeps the known drains of a scheduler that it cannot reach", async () => {
  const [slurm, kubernetes] = [new TestScheduler("slurm"), new TestScheduler("kubernetes")];
  slurm.fails = true;
  const drains = [drainOf("slurm", alertId)];
  const { recovery, tick, memory } = startWith([slurm, kubernetes], undefined, {
    ...noRecovery,
    isKnown: true,
    drains,
  });
  recovery.lead(true);
  await tick();
  expect([memory().isKnown, memory().drains, kubernetes.acts]).toEqual([true, drains, []]);
});
