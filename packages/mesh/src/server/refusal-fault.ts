// core: pure

import { isOutdated, type RefusalReason } from "@ringrift/mesh-link/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, baselineVersion, type PeerIdentity } from "@ringrift/protocol/internal";
import { plain } from "./differences.ts";

/** What the refusing server has. */
export interface OwnSettings {
  readonly clusterId: string;
  /** Names of all its keys, the expired ones too. */
  readonly kids: readonly string[];
}

type Cause = readonly [why: string, action: string];

const reload = "then run `systemctl reload ringrift-agent` on the node.";
const newKey =
  "Issue a new node key: run `sudo ringrift up` on a server, then run the printed join command on the node.";

/**
 * Why an agent is refused, and what to do; null for a refusal that passes by itself.
 *
 * @param peer What the agent said of itself. Only a taken name is refused after the proof.
 */
export function refusalFault(
  reason: RefusalReason,
  peer: PeerIdentity,
  address: string,
  own: OwnSettings,
): Fault | null {
  const evidence = `Rejected: ${peer.nodeId} at ${address}`;
  if (reason === "duplicate_node") {
    const summary = `agent rejected: two hosts use node ID ${peer.nodeId}`;
    return { ...createFault("name_taken", "node", "", { evidence }), summary };
  }
  const [why, action] = causeOf(reason, peer, own) ?? [];
  if (why === undefined || action === undefined) return null;
  // Not cut: its end is what people need.
  return {
    ...createFault("agent_refused", "node", "", { remedy: [advise.task(action)], evidence }),
    summary: `agent rejected: ${why}`,
  };
}

function causeOf(reason: RefusalReason, peer: PeerIdentity, own: OwnSettings): Cause | null {
  // The key of one agent goes by the key that it comes from.
  const kid = peer.kid?.replace(/\/(?!\*$).*/s, "") ?? null;
  switch (reason) {
    case "key":
      return keyCause(kid, own);
    // The agent has checked the server's proof first.
    case "refused_by_peer":
      return kid === null
        ? ["server certificate not trusted", "Run `ringrift doctor` on the node."]
        : [`key ${plain(kid)} does not match the servers' key`, newKey];
    case "cluster":
      return [
        `wrong cluster ID ${plain(peer.clusterId)} (expected ${own.clusterId})`,
        `Set RINGRIFT_CLUSTER_ID to ${own.clusterId} on the node, then restart its agent.`,
      ];
    case "version":
      return [
        `version ${plain(peer.programVersion)} is incompatible with the servers`,
        isOutdated(peer)
          ? `Upgrade the node's agent to ${baselineVersion} first.`
          : "Install the same version on the node as on the servers.",
      ];
    case "certificate":
      return [
        "missing or invalid certificate",
        `Check the certificate's CA and name, and compare its validity period with the server clocks. Renew it, ${reload}`,
      ];
    default:
      return null;
  }
}

function keyCause(kid: string | null, { kids }: OwnSettings): Cause {
  if (kid === null)
    return ["no key presented", `If the keys have an expiration date, check the node's clock. ${newKey}`];
  return kids.includes(kid)
    ? [
        `key ${kid} has expired according to the server clock`,
        `Check that the node and server clocks agree. ${newKey}`,
      ]
    : [`unknown key ${plain(kid)}`, newKey];
}
