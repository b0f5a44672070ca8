import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-inputs-"));
const serverEnv = { RINGRIFT_RULES_FILE: join(directory, "rules.yaml") };
let cluster: Cluster;
let server: Member;
beforeAll(async () => {
  writeFileSync(
    serverEnv.RINGRIFT_RULES_FILE,
    "rules:\n  hot:\n    when: gpu_temperature_celsius > 85\n    nodes: gpu-[a-d]*\n",
  );
  cluster = await startCluster({ servers: 1, agents: 1, serverEnv });
  [server] = cluster.servers as [Member];
  await agreedLeader([server, ...cluster.agents], [server]);
  await waitFor("the first evaluation", async () => (await fetch(`${server.url}/v1/silences`)).ok || null);
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true });
});

it("the server and config check warn about a rule that 0.1.0 accepted", async () => {
  const check = startProgram("health-server", ["config", "check"], serverEnv);
  expect(await check.exited).toBe(0);
  for (const program of [check, server.program]) expect(program.output()).toContain("rules.yaml:4:5");
});

it.each([
  ["alerts --node spot-*", { alerts: [] }],
  ["nodes --node gpu-[a-d]", { nodes: [] }],
  ["nodes --node agent-1,gpu-9", { nodes: [{ id: "agent-1" }] }],
  ["gpus --node gpu-9", { gpus: [] }],
  ["jobs --ended --node gpu-[", { jobs: [] }],
  ["events --node spot-*", { events: [] }],
  ["events --until 2020-11-31", { events: [] }],
  ["silence --node agent-1,gpu-9 --for 1h", { silences: [{ node: "agent-1,gpu-9" }] }],
  ["silence agent-1,spot-* --for 1h", { silences: [{ node: "agent-1,spot-*" }] }],
  ["silence --kind gpu_lost --kind swap_low --for 1h", { silences: [{ kind: "swap_low" }] }],
  ["silence --kind custom:a,b --for 1h", { silences: [{ alerts: 0 }] }],
])("ringrift %s succeeds as in 0.1.0, with a warning", async (line, expected) => {
  const cli = startProgram(
    "cli",
    [...line.split(" "), "--json", "--timeout", "60", "--server", server.url],
    {},
  );
  expect(await cli.exited, cli.output()).toBe(0);
  const warning = /^warning: .*/m;
  expect(cli.output()).toMatch(warning);
  expect(JSON.parse(cli.output().replace(warning, ""))).toMatchObject(expected);
});
