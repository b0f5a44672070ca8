import { networkInterfaces } from "node:os";
import type { HealthServerConfig } from "@ringrift/config";
import type { OverviewOptions } from "@ringrift/overview";
import { isLoopbackAddress } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";

type HostSetup = ReturnType<NonNullable<OverviewOptions["ownHost"]>>;

/** What people need to know of this server's host to add another node. */
export function hostSetup(config: HealthServerConfig, env: NodeJS.ProcessEnv = {}): HostSetup {
  const up = upCommand(config);
  if (!isLoopbackAddress(config.host)) {
    // People also rent a pod as their host. There the server is on loopback, or `ringrift up` runs it.
    const isInPod = up === undefined && (env.KUBERNETES_SERVICE_HOST ?? "") !== "";
    return { address: null, joinOptions: joinOptions(config), inviteCommand: up, isInPod };
  }
  const address = ownAddress();
  return {
    address,
    joinOptions: null,
    inviteCommand: up && `${up} --address ${shellWord(address ?? "ADDRESS")}`,
  };
}

/** Undefined where the settings are not in a file of `ringrift up`, or hosts need a certificate. */
function upCommand({ entries, meshTls }: HealthServerConfig): string | undefined {
  const file = entries.find(({ setting }) => setting.key === "servers")?.source ?? "";
  if (meshTls !== null) return undefined;
  if (file.includes("/.config/ringrift/ringrift.yaml:")) return "ringrift up --foreground";
  return file.startsWith("/etc/ringrift/ringrift.yaml:") ? "sudo ringrift up" : undefined;
}

function ownAddress(): string | null {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
    // Only a link-local IPv6 address has a scope.
    const routable = addresses.filter(({ internal, scopeid }) => !internal && !scopeid);
    return (routable.find(({ family }) => family === "IPv4") ?? routable[0])?.address ?? null;
  } catch {
    // A sandbox may forbid the question.
    return null;
  }
}

/** Those of an agent with its files beside it. */
function joinOptions({ publicUrl, servers, meshTls, meshTlsCaFile }: HealthServerConfig): string {
  const addresses = publicUrl === null ? servers : [`${publicUrl.replace(/^http/, "ws")}mesh`];
  const trust =
    meshTls === null
      ? `--mesh-key-file mesh.keys${meshTlsCaFile === null ? "" : " --mesh-tls-ca-file ca.pem"}`
      : "--mesh-tls-ca-file ca.pem --mesh-tls-cert-file agent.pem --mesh-tls-key-file agent.key";
  return `--servers ${shellWord(addresses.join(","))} ${trust}`;
}
