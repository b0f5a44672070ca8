import { isLed, names } from "@ringrift/consensus/internal";
import { peerKey } from "@ringrift/mesh-link/internal";
import { type PeerIdentity, shellWord } from "@ringrift/protocol/internal";
import type { Problem } from "./differences.ts";
import type { Roster } from "./roster.ts";
import type { ServerLinks } from "./server-links.ts";

/** A server that has called has been called back by then. */
const callBackSeconds = 5;

interface Parts {
  readonly roster: Roster;
  readonly links: ServerLinks;
}

/** Servers that are not in the list and answer at one of its addresses, by the voter that has this address. */
export function successors({ roster, links }: Parts): Map<string, Pick<PeerIdentity, "nodeId" | "voter">> {
  const { list } = roster;
  return new Map(
    roster.addresses().flatMap(({ voter, url }) => {
      const peer = isLed(list) && !links.has(voter) ? links.serverAt(url) : null;
      return peer === null || names(list, peerKey(peer)) ? [] : [[voter, peer]];
    }),
  );
}

/** What to say of a server of the list whose id and address no longer belong together; null where they do. */
export function misplacement(parts: Parts, voter: string, name: string): Problem | null {
  const { roster, links } = parts;
  const url = roster.addresses().find((server) => server.voter === voter)?.url;
  if (url === undefined || !isLed(roster.list)) return null;
  const successor = successors(parts).get(voter);
  if (successor !== undefined)
    return {
      summary:
        successor.nodeId === name
          ? `${name} is running with the new ID ${peerKey(successor)} and is not a voter`
          : `${name} was replaced at its address by ${successor.nodeId}, which is not a voter`,
      action: `Run \`ringrift servers replace ${shellWord(name)} ${shellWord(url)}\`.`,
    };
  const [only, second] = links.of(voter);
  const isOneWay = only?.direction === "in" && second === undefined;
  if (!isOneWay || only.view().sinceSeconds < callBackSeconds) return null;
  const said = roster.saidBy(only.peer)?.url;
  if (said === url || (said === undefined && !links.isClosedAt(url))) return null;
  return {
    summary: `${name} is running but unreachable at its listed address ${url}`,
    action: `If its address has changed, run \`ringrift servers replace ${shellWord(name)} ${shellWord(said ?? "ADDRESS")}\`.`,
  };
}
