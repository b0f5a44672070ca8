// core: pure
import { createFault, type Fault, type PeerIdentity } from "@ringrift/protocol";
import type { RefusalReason } from "../link/handshake/auth.ts";
import { plain } from "./differences.ts";

/** What the refusing server has. */
export interface OwnSettings {
  readonly clusterId: string;
  /** Names of all its keys, the expired ones too. */
  readonly kids: readonly string[];
}

type Cause = readonly [why: string, action: string];

const reload = "then run `systemctl reload ringrift-agent` there.";
const newKey =
  "Give the node a new key: run `sudo ringrift up` on a server, and the line that it prints on the node.";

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
  const evidence = `Refused: ${peer.nodeId} at ${address}`;
  if (reason === "duplicate_node") {
    const summary = `an agent is refused: two hosts call themselves ${peer.nodeId}`;
    return { ...createFault("name_taken", "node", "", { evidence }), summary };
  }
  const [why, action] = causeOf(reason, peer, own) ?? [];
  if (why === undefined || action === undefined) return null;
  // Not cut: its end is what people need.
  return {
    ...createFault("agent_refused", "node", "", { action, evidence }),
    summary: `its agent is refused: ${why}`,
  };
}

function causeOf(reason: RefusalReason, peer: PeerIdentity, own: OwnSettings): Cause | null {
  // The key of one agent goes by the key that it comes from.
  const kid = peer.kid?.split("/")[0] ?? null;
  switch (reason) {
    case "key":
      return keyCause(kid, own);
    // The agent has checked the server's proof first.
    case "refused_by_peer":
      return kid === null
        ? ["it rejects the certificate of a server", "Run `ringrift doctor` on the node."]
        : [`it signs with another key ${plain(kid)} than the servers hold`, newKey];
    case "cluster":
      return [
        `it belongs to the cluster ${plain(peer.clusterId)}, not to ${own.clusterId}`,
        `Set RINGRIFT_CLUSTER_ID to ${own.clusterId} on the node, then restart its agent.`,
      ];
    case "version":
      return [
        `it runs version ${plain(peer.programVersion)}, which has no protocol in common with the servers`,
        "Install the version of the servers on the node.",
      ];
    case "certificate":
      return [
        "it shows no certificate that the servers accept",
        `Check its dates against the servers' clock, and its authority and name. Renew it, ${reload}`,
      ];
    default:
      return null;
  }
}

function keyCause(kid: string | null, { kids }: OwnSettings): Cause {
  if (kid === null)
    return ["it signs with no key", `If its keys have an end, check the node's clock. ${newKey}`];
  return kids.includes(kid)
    ? [`it signs with key ${kid}, which has expired by the servers' clock`, `Compare the clocks. ${newKey}`]
    : [`it signs with key ${plain(kid)}, which the servers do not hold`, newKey];
}
