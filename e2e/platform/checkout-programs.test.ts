import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, expect, it, onTestFinished } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, startCommand, waitFor } from "../harness/cluster/program.ts";

const apps = fileURLToPath(new URL("../../apps", import.meta.url));
afterEach(killLeftovers);

it("server, dashboard, agent and commands run from their sources", async () => {
  const data = mkdtempSync(join(tmpdir(), "ringrift-checkout-"));
  onTestFinished(() => rmSync(data, { recursive: true, force: true }));
  const port = await freePort();
  const start = (app: string, ...args: readonly string[]) =>
    startCommand(process.execPath, [join(apps, app, "src/main.ts"), ...args], {
      RINGRIFT_NODE_ID: app,
      RINGRIFT_DATA_DIR: join(data, app),
      RINGRIFT_RUNS: join(data, "runs"),
      RINGRIFT_HEALTH_SERVER_PORT: String(port),
      RINGRIFT_AGENT_PORT: "0",
      RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`,
    });
  const programs = [start("health-server"), start("node-agent")];
  await waitFor(
    "the agent",
    async () => {
      const nodes = start("cli", "nodes");
      await nodes.exited;
      return /node-agent +agent +● alive/.exec(nodes.output());
    },
    () => programs.map((program) => program.output()).join("\n"),
  );
  expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toMatch(/<script>.{1000}/s);
  expect(await Promise.all(programs.map((program) => program.kill("SIGTERM")))).toEqual([0, 0]);
});
