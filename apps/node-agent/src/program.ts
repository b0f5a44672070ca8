import { readFileSync } from "node:fs";
import { runProgram } from "@ringrift/program";
import { assertConfigFiles } from "@ringrift/program/internal";
import { configFiles } from "./config-files.ts";
import { startNodeAgent } from "./node-agent.ts";

await runProgram({
  program: "node-agent",
  name: "ringrift-node-agent",
  version: String(JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")).version),
  description:
    "RingRift Health agent: runs health checks on this host, supervises daemons and reports to the servers.",
  examples: [
    "ringrift-node-agent",
    "ringrift-node-agent --servers ws://10.0.0.1:8790/mesh --mesh-key-file /etc/ringrift/mesh.keys --expected-gpus 8",
  ],
  checkFiles: (config, purpose) => assertConfigFiles(configFiles(config), purpose),
  start: startNodeAgent,
});
