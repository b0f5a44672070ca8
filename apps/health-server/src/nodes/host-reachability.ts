import { createConnection } from "node:net";
import type { MeshStatus } from "@ringrift/mesh";
import type { NodeHealth } from "@ringrift/protocol";
import { isLoopbackAddress, type NodeEndpoint } from "@ringrift/protocol/internal";

/** Agents that fail together share a cause, so a sample is enough. */
const maxProbedHosts = 50;
const timeoutMs = 2000;
/** A host that has responded is unreachable after more consecutive inconclusive probes than this. */
const maxFailedProbes = 3;

/** True if the host accepts or refuses the connection, false if it is unreachable, and null if the probe is inconclusive. */
export type HostProbe = (endpoint: NodeEndpoint) => Promise<boolean | null>;

interface ProbeResult {
  readonly isReachable: boolean;
  readonly failedProbes: number;
}

/** Whether the hosts of down agents are still reachable. The mesh knows that only if a host closed the connection. */
export class HostReachability {
  readonly #probeHost: HostProbe;
  #results: ReadonlyMap<string, ProbeResult> = new Map();

  constructor(probeHost: HostProbe = connectTo) {
    this.#probeHost = probeHost;
  }

  /** Probes the port of each agent that is down. */
  async probe(nodes: readonly Pick<NodeHealth, "id" | "role" | "link" | "endpoint">[]): Promise<void> {
    const down = nodes
      .filter(({ role, link }) => role === "agent" && link === "down")
      .slice(0, maxProbedHosts);
    const results = await Promise.all(
      down.map(async ({ id, endpoint }): Promise<[string, ProbeResult][]> => {
        if (endpoint === null || !isRemoteAddress(endpoint.host)) return [];
        const isReachable = await this.#probeHost(endpoint);
        if (isReachable !== null) return [[id, { isReachable, failedProbes: 0 }]];
        const before = this.#results.get(id);
        if (before === undefined) return [];
        const failedProbes = before.failedProbes + 1;
        return [[id, { isReachable: before.isReachable && failedProbes <= maxFailedProbes, failedProbes }]];
      }),
    );
    this.#results = new Map(results.flat());
  }

  /** Undefined without a conclusive probe. */
  isReachable(id: string): boolean | undefined {
    return this.#results.get(id)?.isReachable;
  }

  /** Adds the probe results to the mesh status. */
  addTo(status: MeshStatus): MeshStatus {
    if (this.#results.size === 0) return status;
    const members = status.members.map((member) => {
      const hostAnswers = member.link === "down" ? this.isReachable(member.id) : undefined;
      return hostAnswers === undefined ? member : { ...member, hostAnswers };
    });
    return { ...status, members };
  }
}

/**
 * False for a loopback or link-local address, which leads to this server's host or to services of
 * its network.
 */
function isRemoteAddress(host: string): boolean {
  return !isLoopbackAddress(host) && !/^(?:(?:::ffff:)?169\.254\.|::ffff:a9fe:|fe[89ab])/i.test(host);
}

/** Opens a TCP connection without sending data. */
function connectTo({ host, port }: NodeEndpoint): Promise<boolean | null> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, timeout: timeoutMs });
    const finish = (result: boolean | null): void => {
      socket.destroy();
      resolve(result);
    };
    socket.on("connect", () => finish(true));
    // A firewall may drop the packets for a running host.
    socket.on("timeout", () => finish(null));
    socket.on("error", ({ code }: NodeJS.ErrnoException) =>
      finish(code === "ECONNREFUSED" ? true : code === "EHOSTUNREACH" ? false : null),
    );
  });
}
