import { networkInterfaces } from "node:os";
import type { HealthServerConfig } from "@ringrift/config";
import type { OverviewOptions } from "@ringrift/overview";
import { isLoopbackAddress } from "@ringrift/protocol";

type OwnHost = ReturnType<NonNullable<OverviewOptions["ownHost"]>>;

/** What people need to know of this server's host to add another node. */
export function ownHost(config: HealthServerConfig): OwnHost {
  return isLoopbackAddress(config.host)
    ? { address: ownAddress(), joinOptions: null }
    : { address: null, joinOptions: joinOptions(config) };
}

function ownAddress(): string | null {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
    return addresses.find(({ family, internal }) => family === "IPv4" && !internal)?.address ?? null;
  } catch {
    // A sandbox may forbid the question.
    return null;
  }
}

/** Those of an agent with its files beside it. */
function joinOptions({ publicUrl, servers, meshTls }: HealthServerConfig): string {
  const addresses = publicUrl === null ? servers : [`${publicUrl.replace(/^http/, "ws")}mesh`];
  const trust =
    meshTls === null
      ? "--mesh-key-file mesh.keys"
      : "--mesh-tls-ca-file ca.pem --mesh-tls-cert-file agent.pem --mesh-tls-key-file agent.key";
  return `--servers ${addresses.join(",")} ${trust}`;
}
