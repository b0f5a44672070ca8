import type { HealthServerConfig } from "@ringrift/config";
import { loadEtcdAccess } from "@ringrift/elector-etcd";
import { loadCredentials } from "@ringrift/mesh";
import { completeReceiver } from "@ringrift/notify";
import type { ConfigFile } from "@ringrift/program/internal";
import { errorText } from "@ringrift/protocol/internal";
import { loadRulesFile } from "@ringrift/rules/internal";
import { readKubernetesCredentials } from "@ringrift/scheduler/internal";
import { loadProxy } from "./access/proxy-files.ts";
import { loadCertificateSource } from "./tls/certificate-source.ts";

/** Every file that a server loads, except the settings and tokens, which `loadConfig` validates. */
export function configFiles(config: HealthServerConfig, { KUBECONFIG }: NodeJS.ProcessEnv): ConfigFile[] {
  const { rulesFile, meshKeyFile, meshTls, meshTlsCaFile, etcdAccess } = config;
  return [
    {
      paths: [rulesFile],
      blocksStart: true,
      load: (warn) => loadRulesFile(rulesFile ?? "", completeReceiver, warn),
    },
    {
      paths: [meshTlsCaFile, config.tlsCaKeyFile, config.tlsCertFile, config.tlsKeyFile],
      blocksStart: true,
      load: () => loadCertificateSource(config),
    },
    {
      paths: [config.proxySecretFile, config.proxyCertFile],
      blocksStart: true,
      load: () => loadProxy(config),
    },
    {
      paths: [meshKeyFile, meshTlsCaFile, ...Object.values(meshTls ?? {})],
      blocksStart: false,
      load: () => loadCredentials({ keyFile: meshKeyFile, tls: meshTls, caFile: meshTlsCaFile }, "taken"),
    },
    {
      paths: [etcdAccess.passwordFile, ...Object.values(etcdAccess.tls)],
      blocksStart: false,
      load: () => loadEtcdAccess(etcdAccess),
    },
    {
      paths: [KUBECONFIG || null],
      blocksStart: false,
      // Only a warning, because the variable may belong to the operator's shell.
      load: (warn) => {
        try {
          readKubernetesCredentials({ KUBECONFIG });
        } catch (error) {
          warn(errorText(error));
        }
      },
    },
  ];
}
