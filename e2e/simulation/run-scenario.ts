import { inspect } from "node:util";
import { interceptHttp, now, type SimulatedServer, VirtualClock } from "@ringrift/health-server/test-kit";
import type { LiveSummary, StatusDocument } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { actions } from "./actions.ts";
import { automation } from "./guarantees/automation.ts";
import { capacity } from "./guarantees/capacity.ts";
import { delivery } from "./guarantees/delivery.ts";
import { confirmFaults } from "./guarantees/expectations.ts";
import { exposure } from "./guarantees/exposure.ts";
import { fabricTests } from "./guarantees/fabric.ts";
import { failingNodes } from "./guarantees/failing-nodes.ts";
import { allOf, type Guarantee, type Sample } from "./guarantees/guarantee.ts";
import { handover } from "./guarantees/handover.ts";
import { jobOutcomes } from "./guarantees/job-outcomes.ts";
import { jobRestarts } from "./guarantees/job-restarts.ts";
import { operatorCommands } from "./guarantees/operator-commands.ts";
import { paging } from "./guarantees/paging.ts";
import { quiet } from "./guarantees/quiet.ts";
import { resolution } from "./guarantees/resolution.ts";
import { safeReturn } from "./guarantees/safe-return.ts";
import { schedulerMonitoring } from "./guarantees/scheduler.ts";
import { sharedIncidents } from "./guarantees/shared-incidents.ts";
import { status } from "./guarantees/status.ts";
import type { Scenario } from "./scenario.ts";
import { World } from "./world/world.ts";

/** In the order of the manual. */
export const guarantees: Readonly<Record<string, Guarantee>> = {
  "1 Delivery": delivery,
  "2 No false green": status,
  "3 No forgotten fault": resolution,
  "4 Contained automation": allOf(automation, operatorCommands),
  "5 Safe return": safeReturn,
  "6 Quiet": quiet,
  "7 Storage handover": handover,
  "8 True job outcomes": jobOutcomes,
  "9 Shared incidents": sharedIncidents,
  "10 Job restarts": jobRestarts,
  "11 Paging": allOf(paging, exposure),
  "12 Scheduler monitoring": allOf(schedulerMonitoring, capacity, failingNodes),
  "13 Fabric tests": fabricTests,
};

const sampleSeconds = 9;
const idleSeconds = 15;
const maxWaitSeconds = 240;

export interface Outcome {
  /** The first one, prefixed with its guarantee. */
  readonly violation: string | null;
  /** Counts, by `guarantee: situation`. */
  readonly exercised: ReadonlyMap<string, number>;
  readonly timeline: readonly string[];
}

/** The same scenario always has the same outcome. Only one can run in a process at a time. */
export async function runScenario(
  { setup, steps, tailSeconds }: Scenario,
  checked: readonly string[] = Object.keys(guarantees),
): Promise<Outcome> {
  const clock = new VirtualClock();
  const subjects = new Map<string, Set<unknown>>();
  let violation: string | null = null;
  const fail = (text: string): void => {
    if (violation === null) world.trace(`VIOLATION ${text}`);
    violation ??= text;
  };
  const onError = (error: unknown): void => fail(`Error: ${inspect(error)}`);
  const world = new World(setup, onError);
  const checkers = checked.map((name) =>
    guarantees[name]?.(world, {
      violated: (description) => fail(`${name}: ${description}`),
      exercised: (situation, subject) => {
        const key = `${name}: ${situation}`;
        subjects.set(key, (subjects.get(key) ?? new Set()).add(subject));
      },
    }),
  );
  const effects = new Set<unknown>();
  world.onEffect((effect) => {
    effects.add(effect.type);
    for (const checker of checkers) checker?.onEffect?.(effect);
  });
  const restoreHttp = interceptHttp(({ hostname }, body) => world.receive(hostname, body));
  let samples = 0;
  async function check(): Promise<void> {
    const { running } = world.servers;
    const server = running[samples++ % running.length];
    confirmFaults(world);
    if (server === undefined) return;
    const sample = await readSample(server);
    for (const checker of checkers) checker?.onSample?.(sample);
  }
  const run = (seconds: number, isDone = (): boolean => false): Promise<void> =>
    advance(clock, world, seconds, () => violation !== null || isDone());
  /** Lets time pass, because a request can wait for the scheduler. */
  function complete(work: unknown): Promise<void> {
    let isComplete = false;
    void Promise.resolve(work).then(() => {
      isComplete = true;
    }, onError);
    return run(maxWaitSeconds, () => isComplete);
  }
  try {
    await world.start();
    await skipNewLeaderPause(clock);
    setInterval(() => check().catch(onError), sampleSeconds * 1000);
    for (const { after, action, ...parameters } of steps) {
      effects.clear();
      await run(typeof after === "number" ? after : maxWaitSeconds, () => effects.has(after));
      if (violation !== null) break;
      world.trace(`> ${action} ${inspect(parameters, { breakLength: 200 })}`);
      await complete(actions[action]?.apply(world, parameters));
    }
    await run(tailSeconds);
    for (const checker of checkers) await complete(checker?.onEnd?.());
  } finally {
    const stopped = world.servers.stop();
    await clock.run(10);
    clock.uninstall();
    await stopped;
    restoreHttp();
  }
  return {
    violation,
    timeline: world.timeline,
    exercised: new Map([...subjects].map(([key, { size }]) => [key, size])),
  };
}

/** While nothing happens, timers fire only every 3 s, as on a busy host. That doubles the number of scenarios per minute. */
async function advance(
  clock: VirtualClock,
  world: World,
  seconds: number,
  isDone: () => boolean,
): Promise<void> {
  const end = now() + seconds;
  while (end - now() > 3 && !isDone()) {
    const isIdle = now() - world.changedAt > idleSeconds;
    if (isIdle) await clock.jump(2.5);
    await clock.run(isIdle ? 0.5 : 3, isDone);
  }
  await clock.run(end - now(), isDone);
}

export async function skipNewLeaderPause(clock: VirtualClock): Promise<void> {
  await clock.run(10);
  for (let step = 0; step < 29; step += 1) await clock.jump(20);
  await clock.run(10.5);
}

async function readSample({ id, request }: SimulatedServer): Promise<Sample> {
  const status = (await (await request("GET", "/status")).json()) as StatusDocument;
  const { alerts = null } = (await (await request("GET", "/v1/alerts")).json()) as Partial<AlertList>;
  let events = "";
  for await (const chunk of (await request("GET", "/v1/live")).body ?? []) {
    events += Buffer.from(chunk).toString();
    if (events.includes("event: time")) break;
  }
  const dashboard: LiveSummary = JSON.parse(/event: summary\ndata: (.*)/.exec(events)?.[1] ?? "");
  return { server: id, status, alerts, dashboard };
}
