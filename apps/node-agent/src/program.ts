import { readFileSync } from "node:fs";
import { loadDaemonsFile } from "@ringrift/daemon-supervisor";
import { loadCredentials } from "@ringrift/mesh";
import { loadStages } from "@ringrift/pipeline";
import { checkCustomChecks } from "@ringrift/probes";
import { runProgram } from "@ringrift/program";
import { loadAgentTls } from "./agent-tls.ts";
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
  checkFiles: (config, purpose) => {
    if (config.daemonsFile !== null) loadDaemonsFile(config.daemonsFile);
    if (purpose === "check")
      loadCredentials({ keyFile: null, tls: config.meshTls, caFile: config.meshTlsCaFile }, "taken");
    loadAgentTls(config);
    loadStages(config.stagesFile);
    // A bad program in the folder is shown as a check. It must not keep the agent from its daemons.
    checkCustomChecks(purpose === "start" ? { ...config, checksDir: null } : config);
  },
  start: startNodeAgent,
});
