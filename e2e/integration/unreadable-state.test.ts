import { readdirSync } from "node:fs";
import { join } from "node:path";
import { makeUnreadable } from "@ringrift/files/test-kit";
import { expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";

const get = async ({ url }: Member, path: string): Promise<string> => await (await fetch(url + path)).text();

async function post({ url }: Member, path: string, body: object): Promise<void> {
  const headers = { "content-type": "application/json" };
  expect((await fetch(url + path, { method: "POST", headers, body: JSON.stringify(body) })).ok).toBe(true);
}

async function until(member: Member, path: string, text: string, isPresent = true): Promise<void> {
  await waitFor(
    `${isPresent ? "" : "no "}${text} in ${path}`,
    async () => (await get(member, path)).includes(text) === isPresent || null,
    member.program.output,
  );
}

it.each(["files", "directories"])(
  "services monitor while their %s are unreadable, and then recover their state",
  async (what) => {
    const cluster = await startCluster({
      servers: 1,
      agents: 2,
      agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "1" },
    });
    onTestFinished(() => cluster.stop());
    const [server, agent, absent] = [...cluster.servers, ...cluster.agents] as [Member, Member, Member];
    await agreedLeader([server, agent, absent], [server]);
    await post(server, "/v1/tokens", { name: "earlier-token", role: "viewer" });
    await post(agent, "/v1/pipeline/training", { step: 424242 });
    await until(server, "/v1/nodes", absent.id);
    for (const member of [server, agent, absent]) await member.program.kill("SIGTERM");

    const directories = [
      join(server.dataDir, "health-server", server.id),
      join(agent.dataDir, "node-agent", agent.id),
    ];
    const files = (): string[] =>
      directories.flatMap((each) =>
        readdirSync(each, { recursive: true }).map((name) => join(each, `${name}`)),
      );
    const restores = (
      what === "files" ? files().filter((path) => /\.(jsonl?|db)$/.test(path)) : directories
    ).map(makeUnreadable);
    for (const member of [server, agent]) member.start();
    await until(server, "/status", "The agent cannot read its saved state");
    await until(server, "/status", "server_cannot_save");
    expect(await get(server, "/v1/nodes")).not.toContain(absent.id);

    for (const restore of restores) restore();
    await until(server, "/v1/tokens", "earlier-token");
    await until(server, "/v1/audit", "earlier-token");
    await until(server, "/v1/nodes", absent.id);
    await until(agent, "/status", "424242");
    await until(agent, "/status", "ELOOP", false);
    await agreedLeader([server, agent], [server]);
    expect(files().filter((path) => path.endsWith(".bad"))).toEqual([]);
  },
);
