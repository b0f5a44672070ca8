import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@ringrift/e2e/cluster";
import { waitFor } from "@ringrift/e2e/program";
import { createMesh, type Mesh, type ServerAddress } from "@ringrift/mesh";
import type { Figure } from "../figure.ts";
import { runsPerFigure, sleep } from "../timed.ts";

interface Server extends ServerAddress {
  readonly mesh: Mesh;
  stop(): Promise<void>;
}

/** The longest time in which no server may act as leader, while the list changes. The worst run counts. */
export async function run(): Promise<Figure[]> {
  const runs: number[][] = [];
  for (let run = 0; run < runsPerFigure; run += 1) runs.push(await oneRun());
  return ["grow_1_to_3", "replace_dead_server", "shrink_3_to_1"].map((name, index) => {
    const seconds = runs.map((each) => each[index] ?? Number.NaN);
    return { name: `${name}_leaderless_seconds`, unit: "s", value: Math.max(...seconds), runs: seconds };
  });
}

/** All servers are in this process, so that one look sees them at the same instant. */
async function oneRun(): Promise<number[]> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  const first = await start("s1", folder, []);
  const servers = [first];
  const leader = (): Promise<Server> => waitFor("a leader", async () => servers.find(mayAct) ?? null);
  const add = async (voter: string, remove?: string): Promise<void> => {
    const server = await start(voter, folder, [first]);
    servers.push(server);
    await first.mesh.changeServers({ add: server.url, remove });
  };
  try {
    const growing = await longestGap(servers, async () => {
      for (const voter of ["s2", "s3"]) await add(voter);
    });
    await servers.pop()?.stop();
    const replacing = await longestGap(servers, () => add("s4", "s3"));
    // The leader goes both times.
    const shrinking = await longestGap(servers, async () => {
      for (const _ of [3, 2]) await first.mesh.changeServers({ remove: (await leader()).voter });
    });
    return [growing, replacing, shrinking];
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
    rmSync(folder, { recursive: true });
  }
}

/** @throws Error where two may act at once */
async function longestGap(servers: readonly Server[], change: () => Promise<void>): Promise<number> {
  let ledAt = performance.now();
  let longestMs = 0;
  let overlaps = 0;
  const look = setInterval(() => {
    const acting = servers.filter(mayAct).length;
    if (acting === 0) longestMs = Math.max(longestMs, performance.now() - ledAt);
    else ledAt = performance.now();
    if (acting > 1) overlaps += 1;
  }, 1);
  try {
    await change();
    await sleep(1500);
  } finally {
    clearInterval(look);
  }
  if (overlaps > 0) throw new Error(`overlapping leaders in ${overlaps} samples`);
  return longestMs / 1000;
}

function mayAct({ mesh }: Server): boolean {
  try {
    mesh.assertLeader();
    return true;
  } catch {
    return false;
  }
}

async function start(voter: string, folder: string, others: readonly ServerAddress[]): Promise<Server> {
  const port = await freePort();
  const own = { voter, url: `ws://127.0.0.1:${port}/mesh` };
  const mesh = createMesh({
    clusterId: "bench",
    nodeId: voter,
    role: "server",
    version: "1",
    servers: others.length === 0 ? [own] : others,
    self: voter,
    dataDir: join(folder, voter),
    keyring: null,
    heartbeatIntervalMs: 1000,
    log: () => undefined,
  });
  const http = createServer().listen(port, "127.0.0.1");
  http.on("upgrade", (request, socket, head) => mesh.handleUpgrade(request, socket, head));
  await mesh.start();
  const stop = async (): Promise<void> => {
    await mesh.stop();
    http.close();
  };
  return { ...own, mesh, stop };
}
