// core: pure
import type { NodeHealth } from "@ringrift/protocol";

type Host = Pick<NodeHealth, "id" | "bootId">;

/** Whether a server runs on an agent's host. Containers share the host's boot ID; the URL also identifies a stopped server. */
export function hostsServer(agent: Host, servers: readonly Host[], serverUrls: readonly string[]): boolean {
  const shortName = (host: string): string =>
    /^[\d.]+$/.test(host) ? host : host.toLowerCase().replace(/\..*/, "");
  return (
    servers.some(({ bootId }) => bootId !== undefined && bootId === agent.bootId) ||
    serverUrls.some((url) => shortName(URL.parse(url)?.hostname ?? "") === shortName(agent.id))
  );
}
