import { existsSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { HistoryAnswer, NodeHour } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { todaysPrograms, waitFor } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const originMs = Date.now();
const thisHour = Math.floor(originMs / 3_600_000);
const serverEnv = {
  NODE_OPTIONS: `--import=${new URL("../harness/history/fast-history.ts", import.meta.url)}`,
  FAST_HISTORY_ORIGIN_MS: String(originMs),
};

const historyOf = ({ dataDir, id }: Member): string => join(dataDir, "health-server", id, "history.db");

async function ask<Answer>(server: Member, route: string): Promise<Answer> {
  return (await (await fetch(`${server.url}${route}`)).json()) as Answer;
}

/** The known values of one curve. */
async function curve(server: Member, node: string, name: string, from: number): Promise<readonly number[]> {
  const { series } = await ask<HistoryAnswer>(server, `/v1/history?node=${node}&series=${name}&from=${from}`);
  return series[0]?.values.filter((value) => value !== null) ?? [];
}

/** Stops the server, and starts that of `programs` once `between` has worked on the file. */
async function change(
  server: Member,
  programs: string,
  between: (database: DatabaseSync) => void,
): Promise<void> {
  expect(await server.program.kill("SIGTERM")).toBe(0);
  expect(server.program.output()).not.toMatch(
    /history file|could not be stored|History database|Failed to store/,
  );
  const database = new DatabaseSync(historyOf(server));
  between(database);
  database.close();
  server.programs = programs;
  server.start();
  await waitFor("the history", () => curve(server, "old-1", "gpuPower", 0));
}

/** An hour of minutes, as the release writes them. */
function addHour(database: DatabaseSync, hoursAgo: number, watts: number): void {
  database.exec("begin; insert or ignore into word (text) values ('old-1')");
  for (let minute = (thisHour - hoursAgo) * 60; minute < (thisHour - hoursAgo + 1) * 60; minute += 1)
    database.exec(`insert into clusterMinute (minute) values (${minute});
      insert into nodeMinute (minute, node, gpuPower) select ${minute}, id, ${watts} from word where text = 'old-1'`);
  database.exec("commit");
}

async function minuteIsWritten(server: Member, name: string): Promise<void> {
  const from = Math.floor(Date.now() / 60_000) * 60;
  const count = (await curve(server, "agent-1", name, from)).length;
  await waitFor("a minute", async () =>
    (await curve(server, "agent-1", name, from)).length > count ? true : null,
  );
}

it("the last release and this version take turns with one history file, and no hour is lost", async () => {
  const { programs: released, remove } = unpackRelease();
  onTestFinished(remove);
  const cluster = await startCluster({ servers: 1, agents: 1, programs: () => released, serverEnv });
  onTestFinished(cluster.stop);
  const [server] = cluster.servers as [Member];
  const monthAgo = (thisHour - 30 * 24) * 3600;
  await waitFor("the history", () => curve(server, "old-1", "gpuPower", 0));
  await change(server, todaysPrograms, (database) => addHour(database, 100, 500));
  expect(new Set(await curve(server, "old-1", "gpuPower", monthAgo))).toEqual(new Set([500]));
  await minuteIsWritten(server, "memoryUse");
  // The agent is still that of the release.
  const { host } = await ask<NodeHour>(server, "/v1/nodes/agent-1/hour");
  expect(host.find(({ name }) => name === "memoryUse")?.values[0]).toBeGreaterThan(0);

  await change(server, released, (database) => addHour(database, 50, 700));
  expect(new Set(await curve(server, "old-1", "gpuPower", monthAgo))).toEqual(new Set([500, 700]));
  await minuteIsWritten(server, "memoryUse");

  await change(server, todaysPrograms, () => {});
  await minuteIsWritten(server, "memoryUse");
  await change(server, todaysPrograms, (database) => database.exec("delete from nodeMinute"));
  expect((await curve(server, "old-1", "gpuPower", monthAgo)).slice(0, 2)).toEqual([500, 700]);
  expect(existsSync(`${historyOf(server)}.bad`)).toBe(false);
});
