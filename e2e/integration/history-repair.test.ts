import { rmSync } from "node:fs";
import { join } from "node:path";
import { eventId } from "@ringrift/protocol/test-kit";
import { expect, it, onTestFinished, vi } from "vitest";
import { ApiClient, SecretFiles } from "../harness/cluster/api-client.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { runCli } from "../harness/fleet/departures.ts";

const eventually = <Value>(check: () => Promise<Value>): Promise<Value> =>
  vi.waitFor(check, { timeout: 60_000, interval: 250 });

/** A new cluster with one audit entry. */
async function start(count: number): Promise<{ server: Member; api: ApiClient; remove(name: string): void }> {
  const secrets = new SecretFiles();
  const token = secrets.write("api.token");
  const cluster = await startCluster({
    servers: count,
    agents: 0,
    serverEnv: { RINGRIFT_API_TOKEN_FILE: token.file },
  });
  onTestFinished(async () => {
    await cluster.stop();
    secrets.remove();
  });
  const server = cluster.servers[0] as Member;
  const api = new ApiClient(server.url, token.value);
  const silence = { kind: "swap_low", by: "ada", reason: "test", durationSeconds: 900 };
  await eventually(async () => expect(await api.status("POST /v1/silences", silence)).toBe(200));
  await eventually(async () => expect(await warnings(api)).toEqual([]));
  return {
    server,
    api,
    remove: (name) => rmSync(join(server.dataDir, "health-server", server.id, name), { recursive: true }),
  };
}

async function warnings(api: ApiClient): Promise<readonly string[]> {
  const found = [...(await api.audit("category=change")).warnings];
  for (const path of ["events", "past-jobs", "alerts?since=1700000000"]) {
    const { incomplete } = (await (await api.call(`GET /v1/${path}`)).json()) as { incomplete?: string };
    if (incomplete !== undefined) found.push(incomplete);
  }
  return found;
}

it("a single server reports lost history in every interface", async () => {
  const { server, api, remove } = await start(1);
  expect((await runCli(server, "jobs", "--ended")).output).toContain("since records began");
  await server.program.kill("SIGTERM");
  for (const name of ["history.db", "audit"]) remove(name);
  server.start();
  await eventually(async () =>
    expect(await warnings(api)).toEqual(Array(4).fill(expect.stringContaining("incomplete before"))),
  );
  expect(await (await api.call("GET /v1/past-jobs")).json()).toMatchObject({ truncated: true });
  for (const command of ["jobs --ended", "job 7", "events", "alerts --since 1h"]) {
    const { output } = await runCli(server, ...command.split(" "));
    expect(output).toContain("incomplete before");
    expect(output).not.toContain("No jobs ended");
  }
  await eventually(async () =>
    expect(await (await api.call("GET /v1/alerts")).text()).toContain("lost stored history"),
  );
}, 120_000);

it("a running server restores its deleted database from its peers", async () => {
  const { server, api, remove } = await start(3);
  const ids = async (): Promise<string[]> => (await server.events()).map(eventId);
  const before = await ids();
  // A restart empties the buffer from which it could store them again.
  await server.program.kill("SIGTERM");
  server.start();
  await eventually(async () => expect(await warnings(api)).toEqual([]));
  remove("history.db");
  expect(await warnings(api)).not.toEqual([]);
  await eventually(async () => expect(await warnings(api)).toEqual([]));
  expect(before).not.toEqual([]);
  expect(await ids()).toEqual(expect.arrayContaining(before));
}, 120_000);
