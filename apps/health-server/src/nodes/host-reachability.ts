import { createConnection } from "node:net";
import type { MeshStatus } from "@ringrift/mesh";
import { isLoopbackAddress, type NodeEndpoint, type NodeHealth } from "@ringrift/protocol";

/** Of many that stop at once, a few tell enough: they share a cause. */
const mostAsked = 50;
const longestWaitMs = 2000;
/** After more looks in a row that say nothing, what was found before counts no longer. */
const maxFailedProbes = 3;

/**
 * True: the host accepts or refuses the connection, so it runs. False: no host has this address.
 * Null: no answer.
 */
export type HostProbe = (endpoint: NodeEndpoint) => Promise<boolean | null>;

interface Found {
  readonly lives: boolean;
  readonly failedProbes: number;
}

/**
 * Whether the hosts of agents that are down still answer. The mesh knows it only where a host
 * closed the connection.
 */
export class HostReachability {
  readonly #ask: HostProbe;
  #found: ReadonlyMap<string, Found> = new Map();

  constructor(ask: HostProbe = connectTo) {
    this.#ask = ask;
  }

  /** Asks the port of each agent that is down. */
  async probe(nodes: readonly Pick<NodeHealth, "id" | "role" | "link" | "endpoint">[]): Promise<void> {
    const down = nodes.filter(({ role, link }) => role === "agent" && link === "down").slice(0, mostAsked);
    const found = await Promise.all(
      down.map(async ({ id, endpoint }): Promise<[string, Found][]> => {
        if (endpoint === null || !isOfAnotherHost(endpoint.host)) return [];
        const lives = await this.#ask(endpoint);
        if (lives !== null) return [[id, { lives, failedProbes: 0 }]];
        const before = this.#found.get(id);
        if (before === undefined || before.failedProbes === maxFailedProbes) return [];
        return [[id, { ...before, failedProbes: before.failedProbes + 1 }]];
      }),
    );
    this.#found = new Map(found.flat());
  }

  /** The mesh with what was found. */
  addTo(status: MeshStatus): MeshStatus {
    if (this.#found.size === 0) return status;
    const members = status.members.map((member) => {
      const hostAnswers = member.link === "down" ? this.#found.get(member.id)?.lives : undefined;
      return hostAnswers === undefined ? member : { ...member, hostAnswers };
    });
    return { ...status, members };
  }
}

/**
 * False for a loopback or link-local address, which leads to this server's host or to services of
 * its network.
 */
function isOfAnotherHost(host: string): boolean {
  return !isLoopbackAddress(host) && !/^(?:(?:::ffff:)?169\.254\.|::ffff:a9fe:|fe[89ab])/i.test(host);
}

/** Connects and says nothing. */
function connectTo({ host, port }: NodeEndpoint): Promise<boolean | null> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, timeout: longestWaitMs });
    const end = (answer: boolean | null): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.on("connect", () => end(true));
    // A firewall may keep silent for a host that lives.
    socket.on("timeout", () => end(null));
    socket.on("error", ({ code }: NodeJS.ErrnoException) =>
      end(code === "ECONNREFUSED" ? true : code === "EHOSTUNREACH" ? false : null),
    );
  });
}
