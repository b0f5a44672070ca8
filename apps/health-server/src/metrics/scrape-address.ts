import type { NodeHealth } from "@ringrift/protocol";
import { hostAndPort, isLoopbackAddress } from "@ringrift/protocol/internal";

/**
 * The address at which Prometheus scrapes an agent directly; null if it cannot or should not.
 *
 * @param isLocal Whether Prometheus runs on this host. Otherwise, it cannot use a loopback address.
 */
export function scrapeAddress({ role, retired, endpoint }: NodeHealth, isLocal: boolean): string | null {
  if (role === "server" || retired !== null || endpoint === null) return null;
  const { host, port } = endpoint;
  if (isLoopbackAddress(host) && !isLocal) return null;
  return hostAndPort(host, port);
}
