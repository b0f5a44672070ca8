import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DaemonAnswer, DaemonLogsAnswer } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

const token = "correct horse";
let directory: string;
let cluster: Cluster;
let agent: Member;
let server: Member;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-orders-"));
});
afterEach(async () => {
  // Daemons outlive an agent that is killed, and so would those of this test.
  await agent?.program.kill("SIGTERM");
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** A server and an agent with the daemon `worker`, which runs. */
async function started(serverEnv: Readonly<Record<string, string>>): Promise<void> {
  const daemonsFile = join(directory, "daemons.yaml");
  const command = '["/bin/sh", "-c", "echo one; echo two >&2; exec sleep 1000"]';
  writeFileSync(daemonsFile, `daemons:\n  - name: worker\n    command: ${command}\n`);
  cluster = await startCluster({
    servers: 1,
    agents: 1,
    serverEnv,
    agentEnv: { RINGRIFT_DAEMONS_FILE: daemonsFile },
  });
  const [firstAgent] = cluster.agents;
  const [firstServer] = cluster.servers;
  if (firstAgent === undefined || firstServer === undefined) throw new Error("no cluster");
  agent = firstAgent;
  server = firstServer;
  await waitFor("the daemon", async () =>
    (await server.status()).daemons.some(({ state }) => state === "running") ? true : null,
  );
}

async function call(method: "GET" | "POST", path: string, bearer?: string) {
  const headers: Record<string, string> = bearer === undefined ? {} : { authorization: `Bearer ${bearer}` };
  const answer = await fetch(`${server.url}/v1/nodes/${path}`, { method, headers });
  return { status: answer.status, json: (await answer.json()) as unknown };
}

describe("an operator at a server", () => {
  it("reads the log of a daemon on another node, and stops, starts and restarts it", async () => {
    await started({});
    const logs = await waitFor("both lines", async () => {
      const { json } = await call("GET", "agent-1/daemons/worker/logs");
      return (json as DaemonLogsAnswer).lines.length === 2 ? json : null;
    });
    expect(logs).toMatchObject({ schema: "ringrift.daemon-logs/1", daemon: "worker" });
    const newest = await call("GET", "agent-1/daemons/worker/logs?lines=1");
    expect(newest.json).toMatchObject({ lines: [{}] });

    const pid = async (act: string): Promise<number | null> => {
      const { json: answer } = await call("POST", `agent-1/daemons/worker/${act}`);
      expect(answer).toMatchObject({ schema: "ringrift.daemon/1", daemon: { name: "worker" } });
      return (answer as DaemonAnswer).daemon.pid;
    };
    expect(await pid("stop")).toBeNull();
    const first = await pid("start");
    const second = await pid("restart");
    expect([typeof first, typeof second, first === second]).toEqual(["number", "number", false]);

    expect(await call("POST", "agent-1/daemons/nothing/stop")).toMatchObject({
      status: 404,
      json: { code: "DAEMON_UNKNOWN", detail: expect.stringContaining("available: worker") },
    });
    expect((await call("POST", "agent-9/daemons/worker/stop")).status).toBe(404);

    await waitFor("the restart among the events", async () => {
      const program = startProgram("cli", ["events", "--server", server.url], {});
      await program.exited;
      return program.output().includes("An operator restarted the daemon.") ? true : null;
    });

    await agent.program.kill("SIGTERM");
    const gone = await waitFor("the end of the connection", async () => {
      const answer = await call("GET", "agent-1/daemons/worker/logs");
      return answer.status === 503 ? answer : null;
    });
    expect(gone.json).toMatchObject({ detail: expect.stringContaining("ringrift node agent-1") });
  });

  it("needs the token of the server where it has one", async () => {
    const tokenFile = join(directory, "token");
    writeFileSync(tokenFile, `${token}\n`, { mode: 0o600 });
    await started({ RINGRIFT_API_TOKEN_FILE: tokenFile });
    for (const [bearer, status] of [
      [undefined, 401],
      ["wrong", 403],
      [token, 200],
    ] as const) {
      expect((await call("GET", "agent-1/daemons/worker/logs", bearer)).status).toBe(status);
      expect((await call("POST", "agent-1/daemons/worker/restart", bearer)).status).toBe(status);
    }
  });
});
