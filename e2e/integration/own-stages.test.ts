import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-stages-"));
const stagesFile = join(directory, "stages.yaml");
const stages = `stages:
  exports: { limit: 1h, from: { folder: ${directory}/exports } }
  sync:
    limit: 1h
    from: { command: [/bin/sh, -c, "echo no route to storage-3 >&2; exit 2"], every: 1s }
  labelling: 8h
`;
let cluster: Cluster;
let agent: Member;
let server: Member;

beforeAll(async () => {
  mkdirSync(join(directory, "exports"));
  writeFileSync(join(directory, "exports/monday.npz"), "");
  writeFileSync(stagesFile, stages);
  cluster = await startCluster({
    servers: 1,
    agents: 1,
    agentEnv: { RINGRIFT_STAGES_FILE: stagesFile },
  });
  [agent, server] = [cluster.agents[0] as Member, cluster.servers[0] as Member];
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** What `ringrift pipeline` prints, once it fits. */
async function printed(pattern: RegExp): Promise<string> {
  return await waitFor(String(pattern), async () => {
    const program = startProgram("cli", ["pipeline", "--server", server.url], {});
    await program.exited;
    return pattern.test(program.output()) ? program.output() : null;
  });
}

const report = async (stage: string): Promise<number> =>
  (await fetch(`${agent.url}/v1/pipeline/${stage}`, { method: "POST", body: '{"step":7}' })).status;

it("A user's own stages have their signal from a folder, a command and reports", async () => {
  await waitFor("the agent", async () => ((await agent.status()).pipeline.stages.length > 0 ? true : null));
  expect(await report("labelling")).toBe(200);
  expect(await report("selfplay")).toBe(400);
  await printed(/^labelling +agent-1 +● healthy +[\d.]+ s ago +8 h +reports/m);
  await printed(/^exports +agent-1 +● healthy +[\d.]+ s ago +60 min +folder \/.*exports/m);
  await printed(/^sync +agent-1 .* command \/bin\/sh .*\n? *failed [\d.]+ s ago: exit code 2: no route to/m);
});

it("The last step and the last loss of a stage are shown, each with its age", async () => {
  await fetch(`${agent.url}/v1/pipeline/labelling`, { method: "POST", body: '{"step": 1200, "loss": 2.1}' });
  await printed(/^labelling .* 1200 \([\d.]+ s ago\) +2\.1 \([\d.]+ s ago\)/m);
});

it("A folder without new files for longer than the limit is overdue, and a reload takes over other limits", async () => {
  const old = Date.now() / 1000 - 7200;
  utimesSync(join(directory, "exports/monday.npz"), old, old);
  writeFileSync(stagesFile, stages.replace("exports: { limit: 1h", "exports: { limit: 90m"));
  agent.program.process.kill("SIGHUP");
  await printed(/^exports +agent-1 +▲ degraded +2 h ago +1\.5 h .* newest data 2 h ago; the limit is/m);
  writeFileSync(stagesFile, "stages: { exports: soon }\n");
  agent.program.process.kill("SIGHUP");
  await waitFor("the refusal", async () =>
    agent.program.output().includes(`${stagesFile}:1: stages.exports`) ? true : null,
  );
  expect(await printed(/^exports .* 1\.5 h /m)).toContain("labelling");
});

it("A bad file is refused at a start with its line, its key and the next step, exit code 78", async () => {
  const bad = join(directory, "bad.yaml");
  writeFileSync(bad, "stages:\n  exports:\n    limt: 3h\n");
  const program = startProgram("node-agent", [], { RINGRIFT_STAGES_FILE: bad });
  expect(await program.exited).toBe(78);
  expect(program.output()).toMatch(
    /bad\.yaml:3: stages\.exports\.limt: .*Did you mean limit\?.*ringrift manual pipeline/s,
  );
});
