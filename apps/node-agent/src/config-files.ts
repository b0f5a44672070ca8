import type { NodeAgentConfig } from "@ringrift/config";
import { loadDaemonsFile } from "@ringrift/daemon-supervisor";
import { loadMaintenanceConfig, maintenanceFileOf } from "@ringrift/maintenance/internal";
import { loadCredentials } from "@ringrift/mesh";
import { loadStages } from "@ringrift/pipeline";
import { checkCustomChecks } from "@ringrift/probes/internal";
import type { ConfigFile } from "@ringrift/program/internal";
import { loadAgentTls } from "./agent-tls.ts";

/** Every file that an agent or its maintenance worker loads, except the settings and tokens, which `loadConfig` validates. */
export function configFiles(config: NodeAgentConfig): ConfigFile[] {
  const { daemonsFile, stagesFile, checksFile, checksDir, meshKeyFile, meshTls, meshTlsCaFile } = config;
  return [
    { paths: [daemonsFile], blocksStart: true, load: () => loadDaemonsFile(daemonsFile ?? "") },
    { paths: [stagesFile], blocksStart: true, load: () => loadStages(stagesFile) },
    {
      paths: [checksFile],
      blocksStart: true,
      load: () => checkCustomChecks({ checksFile, checksDir: null }),
    },
    // An invalid executable becomes an unknown check. It must not keep the agent from its daemons.
    { paths: [checksDir], blocksStart: false, load: () => checkCustomChecks({ checksFile, checksDir }) },
    {
      paths: [config.agentTlsCertFile, config.agentTlsKeyFile],
      blocksStart: true,
      load: () => loadAgentTls(config),
    },
    {
      paths: [meshKeyFile, meshTlsCaFile, ...Object.values(meshTls ?? {})],
      blocksStart: false,
      load: () => loadCredentials({ keyFile: meshKeyFile, tls: meshTls, caFile: meshTlsCaFile }, "taken"),
    },
    { paths: [maintenanceFileOf(config)], blocksStart: false, load: () => loadMaintenanceConfig(config) },
  ];
}
