import { networkInterfaces } from "node:os";
import type { OwnHost } from "@ringrift/cluster-state/internal";
import type { HealthServerConfig } from "@ringrift/config";
import { isLoopbackAddress, shellWord } from "@ringrift/protocol/internal";

/** The details of this server's host that an operator needs to add a node. */
export function hostSetup(
  config: HealthServerConfig,
  servers: readonly string[],
  env: NodeJS.ProcessEnv,
): OwnHost {
  const up = upCommand(config);
  if (!isLoopbackAddress(config.host)) {
    // A rented host can also be a pod. In that case, the server listens on loopback or was started by `ringrift up`.
    const isInPod = up === undefined && (env.KUBERNETES_SERVICE_HOST ?? "") !== "";
    return { address: null, joinOptions: joinOptions(config, servers), inviteCommand: up, isInPod };
  }
  const address = localAddress();
  return {
    address,
    joinOptions: null,
    inviteCommand: up && `${up} --address ${shellWord(address ?? "ADDRESS")}`,
  };
}

/** Undefined if `ringrift up` does not manage the configuration, or with mutual TLS. */
function upCommand({ entries, meshTls }: HealthServerConfig): string | undefined {
  const file = entries.find(({ setting }) => setting.key === "servers")?.source ?? "";
  if (meshTls !== null) return undefined;
  if (file.includes("/.config/ringrift/ringrift.yaml:")) return "ringrift up --foreground";
  return file.startsWith("/etc/ringrift/ringrift.yaml:") ? "sudo ringrift up" : undefined;
}

function localAddress(): string | null {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
    // Only a link-local IPv6 address has a scope.
    const routable = addresses.filter(({ internal, scopeid }) => !internal && !scopeid);
    return (routable.find(({ family }) => family === "IPv4") ?? routable[0])?.address ?? null;
  } catch {
    // A sandbox may deny the system call.
    return null;
  }
}

/** The options of an agent whose credentials are in its working directory. */
function joinOptions(config: HealthServerConfig, servers: readonly string[]): string {
  const { publicUrl, meshTls, meshTlsCaFile } = config;
  const addresses = publicUrl === null ? servers : [`${publicUrl.replace(/^http/, "ws")}mesh`];
  const trust =
    meshTls === null
      ? `--mesh-key-file mesh.keys${meshTlsCaFile === null ? "" : " --mesh-tls-ca-file ca.pem"}`
      : "--mesh-tls-ca-file ca.pem --mesh-tls-cert-file agent.pem --mesh-tls-key-file agent.key";
  return `--servers ${shellWord(addresses.join(","))} ${trust}`;
}
