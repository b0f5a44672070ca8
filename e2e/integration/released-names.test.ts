import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readingCatalog } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { apiNames, commandNames, missingNames, type Names, settingNames } from "../harness/releases/names.ts";

const released = JSON.parse(
  readFileSync(new URL("../released/names.json", import.meta.url), "utf8"),
) as Readonly<Record<"commands" | "settings" | "methods" | "parameters" | "fields" | "metrics", Names>>;
const folder = mkdtempSync(join(tmpdir(), "ringrift-names-"));
let cluster: Cluster;
beforeAll(async () => {
  const daemons = join(folder, "daemons.yaml");
  writeFileSync(daemons, "daemons:\n  - { name: worker, command: [sleep, '1000'] }\n");
  cluster = await startCluster({
    servers: 2,
    agents: 3,
    ownEnv: (id) => ({
      ...(id === "agent-1" && { RINGRIFT_DAEMONS_FILE: daemons }),
      // The counter of rejected peers appears only after a rejection.
      ...(id === "agent-3" && { RINGRIFT_CLUSTER_ID: "other" }),
    }),
  });
});
afterAll(async () => {
  // Its daemon would outlive an agent that is killed.
  await cluster?.agents[0]?.program.kill("SIGTERM");
  await cluster?.stop();
  rmSync(folder, { recursive: true });
});

async function textsOf(members: readonly Member[], path: string): Promise<readonly string[]> {
  return await Promise.all(members.map(async ({ url }) => await (await fetch(`${url}${path}`)).text()));
}

it("programs know every verb, option and setting of the release", async () => {
  expect(missingNames(released.commands, await commandNames())).toEqual([]);
  expect(missingNames(released.settings, await settingNames())).toEqual([]);
});

it.each(["methods", "parameters", "fields"] as const)(
  "the HTTP interface has all %s of the release",
  async (kind) => {
    const [description = ""] = await textsOf(cluster.servers, "/openapi.json");
    expect(missingNames(released[kind], apiNames(JSON.parse(description))[kind])).toEqual([]);
  },
);

it("programs have every metric of the release", async () => {
  // The parts of a host decide which readings it has. Probes test the whole catalogue.
  const readings = Object.values(readingCatalog).flatMap((ofCheck) =>
    ofCheck.map(({ name }) => `ringrift_${name}`),
  );
  // Only while a node does not answer is there a series that counts it.
  await cluster.agents[1]?.program.kill("SIGKILL");
  let missing: readonly string[] = [];
  await waitFor(
    "all metrics",
    async () => {
      const server = [...readings, ...(await textsOf(cluster.servers, "/metrics"))].join("\n");
      const agent = [...readings, ...(await textsOf(cluster.agents.slice(0, 1), "/metrics"))].join("\n");
      missing = missingNames(released.metrics, { server, agent });
      return missing.length === 0 ? true : null;
    },
    () => missing.join("\n"),
  );
});
