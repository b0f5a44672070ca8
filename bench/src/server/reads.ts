import { readFileSync } from "node:fs";
import { type Member, startCluster } from "@ringrift/e2e/cluster";
import { startProgram, todaysPrograms, waitFor } from "@ringrift/e2e/program";
import { releasedVersion, unpackRelease } from "@ringrift/e2e/released";
import type { Figure } from "../figure.ts";
import { sleep } from "../timed.ts";
import { get, type LoadedCluster, scrapeFor, startLoad, startMeter } from "./fleet-cost.ts";
import { allReads, mainReads, read, readCommands } from "./read-routes.ts";
import { recordFleet } from "./recordings.ts";

type Fleet = LoadedCluster & { readonly server: Member };
type Measure = (fleet: Fleet) => Promise<Figure[]>;

const [smallNodes, largeNodes] = [200, 2_048];
const [steadySeconds, floodSeconds] = [60, 30];
const longMs = 30;
const repeats = { short: 15, long: 5 } as const;
/** A slow request is repeated only until it has used this much. */
const budgetMs = 1500;
/** The server reads deferred reports within this time. */
const settleMs = 230;

/** Every read route and command, on a large fleet and on a small one. */
export async function run(): Promise<Figure[]> {
  const measure: Measure = async (fleet) => [
    ...(await timeReads(fleet, await allReads(fleet.server.url))),
    ...(await timeCommands(fleet)),
  ];
  const small = await withFleet(todaysPrograms, smallNodes, 1, measure);
  return compared(await withFleet(todaysPrograms, largeNodes, 1, measure), small, `${smallNodes}`, "nodes");
}

export function runMainReads(): Promise<Figure[]> {
  return besideRelease(1, async (fleet) => {
    const meter = startMeter(fleet.server.program.pid);
    const { peakRssBytes } = meter();
    return [
      ...(await timeReads(fleet, mainReads)),
      { name: "peak memory before the reads", unit: "MB", value: peakRssBytes / 1e6 },
      { name: "peak memory after the reads", unit: "times", value: meter().peakRssBytes / peakRssBytes },
    ];
  });
}

export function runSteady(): Promise<Figure[]> {
  return besideRelease(1, async ({ server, loaded }) => {
    const meter = startMeter(server.program.pid);
    await scrapeFor(loaded, steadySeconds);
    return [{ name: "steady CPU usage", unit: "cores", value: meter().cores }];
  });
}

/** One client sends all reads back to back to a leader, which needs its follower for a quorum. */
export function runFlood(): Promise<Figure[]> {
  return besideRelease(2, async ({ server: { url, program }, load }) => {
    const count = (name: string): Promise<number> =>
      waitFor(name, () =>
        get(`${url}/v1/events?name=${name}`).then(
          (text) => JSON.parse(text).events.length,
          () => null,
        ),
      );
    const [paths, elections] = [await allReads(url), await count("LEADER_ELECTED,LEADER_LOST")];
    let [isDone, stallMs, requests, failures] = [false, 0, 0, 0];
    const fail = (): void => {
      failures += 1;
    };
    const probe = async (): Promise<void> => {
      for (; !isDone; await sleep(20))
        stallMs = Math.max(stallMs, await cpuMs(program.pid, () => get(`${url}/health`).catch(fail)));
    };
    const flood = async (): Promise<void> => {
      for (; !isDone; requests += 1) await read(url, paths[requests % paths.length] ?? "").catch(fail);
    };
    await Promise.all([probe(), flood(), sleep(floodSeconds * 1000).then(() => (isDone = true))]);
    await sleep(5000);
    return [
      { name: "longest stall", unit: "ms", value: stallMs },
      { name: "failed requests", unit: "requests", value: failures },
      { name: "reads", unit: "requests", value: requests },
      {
        name: "leader changes",
        unit: "events",
        value: (await count("LEADER_ELECTED,LEADER_LOST")) - elections,
      },
      { name: "suspected agents", unit: "events", value: await count("NODE_SUSPECT") },
      {
        name: "lost agents",
        unit: "connections",
        value: load.output().split("lost its connection").length - 1,
      },
    ];
  });
}

async function besideRelease(servers: number, measure: Measure): Promise<Figure[]> {
  const release = unpackRelease();
  try {
    const released = await withFleet(release.programs, largeNodes, servers, measure);
    return compared(
      await withFleet(todaysPrograms, largeNodes, servers, measure),
      released,
      "release",
      releasedVersion,
    );
  } finally {
    release.remove();
  }
}

function compared(
  own: readonly Figure[],
  others: readonly Figure[],
  name: string,
  version: string,
): Figure[] {
  return own.map((figure, index) => ({
    ...figure,
    peer: { name, version, value: others[index]?.value ?? Number.NaN },
  }));
}

async function withFleet(
  programs: string,
  nodes: number,
  servers: number,
  measure: Measure,
): Promise<Figure[]> {
  const plan = {
    recording: await recordFleet("mixed"),
    nodes,
    servers,
    only: "leader",
    warmUpSeconds: 30,
  } as const;
  const cluster = await startCluster({ servers, agents: 0, programs: () => programs });
  let fleet: LoadedCluster | undefined;
  try {
    fleet = await startLoad(plan, cluster);
    console.error(
      `  ${nodes} nodes are connected to ${programs === todaysPrograms ? "this version" : releasedVersion}`,
    );
    return await measure({ ...fleet, server: fleet.loaded[0] as Member });
  } finally {
    await fleet?.load.kill("SIGKILL");
    await cluster.stop();
  }
}

async function timeReads(fleet: Fleet, paths: readonly string[]): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const path of paths) figures.push(await timeRead(fleet, path));
  return figures;
}

/**
 * The lower quartile of the CPU time of the server's main thread. Slower runs include an evaluation or a garbage
 * collection, and the fastest can miss time that the kernel has not yet accounted for.
 */
async function timeRead({ server, load }: Fleet, path: string): Promise<Figure> {
  let status = 0;
  const time = (): Promise<number> =>
    cpuMs(server.program.pid, async () => {
      status = await read(server.url, path);
    });
  const first = await time();
  const isLong = first > budgetMs / 3 || Math.min(first, await time()) > longMs;
  // The server caches metrics until its next evaluation.
  const pauseMs = path.startsWith("/metrics") ? 2200 : isLong ? 2 * settleMs : 20;
  const runs: number[] = [];
  while (
    runs.length < (isLong ? repeats.long : repeats.short) &&
    runs.reduce((a, b) => a + b, 0) < budgetMs
  ) {
    await sleep(pauseMs);
    runs.push(isLong ? await whileSuspended(load, time) : await time());
  }
  const value = runs.toSorted((a, b) => a - b)[Math.floor(runs.length / 4)] ?? Number.NaN;
  console.error(`  ${path}: ${value.toFixed(1)} ms`);
  return { name: status === 200 ? path : `${path} (${status})`, unit: "ms", value, runs };
}

/** Otherwise the reports that the server reads between the turns of a long response would count. */
async function whileSuspended(load: Fleet["load"], time: () => Promise<number>): Promise<number> {
  process.kill(load.pid, "SIGSTOP");
  await sleep(settleMs);
  return await time().finally(() => process.kill(load.pid, "SIGCONT"));
}

/** Wall time, including the start of the process. */
async function timeCommands({ server }: Fleet): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const command of readCommands) {
    const from = performance.now();
    const code = await startProgram("cli", [...command.split(" "), "--server", server.url], {}).exited;
    const name = `ringrift ${command}${code === 0 ? "" : ` (exit ${code})`}`;
    figures.push({ name, unit: "ms", value: performance.now() - from });
  }
  return figures;
}

async function cpuMs(pid: number, work: () => Promise<unknown>): Promise<number> {
  const usedMs = (): number =>
    Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, "utf8").split(" ")[0]) / 1e6;
  const from = usedMs();
  await work();
  return usedMs() - from;
}
