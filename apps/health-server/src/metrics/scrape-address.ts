import { isLoopbackAddress, type NodeHealth } from "@ringrift/protocol";
import { hostAndPort } from "@ringrift/protocol/internal";

/**
 * Where Prometheus reads the metrics of an agent itself; null where it cannot, or should not.
 *
 * @param isHere Whether Prometheus runs on this host: an address of loopback is another host for whoever asks from elsewhere.
 */
export function scrapeAddress({ role, retired, endpoint }: NodeHealth, isHere: boolean): string | null {
  if (role === "server" || retired !== null || endpoint === null) return null;
  const { host, port } = endpoint;
  if (isLoopbackAddress(host) && !isHere) return null;
  return hostAndPort(host, port);
}
