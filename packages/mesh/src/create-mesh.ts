import { randomUUID } from "node:crypto";
import { defaultElectionTiming, type ElectionTiming } from "@ringrift/consensus";
import { StartNumber, validateTiming } from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import { type HandshakeClock, type LocalPeer, takeCredentials, withTls } from "@ringrift/mesh-link/internal";
import { frameVersion, oldestFrameVersion } from "@ringrift/protocol/internal";
import { AgentPeer } from "./agent/agent-peer.ts";
import type { Mesh, MeshOptions } from "./mesh.ts";
import { ServerPeer } from "./server/server-peer.ts";

/**
 * This node's part in the mesh. It opens and accepts no connection before `start`.
 *
 * An agent connects to three servers, and to a further one for each that has not answered for 10 s. It
 * tries again after random waits, which grow from 0.5 s to 30 s.
 *
 * A message has at most 256 KiB. A peer that sends too much, or reads nothing for 5 s, is disconnected.
 * Servers whose election times would let two leases overlap refuse one another.
 *
 * @throws ElectionTimingError on election times that contradict one another; MeshError
 *   `BAD_MESH_OPTIONS` on options that do
 */
export function createMesh(given: MeshOptions): Mesh {
  if (given.self === null) return createAgentMesh(given);
  const { options, local, clock } = prepare(given);
  return new ServerPeer(options, local, given.self, clock);
}

/** {@link createMesh} for an agent. A bundle that uses only this function contains no server code. */
export function createAgentMesh(given: MeshOptions): Mesh {
  const { options, local, clock } = prepare(given);
  return new AgentPeer(options, local, clock);
}

function prepare(given: MeshOptions): { options: MeshOptions; local: LocalPeer; clock: HandshakeClock } {
  const options = given.ca == null ? given : { ...given, servers: withTls(given.servers) };
  checkOptions(options);
  const clock: HandshakeClock = { now: () => performance.now(), wallMs: () => Date.now() };
  const local: LocalPeer = {
    clusterId: options.clusterId,
    role: options.role,
    nodeId: options.nodeId,
    instance: randomUUID(),
    voter: options.self,
    voters: options.servers.map((server) => server.voter),
    start: new StartNumber(clock.wallMs()),
    programVersion: options.version,
    timing: {
      heartbeatMs: options.heartbeatIntervalMs,
      election: options.self === null || options.elector !== undefined ? null : electionTiming(options),
    },
    versions: { oldest: oldestFrameVersion, newest: frameVersion },
    credentials: { keyring: null, tls: null },
  };
  takeCredentials(local, { keyring: options.keyring, tls: options.tls ?? null, ca: options.ca ?? null });
  return { options, local, clock };
}

/** @throws ElectionTimingError naming the relation that does not hold */
function electionTiming({ electionTiming = defaultElectionTiming }: MeshOptions): ElectionTiming {
  return validateTiming(electionTiming);
}

function checkOptions({ role, self, servers, nodeId, heartbeatIntervalMs, elector }: MeshOptions): void {
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/.test(nodeId))
    throw bad(
      `Invalid node ID "${nodeId}".`,
      "Use up to 100 letters, digits, dots, hyphens and underscores.",
    );
  if (!(heartbeatIntervalMs >= 50 && heartbeatIntervalMs <= 60_000))
    throw bad(`Invalid heartbeat interval: ${heartbeatIntervalMs} ms.`, "Use 50 to 60,000 ms.");
  if (servers.length === 0 || servers.length > 7)
    throw bad(`Invalid number of servers: ${servers.length}.`, "Specify 1 to 7 servers.");
  if (role === "agent" && self !== null)
    throw bad(`Voter ID ${self} was set on an agent.`, "Agents do not vote.");
  // With the servers' own vote, it may wait to be added.
  const mayWait = self !== null && elector === undefined;
  if (role === "server" && !mayWait && !servers.some((server) => server.voter === self))
    throw bad(`Voter ID ${self} is not in the server list.`, "Use the ID returned by findSelf.");
}

function bad(message: string, nextStep: string): MeshError {
  return new MeshError(message, { code: "BAD_MESH_OPTIONS", nextStep });
}
