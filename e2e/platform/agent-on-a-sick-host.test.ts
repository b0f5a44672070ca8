import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { StatusDocument } from "@ringrift/protocol";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, type Program, startProgram, waitFor } from "../harness/cluster/program.ts";

let directory: string;
/** A file system that can be full or read-only: a mode does not stop root. */
let disk: string;
let server: Program;
let agent: Program | null;
let serverPort: number;
let agentPort: number;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-sick-host-"));
  disk = join(directory, "disk");
  mkdirSync(disk);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=256k", "tmpfs", disk]);
  agent = null;
  [serverPort, agentPort] = [await freePort(), await freePort()];
});
afterEach(async () => {
  execFileSync("mount", ["-o", "remount,rw", disk]);
  // Daemons outlive an agent that is killed, and so would those of this test.
  await agent?.kill("SIGTERM");
  await killLeftovers();
  execFileSync("umount", [disk]);
  rmSync(directory, { recursive: true });
});

const dataDir = (): string => join(disk, "node-agent", "agent-1");

function fill(): void {
  expect(() => writeFileSync(join(disk, "ballast"), Buffer.alloc(1024 * 1024))).toThrow("ENOSPC");
}

/** Starts a server and an agent. @returns the agent's status once its critical daemon runs */
async function daemonRuns(env: Readonly<Record<string, string>> = {}): Promise<StatusDocument> {
  const daemonsFile = join(directory, "daemons.yaml");
  writeFileSync(daemonsFile, 'daemons: [{ name: trainer, command: [sleep, "1000"], critical: true }]\n');
  const common = {
    RINGRIFT_CLUSTER_ID: "test",
    RINGRIFT_SERVERS: `ws://127.0.0.1:${serverPort}/mesh`,
  };
  server = startProgram("health-server", [], {
    ...common,
    RINGRIFT_NODE_ID: "server-1",
    RINGRIFT_HEALTH_SERVER_PORT: String(serverPort),
    RINGRIFT_DATA_DIR: join(directory, "server"),
  });
  agent = startProgram("node-agent", [], {
    ...common,
    RINGRIFT_NODE_ID: "agent-1",
    RINGRIFT_AGENT_PORT: String(agentPort),
    RINGRIFT_DATA_DIR: disk,
    RINGRIFT_DAEMONS_FILE: daemonsFile,
    RINGRIFT_HEALTH_CHECK_INTERVAL: "1",
    ...env,
  });
  return await waitFor(
    "the daemon",
    async () => {
      const status = await statusOf(agentPort);
      return status.daemons.some(({ state }) => state === "running") ? status : null;
    },
    agent.output,
  );
}

async function statusOf(port: number): Promise<StatusDocument> {
  return (await (await fetch(`http://127.0.0.1:${port}/status`)).json()) as StatusDocument;
}

/** Waits until the node's faults on this port match, or until none of them does. */
async function told(port: number, pattern: RegExp, isThere = true): Promise<void> {
  await waitFor(`${isThere ? "" : "not "}${pattern}`, async () => {
    const node = (await statusOf(port)).nodes.find(({ id }) => id === "agent-1");
    return node !== undefined && pattern.test(JSON.stringify(node.faults)) === isThere ? true : null;
  });
}

describe("an agent starts, runs its daemons and tells the servers what is wrong", () => {
  it("with a data disk that is full, and says so no more once there is room", async () => {
    fill();
    await daemonRuns();
    await told(serverPort, /agent cannot write to its data directory.*ENOSPC/);
    rmSync(join(disk, "ballast"));
    await told(serverPort, /cannot write to its data directory/, false);
  });

  it("with a data disk that is full after an earlier start", async () => {
    await daemonRuns();
    await agent?.kill("SIGTERM");
    await server.kill("SIGKILL");
    fill();
    await daemonRuns();
    await told(serverPort, /agent cannot write to its data directory.*ENOSPC/);
  });

  it("with a data disk that is read-only", async () => {
    execFileSync("mount", ["-o", "remount,ro", disk]);
    await daemonRuns();
    await told(serverPort, /agent cannot write to its data directory.*EROFS/);
  });

  it("with a damaged stages.json, which it keeps beside the new one", async () => {
    mkdirSync(dataDir(), { recursive: true });
    writeFileSync(join(dataDir(), "stages.json"), '{"version":1,"sta');
    await daemonRuns();
    await told(serverPort, /Ignoring corrupt file .*stages\.json/);
    expect(readFileSync(join(dataDir(), "stages.json.bad"), "utf8")).toBe('{"version":1,"sta');
    expect(existsSync(join(dataDir(), "stages.json"))).toBe(false);
  });
});

it("an agent with an expired certificate starts, runs its daemons and says so on its own page", async () => {
  const fixtures = fileURLToPath(new URL("../../packages/mesh/fixtures/tls/", import.meta.url));
  await daemonRuns({
    RINGRIFT_SERVERS: `wss://127.0.0.1:${serverPort}/mesh`,
    RINGRIFT_MESH_TLS_CERT_FILE: join(fixtures, "expired.pem"),
    RINGRIFT_MESH_TLS_KEY_FILE: join(fixtures, "expired-key.pem"),
    RINGRIFT_MESH_TLS_CA_FILE: join(fixtures, "authority.pem"),
  });
  await told(agentPort, /certificate has expired/);
});

it("a trainer's report is taken while the disk is full", async () => {
  await daemonRuns();
  fill();
  const body = '{"step":1}';
  const answer = await fetch(`http://127.0.0.1:${agentPort}/v1/pipeline/training`, { method: "POST", body });
  expect(answer.status).toBe(200);
});
