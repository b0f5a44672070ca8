import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, type Program, startProgram } from "../harness/cluster/program.ts";

/** Shortens 30 s timers to 100 ms. The server polls from its task runner, which keeps its intervals. */
const hurry =
  "const real = setInterval; globalThis.setInterval = (act, ms) => real(act, ms === 30000 ? 100 : ms);";

const logged = (program: Program, text: string): number => program.output().split(text).length - 1;
const newKey = (kid: string): string => `${kid}:${randomBytes(32).toString("base64")}\n`;

it("programs take changed keys and rules without a signal, and an agent leaves its daemons file alone", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-changed-"));
  onTestFinished(async () => {
    await killLeftovers();
    rmSync(directory, { recursive: true });
  });
  const put = (name: string, text: string): string => {
    writeFileSync(join(directory, "new"), text, { mode: 0o600 });
    renameSync(join(directory, "new"), join(directory, name));
    return join(directory, name);
  };
  mkdirSync(join(directory, "host/proc/sys"), { recursive: true });
  const port = await freePort();
  const shared = (id: string): Record<string, string> => ({
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(hurry)}`,
    RINGRIFT_NODE_ID: id,
    RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`,
    RINGRIFT_DATA_DIR: join(directory, id),
    RINGRIFT_LOG_LEVEL: "info",
    RINGRIFT_MESH_KEY_FILE: put(`${id}.keys`, newKey(id)),
  });
  const server = startProgram("health-server", [], {
    ...shared("server-1"),
    RINGRIFT_HEALTH_SERVER_PORT: String(port),
    RINGRIFT_RULES_FILE: put("rules.yaml", "faults: { swap_low: info }\n"),
  });
  const agent = startProgram("node-agent", [], {
    ...shared("agent-1"),
    RINGRIFT_AGENT_PORT: String(await freePort()),
    RINGRIFT_HOST_ROOT: join(directory, "host"),
    RINGRIFT_DAEMONS_FILE: put("daemons.yaml", "daemons: []\n"),
  });
  for (const program of [server, agent]) await expect.poll(program.output).toContain(" is up");

  put("daemons.yaml", "daemons: [\n");
  put("rules.yaml", "faults: [\n");
  const key = newKey("shared");
  for (const id of ["server-1", "agent-1"]) put(`${id}.keys`, key);
  await expect.poll(agent.output).toContain("connection opened");
  await expect.poll(server.output).toContain("reload failed");

  put("rules.yaml", "faults: { swap_low: critical }\n");
  await expect.poll(() => logged(server, "reloaded the changed files")).toBe(2);
  expect([logged(server, "reload failed"), logged(agent, "reload failed")]).toEqual([1, 0]);
  expect([await agent.kill("SIGTERM"), await server.kill("SIGTERM")]).toEqual([0, 0]);
});
