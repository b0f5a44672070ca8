import { randomUUID } from "node:crypto";
import { StartNumber } from "@ringrift/consensus/internal";
import { frameVersion, oldestFrameVersion, type PeerIdentity } from "@ringrift/protocol/internal";
import type { Credentials } from "../credentials/credentials.ts";
import { type LocalPeer, type RefusalReason, takeCredentials } from "../handshake/auth.ts";
import { connectHandshake } from "../handshake/handshake.ts";
import { ClientSocket } from "./client-socket.ts";
import type { ServerAddress } from "./servers.ts";

/** The agent that probes. */
export interface ServerProbeOptions {
  readonly clusterId: string;
  readonly nodeId: string;
  /** Of the program. */
  readonly version: string;
  readonly heartbeatIntervalMs: number;
  readonly trust: Credentials;
}

/** How a server answers a probe. */
export type ServerProbeResult =
  /** Each side accepts the other's credentials. */
  | { readonly kind: "welcome"; readonly nodeId: string; readonly version: string }
  /** One of the two refuses the other: `refused_by_peer` is the server, which does not say why. */
  | { readonly kind: "refused"; readonly reason: RefusalReason; readonly error: Error | null }
  /** It answered over HTTP and took no WebSocket: 503 when it has no room now. */
  | { readonly kind: "no_upgrade"; readonly status: number }
  /** The connection failed; null when it was closed without an error. */
  | { readonly kind: "unreachable"; readonly error: Error | null };

/**
 * Checks whether a server would accept this agent, in 5 s at most. It closes the connection before
 * the agent becomes a member.
 *
 * @throws MeshError `BAD_MESH_OPTIONS` when key or certificate belong to another node
 */
export function probeServer(server: ServerAddress, options: ServerProbeOptions): Promise<ServerProbeResult> {
  const local = agentOf(options);
  const client = new ClientSocket(server.url, local.credentials);
  const { socket } = client;
  const clock = { now: () => performance.now(), wallMs: () => Date.now() };
  const certified = (): ClientSocket["certified"] => client.certified;
  let host: PeerIdentity | null = null;
  return new Promise((resolve) => {
    const admit = (peer: PeerIdentity): RefusalReason => {
      host = peer;
      // The next message would be this agent's proof, and would make the agent a member.
      socket.close();
      return "not_running";
    };
    // A server that is too old identifies itself only if the hello offers its version.
    connectHandshake(socket, { local, clock, certified, admit, oldestVersion: 1 }, server.voter, {
      onLink: (link) => link.close(),
      onRefused: (reason) => resolve(answerOf(reason, host, client)),
    });
  });
}

function answerOf(
  reason: RefusalReason | "closed",
  host: PeerIdentity | null,
  client: ClientSocket,
): ServerProbeResult {
  if (host !== null) return { kind: "welcome", nodeId: host.nodeId, version: host.programVersion };
  if (client.insecure) return { kind: "refused", reason: "not_loopback", error: null };
  if (client.untrusted) return { kind: "refused", reason: "certificate", error: client.error };
  if (client.status !== null) return { kind: "no_upgrade", status: client.status };
  return reason === "closed"
    ? { kind: "unreachable", error: client.error }
    : { kind: "refused", reason, error: client.error };
}

function agentOf({ clusterId, nodeId, version, heartbeatIntervalMs, trust }: ServerProbeOptions): LocalPeer {
  const local: LocalPeer = {
    clusterId,
    role: "agent",
    nodeId,
    instance: randomUUID(),
    voter: null,
    voters: [],
    start: new StartNumber(0),
    programVersion: version,
    timing: { heartbeatMs: heartbeatIntervalMs, election: null },
    versions: { oldest: oldestFrameVersion, newest: frameVersion },
    credentials: { keyring: null, tls: null },
  };
  takeCredentials(local, trust);
  return local;
}
