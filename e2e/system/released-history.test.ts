import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { HistoryAnswer, NodeHour } from "@ringrift/protocol";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../src/cluster.ts";
import { todaysPrograms, waitFor } from "../src/program.ts";
import { unpackReleased } from "../src/released.ts";

const released = unpackReleased();
const thisHour = Math.floor(Date.now() / 3_600_000);
let cluster: Cluster;
let server: Member;
let path: string;
beforeAll(async () => {
  cluster = await startCluster({ servers: 1, agents: 1, programs: () => released });
  [server] = cluster.servers as [Member];
  path = join(server.dataDir, "health-server", server.id, "history.db");
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(released, { recursive: true });
});

async function ask<Answer>(route: string): Promise<Answer> {
  return (await (await fetch(`${server.url}${route}`)).json()) as Answer;
}

/** The known values of one curve. */
async function curve(node: string, name: string, from: number): Promise<readonly number[]> {
  const { series } = await ask<HistoryAnswer>(`/v1/history?node=${node}&series=${name}&from=${from}`);
  return series[0]?.values.filter((value) => value !== null) ?? [];
}

/** Stops the server, and starts that of `programs` once `between` has worked on the file. */
async function change(programs: string, between: (database: DatabaseSync) => void): Promise<void> {
  expect(await server.program.kill("SIGTERM")).toBe(0);
  expect(server.program.output()).not.toMatch(/history file|could not be stored/);
  const database = new DatabaseSync(path);
  between(database);
  database.close();
  server.programs = programs;
  server.start();
  await waitFor("the history", () => curve("old-1", "gpuPower", 0));
}

/** An hour of minutes, as the release writes them. */
function addHour(database: DatabaseSync, hoursAgo: number, watts: number): void {
  database.exec("begin; insert or ignore into word (text) values ('old-1')");
  for (let minute = (thisHour - hoursAgo) * 60; minute < (thisHour - hoursAgo + 1) * 60; minute += 1)
    database.exec(`insert into clusterMinute (minute) values (${minute});
      insert into nodeMinute (minute, node, gpuPower) select ${minute}, id, ${watts} from word where text = 'old-1'`);
  database.exec("commit");
}

async function minuteIsWritten(name: string): Promise<void> {
  const from = Math.floor(Date.now() / 60_000) * 60;
  const count = (await curve("agent-1", name, from)).length;
  await waitFor("a minute", async () => ((await curve("agent-1", name, from)).length > count ? true : null));
}

it("the release and this version take turns with one history file, and no hour is lost", async () => {
  const monthAgo = (thisHour - 30 * 24) * 3600;
  await waitFor("the history", () => curve("old-1", "gpuPower", 0));
  await change(todaysPrograms, (database) => addHour(database, 100, 500));
  expect(new Set(await curve("old-1", "gpuPower", monthAgo))).toEqual(new Set([500]));
  await minuteIsWritten("memoryUse");
  // The agent is still that of the release.
  const { host } = await ask<NodeHour>("/v1/nodes/agent-1/hour");
  expect(host.find(({ name }) => name === "memoryUse")?.values[0]).toBeGreaterThan(0);

  await change(released, (database) => {
    expect(database.prepare("select count(diskRate) from nodeHour").all()).toHaveLength(1);
    addHour(database, 50, 700);
  });
  expect(new Set(await curve("old-1", "gpuPower", monthAgo))).toEqual(new Set([500, 700]));
  await minuteIsWritten("memoryUse");

  await change(todaysPrograms, () => {});
  await minuteIsWritten("memoryUse");
  await change(todaysPrograms, (database) => database.exec("delete from nodeMinute"));
  expect((await curve("old-1", "gpuPower", monthAgo)).slice(0, 2)).toEqual([500, 700]);
  expect(existsSync(`${path}.bad`)).toBe(false);
}, 400_000);
