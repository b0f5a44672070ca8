// core: pure
import type { RefusalReason } from "@ringrift/mesh/internal";

/** How a node gets a key. */
export const joinAgain =
  "Run `sudo ringrift up` on a server, then run the printed join command on this host. Alternatively, set RINGRIFT_MESH_KEY_FILE.";

interface Words {
  readonly text: string;
  readonly nextStep: string;
}

const protocol: Words = {
  text: "does not support the mesh protocol",
  nextStep: "Check that the address points to a RingRift server.",
};
const serversOnly: Words = {
  text: "misidentified this agent as a server",
  nextStep: "Check that the address points to a RingRift server and that the versions match.",
};

const unverifiedServer: Words = {
  text: "failed certificate verification",
  nextStep:
    "If the CA has changed, run a new join command on this host. Otherwise, check the server's certificate. See `ringrift manual tls`.",
};

/** Why server or agent refuses the connection. */
const words: Partial<Readonly<Record<RefusalReason, Words>>> = {
  cluster: {
    text: "belongs to a different cluster",
    nextStep: "Set RINGRIFT_CLUSTER_ID to the servers' cluster ID (see `ringrift config print` on a server).",
  },
  key: {
    text: "does not have this agent's signing key, or has a different key with the same ID",
    nextStep: `${joinAgain} Also check whether the key has expired on either host.`,
  },
  certificate: {
    text: "and this agent failed mutual certificate verification",
    nextStep:
      "Both certificates must be signed by the same CA, with URI:ringrift://CLUSTER/agent/NODE for the agent and …/server/NODE for the server.",
  },
  version: {
    text: "has no protocol version in common with this agent",
    nextStep: "Upgrade servers before 0.4.0 to 0.4.0 first, then run the same RingRift version on all nodes.",
  },
  duplicate_node: {
    text: "has the same node ID as this agent",
    nextStep: "Set a different RINGRIFT_NODE_ID on one of them.",
  },
  not_loopback: {
    text: "is remote, and this agent has no key or certificate",
    nextStep: joinAgain,
  },
  handshake_timeout: {
    text: "accepted the connection, but the handshake timed out",
    nextStep: "Check that the address points to a RingRift server and that the server is not overloaded.",
  },
  address_blocked: {
    text: "has blocked this address after 20 failed attempts",
    nextStep: "Stop the failing client, then retry in a few seconds.",
  },
  refused_by_peer: {
    text: "rejected this agent without a reason",
    nextStep: "Look for rejected connections in the server log or in `ringrift leader --server ADDRESS`.",
  },
  role: serversOnly,
  voter_unknown: serversOnly,
  bad_frame: protocol,
  frame_too_large: protocol,
  fragments: protocol,
};

/** A sentence about a server, without its subject, and what to do. */
export function refusalWords(reason: RefusalReason, isMutualTls: boolean = true): Words {
  if (reason === "certificate" && !isMutualTls) return unverifiedServer;
  return (
    words[reason] ?? { text: `rejected this agent (${reason})`, nextStep: "See the server log for details." }
  );
}
