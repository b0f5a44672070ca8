import { execFileSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { loadConfig, type NodeAgentConfig } from "@ringrift/config";
import { assertRootOnly, runWorker, runWorkerListener } from "@ringrift/maintenance/internal";

const installedFile = "/etc/ringrift/ringrift.yaml";
const only = ["hostRoot", "nvidiaSmi", "expectedGpus", "maintenanceFile", "dataDir", "nodeId", "kmsg"];

export function serveAgent(socket: string | undefined): Promise<void> {
  if (socket === undefined) return runWorker(installedSettings);
  return runWorkerListener(socket, loadConfig("node-agent", { env: process.env, only }));
}

/** The settings of `ringrift-agent.service`. They name programs, so they come from root's files and never from the agent. */
function installedSettings(): NodeAgentConfig {
  for (const path of [installedFile, realpathSync(installedFile)]) assertRootOnly(path, "/");
  const env = { ...agentVariables(), ...process.env };
  return loadConfig("node-agent", { flags: { config: installedFile }, env, only });
}

/** The `Environment=` lines of the agent's unit and its drop-ins. systemctl quotes an entry that contains spaces. */
function agentVariables(): Readonly<Record<string, string>> {
  const args = ["show", "--value", "--property=Environment", "ringrift-agent.service"];
  const shown = execFileSync("systemctl", args, { encoding: "utf8", timeout: 60_000 });
  return Object.fromEntries(
    [...shown.matchAll(/"(\w+)=((?:\\.|[^"\\])*)"|(\w+)=(\S*)/g)].map(
      ([, quotedName, quoted, name, value]) => [quotedName ?? name, quoted?.replace(/\\(.)/g, "$1") ?? value],
    ),
  );
}
