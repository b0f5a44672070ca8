// Adds the public names of this checkout to e2e/released/names.json. Run it at a release commit, after `bundle`.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readingCatalog } from "@ringrift/protocol/internal";
import { agreedLeader } from "../cluster/agreement.ts";
import { type Member, startCluster } from "../cluster/cluster.ts";
import { waitFor } from "../cluster/program.ts";
import { apiNames, commandNames, type Names, settingNames } from "./names.ts";
import { repository } from "./release.ts";

const file = join(repository, "e2e/released/names.json");
const recorded: Record<string, Record<string, string>> = JSON.parse(readFileSync(file, "utf8"));

function record(kind: string, texts: Names, pattern: RegExp = /[\w-]+/g): void {
  const owners = { ...recorded[kind] };
  for (const [owner, text] of Object.entries(texts)) {
    const names = new Set([...(owners[owner]?.split(" ") ?? []), ...(text.match(pattern) ?? [])]);
    if (names.size > 0) owners[owner] = [...names].sort().join(" ");
  }
  recorded[kind] = Object.fromEntries(Object.entries(owners).sort(([a], [b]) => (a < b ? -1 : 1)));
}

async function read(members: readonly Member[], path: string): Promise<string> {
  return (await Promise.all(members.map(async ({ url }) => await (await fetch(url + path)).text()))).join(
    "\n",
  );
}

const { "health-server": serverHelp = "", "node-agent": agentHelp = "", ...commands } = await commandNames();
record("commands", commands);
record(
  "commands",
  { "health-server": serverHelp, "node-agent": agentHelp },
  /(?<=^ {2})--[\w-]+|RINGRIFT_\w+/gm,
);
record("settings", await settingNames(), /(?<="(?:key|env)": ")\w+/g);

const cluster = await startCluster({ servers: 2, agents: 1 });
try {
  await agreedLeader([...cluster.servers, ...cluster.agents], cluster.servers);
  const api = apiNames(JSON.parse(await read(cluster.servers.slice(0, 1), "/openapi.json")));
  for (const [kind, names] of Object.entries(api)) record(kind, names);
  const server = await waitFor("node metrics", async () => {
    const text = await read(cluster.servers, "/metrics");
    return /^ringrift_memory_/m.test(text) ? text : null;
  });
  record("metrics", { server, agent: await read(cluster.agents, "/metrics") }, /(?<=^# TYPE )\w+/gm);
  const readings = Object.values(readingCatalog).flatMap((list) =>
    list.map(({ name }) => `ringrift_${name}`),
  );
  record("metrics", { agent: readings.join(" ") });
} finally {
  await cluster.stop();
}
writeFileSync(file, `${JSON.stringify(recorded, null, 2)}\n`);
