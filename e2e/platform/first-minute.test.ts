import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { agreedLeader, disconnectedFrom } from "../harness/cluster/agreement.ts";
import { type Cluster, freePort, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-first-minute-"));
const keyFiles = { server: join(folder, "server.keys"), agent: join(folder, "agent.keys") };
const hosts: TrainingHost[] = [];
let cluster: Cluster;
let sink: Sink;

function writeKey(kid: string, ...files: readonly string[]): void {
  const secret = randomBytes(32).toString("base64");
  for (const file of files) writeFileSync(file, `${kid}:${secret}\n`, { mode: 0o600 });
}
const servers = (): string => cluster.servers.map(({ url }) => `${url.replace("http", "ws")}/mesh`).join();
async function ringrift(args: string, env = {}): Promise<{ code: number | string; text: string }> {
  const program = startProgram("cli", args.split(" "), {
    RINGRIFT_SERVERS: servers(),
    COLUMNS: "200",
    ...env,
  });
  return { code: await program.exited, text: program.output() };
}
/** Waits until the headline of the first server has this text. */
async function headline(text: RegExp): Promise<string> {
  let last = "";
  const look = async (): Promise<string | null> => {
    last = (await cluster.servers[0]?.status())?.headline.text ?? "";
    return text.test(last) ? last : null;
  };
  return await waitFor(String(text), look, () => last);
}
const allWell = /^All 2 nodes are usable(, \d warnings?|$)/;
const gateOf = async (member: Member | undefined): Promise<number> =>
  (await fetch(`${member?.url}/v1/pipeline/gate`)).status;

beforeAll(async () => {
  writeKey("k1", keyFiles.server, keyFiles.agent);
  sink = await startSink();
  cluster = await startCluster({
    servers: 3,
    agents: 2,
    serverEnv: { RINGRIFT_MESH_KEY_FILE: keyFiles.server },
    agentEnv: { RINGRIFT_MESH_KEY_FILE: keyFiles.agent },
    hostOf: (name, root) => {
      const host = new TrainingHost(root, { name, gpus: 2 });
      hosts.push(host);
      return host;
    },
  });
  await headline(allWell);
  await waitFor(
    "a receiver",
    async () => (await ringrift(`notify add webhook ${sink.url}`)).code === 0 || null,
  );
});
afterAll(async () => {
  await cluster?.stop();
  sink?.close();
  rmSync(folder, { recursive: true, force: true });
});

describe("the first minute", () => {
  it("of two drills: each sends its message", async () => {
    // The servers write a message down before they send it, which takes long on a busy machine.
    const drills = cluster.agents.map(({ id }) => ringrift(`drill xid79 --node ${id} --for 25s`));
    for (const { code, text } of await Promise.all(drills))
      expect([code, text]).toEqual([0, expect.stringContaining("Notification delivered to webhook.")]);
    expect(new Set(sink.calls.flatMap(({ text }) => /agent-\d: DRILL/.exec(text) ?? [])).size).toBe(2);
  });

  it("of a lost GPU: its name comes with its damage, training is paused only for who asks, and the repair shows", async () => {
    hosts[0]?.list([1], false);
    expect(await headline(/^1 of 2 nodes/)).toMatch(/ agent-1: GPU 1 .*is lost.*, new/);
    await waitFor(
      "a closed gate",
      async () => (await cluster.agents[1]?.status())?.pipeline.state === "paused" || null,
    );
    expect((await ringrift("status")).text).not.toContain("paused");
    expect(await gateOf(cluster.agents[1])).toBe(409);
    // A fault that was no alert yet ends with the first good run.
    await headline(/^1 of 2 nodes needs attention, training is paused/);
    hosts[0]?.list([1], true);
    await headline(/agent-1: recovering, clear for \d+ s/);
    await headline(/^All 2 nodes are usable, training is paused/);
  });

  it("of a leader that wakes: it records nothing", async () => {
    const { id: leaderId } = await agreedLeader(cluster.servers, cluster.servers);
    const leader = cluster.servers.find(({ id }) => id === leaderId);
    const other = cluster.servers.find((server) => server !== leader);
    leader?.program.process.kill("SIGSTOP");
    const frozenAt = Date.now() / 1000;
    const peers = [...cluster.servers, ...cluster.agents].filter((member) => member !== leader);
    await disconnectedFrom(leader as Member, peers);
    leader?.program.process.kill("SIGCONT");
    await waitFor("that it follows", async () => {
      const [own, ofOther] = [await leader?.status(), await other?.status()];
      const follows = own?.cluster.leaderId !== null && own?.cluster.leaderId === ofOther?.cluster.leaderId;
      return (follows && own?.headline.title.startsWith("All 2")) || null;
    });
    expect(
      (await leader?.events())?.filter(({ emitter, time }) => emitter === leaderId && time > frozenAt),
    ).toEqual([]);
  });

  it("of a second host with a name: the servers and its doctor say so", async () => {
    const env = {
      RINGRIFT_SERVERS: servers(),
      RINGRIFT_NODE_ID: "agent-2",
      RINGRIFT_AGENT_PORT: String(await freePort()),
      RINGRIFT_DATA_DIR: join(folder, "clone"),
      RINGRIFT_MESH_KEY_FILE: keyFiles.agent,
    };
    const clone = startProgram("node-agent", [], env);
    await headline(/^Agent rejected: two hosts use node ID agent-2/);
    const { code, text } = await ringrift("doctor", env);
    expect([code === 0, text]).toEqual([
      false,
      expect.stringContaining("another host is also using node ID agent-2"),
    ]);
    await clone.kill("SIGTERM");
  });

  it("of a key that was forgotten on the agents: the first line names it, until they have it", async () => {
    writeKey("k2", keyFiles.server);
    for (const { program } of cluster.servers) program.process.kill("SIGHUP");
    for (const agent of cluster.agents) {
      await agent.program.kill("SIGTERM");
      agent.start();
    }
    await headline(/^Agent rejected: unknown key k1 \(2 agents\)/);
    expect((await cluster.agents[0]?.status())?.headline.title).toMatch(/^The servers rejected this agent/);
    writeKey("k3", keyFiles.server, keyFiles.agent);
    for (const { program } of [...cluster.servers, ...cluster.agents]) program.process.kill("SIGHUP");
    await headline(/^All 2 nodes are usable/);
  });
});
