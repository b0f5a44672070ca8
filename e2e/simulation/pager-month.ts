import { interceptHttp, now, VirtualClock } from "@ringrift/health-server/test-kit";
import * as fc from "fast-check";
import { skipNewLeaderPause } from "./run-scenario.ts";
import { BatchJob, type JobScript } from "./world/batch-job.ts";
import { faultTypes } from "./world/faults.ts";
import type { Host } from "./world/host.ts";
import { World } from "./world/world.ts";

const deadlineSeconds = 3600;
/** The deadline, an alert's delay and its delivery. */
const observedSeconds = deadlineSeconds + 240;
const incidentsPerDay = 3;

/** Returns whether the incident is over without an operator, as of the call. */
type Incident = (world: World, host: Host) => () => boolean;

const fault =
  (name: keyof typeof faultTypes, prepare?: (host: Host) => unknown): Incident =>
  ({ scheduler }, host) => {
    prepare?.(host);
    host.inject(faultTypes[name], 0);
    // A second injection makes a warning critical.
    host.inject(faultTypes[name], 0);
    return () => host.activeFaults.length === 0 && host.isPowered && scheduler.drainOf(host) === null;
  };

const hang =
  (script: Partial<JobScript>): Incident =>
  (world, host) => {
    const defaults = {
      consent: 3,
      obstacle: null,
      repeats: false,
      savesCheckpoints: false,
      completingSeconds: 5,
    };
    const job = new BatchJob(
      world.scheduler.queue.jobs.length,
      { ...defaults, problem: "hang", ...script },
      host,
    );
    world.scheduler.queue.jobs.push(job);
    return () => job.attempts.length > 1;
  };

/** The number is its relative frequency. */
const incidents: Readonly<Record<string, readonly [number, Incident]>> = {
  "lost GPU": [4, fault("lostGpu")],
  "GPU that needs a reset": [2, fault("stuckGpu")],
  "GPU that stays lost": [1, fault("deadGpu")],
  "GPU that fails its validation": [1, fault("lostGpu", (host) => (host.failsUnderLoad = true))],
  "lost GPU under a long job": [1, fault("lostGpu", (host) => host.jobs++)],
  "memory error": [1, fault("memoryError")],
  "full disk": [1, fault("fullDisk")],
  "hung job": [8, hang({})],
  "hung job without consent": [1, hang({ consent: 0 })],
  "hung job that cannot exit": [1, hang({ completingSeconds: 4000 })],
};

const plans = fc.record({
  name: fc.constantFrom(
    ...Object.entries(incidents).flatMap(([name, [weight]]) => Array<string>(weight).fill(name)),
  ),
  node: fc.nat(11),
  disturbance: fc.constantFrom(
    "none",
    "none",
    "none",
    "none",
    "none",
    "crash",
    "crash",
    "crash",
    "upgrade",
    "pause",
  ),
  afterSeconds: fc.constantFrom(5, 40, 100, 200),
});

export interface IncidentOutcome {
  readonly name: string;
  /** Automation did not resolve it within the deadline, or was paused. */
  readonly neededOperator: boolean;
  readonly hadLeaderChange: boolean;
  readonly pages: number;
  readonly closings: number;
  /** Critical notifications of a receiver that gets everything. */
  readonly chatAlerts: number;
  readonly timeline: readonly string[];
}

/** Runs 12 nodes with automatic repair and restarts. An operator fixes what is left after each incident's deadline. */
export async function runPagerMonth(seed: number, days: number): Promise<IncidentOutcome[]> {
  const month = await fc.sample(plans, { seed, numRuns: days * incidentsPerDay });
  const clock = new VirtualClock();
  const errors: unknown[] = [];
  const world = new World(
    {
      ...{ nodes: 12, servers: 3, names: "exact", replicationLagSeconds: 0.1, hasRebootCommand: false },
      ...{ recovery: { gpu_lost: "repair", gpu_needs_reset: "repair" }, requeue: "act", deadlineSeconds },
    },
    (error) => errors.push(error),
  );
  const restoreHttp = interceptHttp(({ hostname }, body) => world.receive(hostname, body));
  const outcomes: IncidentOutcome[] = [];
  try {
    await world.start();
    await skipNewLeaderPause(clock);
    for (const plan of month) {
      const [end, from] = [now() + 86_400 / incidentsPerDay, world.timeline.length];
      const result = await runIncident(clock, world, plan);
      while (now() < end) await clock.jump(Math.min(120, end - now() + 0.001));
      const timeline = world.timeline.slice(from);
      const count = (pattern: RegExp): number => timeline.filter((line) => pattern.test(line)).length;
      const [pages, closings] = [count(/ pager \((?!over)/), count(/ pager \(over/)];
      outcomes.push({
        name: plan.name,
        ...result,
        pages,
        closings,
        chatAlerts: count(/webhook \(new\): critical/),
        timeline,
      });
    }
  } finally {
    const stopped = world.servers.stop();
    await clock.run(10);
    clock.uninstall();
    await stopped;
    restoreHttp();
  }
  if (errors.length > 0) throw errors[0];
  return outcomes;
}

async function runIncident(
  clock: VirtualClock,
  world: World,
  { name, node, disturbance, afterSeconds }: typeof plans extends fc.Arbitrary<infer Plan> ? Plan : never,
): Promise<Pick<IncidentOutcome, "neededOperator" | "hadLeaderChange">> {
  const { servers, operator, scheduler } = world;
  const [host, startedAt] = [world.host(node), now()];
  const pass = async (seconds: number, isDone = (): boolean => false): Promise<void> => {
    for (const end = now() + seconds; now() < end && !isDone(); ) {
      if (now() - world.changedAt > 15) await clock.jump(4);
      await clock.run(0.5);
    }
  };
  world.trace(`> ${name} on ${host.id}; ${disturbance} after ${afterSeconds} s`);
  const isOver = incidents[name]?.[1](world, host) ?? (() => false);
  await pass(afterSeconds);
  if (disturbance === "pause") void operator.pause();
  else if (disturbance !== "none") servers.restartLeader(disturbance === "crash" ? "killed" : "left", 20);
  await pass(startedAt + deadlineSeconds - now(), isOver);
  const neededOperator = !isOver();
  if (neededOperator) await pass(startedAt + observedSeconds - now());
  world.trace(neededOperator ? "> an operator takes over" : "> resolved by automation");
  for (const job of scheduler.queue.jobs)
    job.obey(job.state === "running" && !neededOperator ? "complete" : "cancel");
  await pass(300);
  Object.assign(host, {
    failsUnderLoad: false,
    jobs: host.training.filter(({ isRunning }) => isRunning).length,
  });
  if (neededOperator && (scheduler.drainOf(host) !== null || host.activeFaults.length > 0)) {
    void world.commands.drain(host, "repair");
    await pass(20);
    for (const each of host.activeFaults) host.clear(each);
    await pass(20);
    void operator.request("POST", `/v1/nodes/${host.id}/validate`, {});
    await pass(100);
    void world.commands.undrain(host);
  }
  await pass(20);
  if (operator.isPaused) void operator.resume();
  await pass(200);
  return { neededOperator, hadLeaderChange: disturbance === "crash" || disturbance === "upgrade" };
}
