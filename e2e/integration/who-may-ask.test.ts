import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-who-may-ask-"));
const daemonsFile = join(directory, "daemons.yaml");
let cluster: Cluster;
let agent: Member;
let server: Member;

beforeAll(async () => {
  const command = '[/bin/sh, -c, "echo a secret; exec sleep 1000"]';
  writeFileSync(daemonsFile, `daemons:\n  - name: worker\n    command: ${command}\n`);
  cluster = await startCluster({
    servers: 1,
    agents: 1,
    agentEnv: { RINGRIFT_DAEMONS_FILE: daemonsFile },
  });
  const [firstAgent] = cluster.agents;
  const [firstServer] = cluster.servers;
  if (firstAgent === undefined || firstServer === undefined) throw new Error("no cluster");
  agent = firstAgent;
  server = firstServer;
  await waitFor("the daemon, as the server sees it", async () =>
    (await server.status()).daemons[0]?.state === "running" ? true : null,
  );
});
afterAll(async () => {
  // Daemons outlive an agent that is killed, and so would that of this test.
  await agent?.program.kill("SIGTERM");
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Sends exactly these headers, as `fetch` would not; with a body it is a POST. */
function ask(
  url: string,
  headers: Record<string, string>,
  body?: string,
): Promise<{ readonly status: number | undefined; readonly text: string }> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? "GET" : "POST";
    const call = request(url, { method, headers, agent: false }, async (response) => {
      const text = (await response.setEncoding("utf8").toArray()).join("");
      resolve({ status: response.statusCode, text });
    });
    call.on("error", reject).end(body);
  });
}

const form = {
  origin: "https://evil.example",
  "sec-fetch-site": "cross-site",
  "content-type": "text/plain",
};

describe("without an API token", () => {
  it("a form on a foreign web page stops no daemon and retires no node", async () => {
    const before = (await agent.status()).daemons[0];
    for (const url of [`${agent.url}/v1/daemons/worker/stop`, `${server.url}/v1/nodes/agent-1/retire`]) {
      const answer = await ask(url, form, "{}");
      expect([url, answer.status, JSON.parse(answer.text).code]).toEqual([url, 403, "FOREIGN_ORIGIN"]);
    }
    expect((await agent.status()).daemons[0]).toMatchObject({ state: "running", pid: before?.pid });
    const node = (await server.status()).nodes.find(({ id }) => id === "agent-1");
    expect(node?.retired).toBeNull();
  });

  it("a page that points its own host name at a program reads no log and no status", async () => {
    const logs = `${agent.url}/v1/daemons/worker/logs`;
    await waitFor("what the daemon wrote", async () =>
      (await ask(logs, {})).text.includes("a secret") ? true : null,
    );
    for (const url of [logs, `${agent.url}/status`, `${server.url}/status`]) {
      const answer = await ask(url, { host: "evil.example:8791", "sec-fetch-site": "same-origin" });
      expect([url, answer.status, JSON.parse(answer.text).code]).toEqual([url, 421, "HOST_UNKNOWN"]);
    }
  });

  it("a program on the same host, such as curl, may change things", async () => {
    const curl = { "content-type": "application/x-www-form-urlencoded" };
    expect((await ask(`${agent.url}/v1/pipeline/training`, curl, '{"step":1}')).status).toBe(200);
    expect((await ask(`${agent.url}/v1/daemons/worker/stop`, curl, "")).status).toBe(200);
    expect((await ask(`${server.url}/v1/nodes/agent-1/retire`, curl, '{"reason":"sold"}')).status).toBe(200);
    expect((await agent.status()).daemons[0]?.state).toBe("stopped");
  });
});

it("a program does not start with a public URL that is none, and exits with 78", async () => {
  for (const app of ["health-server", "node-agent"] as const) {
    const program = startProgram(app, ["--public-url", "health.example"], {});
    expect([app, await program.exited]).toEqual([app, 78]);
    expect(program.output()).toContain("--public-url");
  }
});
