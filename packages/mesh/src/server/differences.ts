// core: pure

import { isLed, votersOf } from "@ringrift/consensus/internal";
import { hostOfVoter, isOutdated, type RefusalReason } from "@ringrift/mesh-link/internal";
import type { ServerList } from "@ringrift/protocol";
import { baselineVersion, type PeerIdentity, shellWord } from "@ringrift/protocol/internal";

/** One server's part of a difference. */
interface Side {
  /** After "has": `the etcd elector`. */
  readonly has: string;
  /** How another server gets the same, with NAME for that server. */
  readonly toGet: string;
}

/** In what another server differs from this one. */
export interface Difference {
  readonly own: Side;
  readonly other: Side;
  /** The other server must be upgraded, whichever side has the majority. */
  readonly isOutdated?: boolean;
}

export interface Problem {
  readonly summary: string;
  readonly action: string;
}

type Settings = Pick<PeerIdentity, "clusterId" | "timing" | "programVersion">;

const restart = "on NAME, and restart it.";

/** Null where the two agree in what they say of themselves. */
export function settingsDifference(own: Settings, other: Settings): Difference | null {
  const sides = ({ clusterId, timing: { election, heartbeatMs } }: Settings): readonly Side[] => {
    const elector = election === null ? "etcd" : "mesh";
    return [
      {
        has: `cluster ID ${plain(clusterId)}`,
        toGet: `Set RINGRIFT_CLUSTER_ID=${plain(clusterId)} ${restart}`,
      },
      { has: `the ${elector} elector`, toGet: `Set RINGRIFT_ELECTOR=${elector} ${restart}` },
      {
        has: `a ${heartbeatMs / 1000} s heartbeat interval`,
        toGet: `Set RINGRIFT_HEARTBEAT_INTERVAL=${heartbeatMs / 1000} ${restart}`,
      },
    ];
  };
  const others = sides(other);
  const [first] = sides(own).flatMap((side, index) => {
    const theirs = others[index];
    return theirs === undefined || theirs.has === side.has ? [] : { own: side, other: theirs };
  });
  return first ?? null;
}

/** Of two servers that are not of one cluster. */
export function listDifference(own: ServerList, other: ServerList): Difference {
  const side = (list: ServerList, wrong: ServerList): Side => ({
    has: `server list ${votersOf(list).join(", ")}`,
    toGet: `${isLed(wrong) ? "NAME belongs to another cluster. If that cluster no longer exists, move the data directory on NAME aside. " : ""}${setList(list)}`,
  });
  return { own: side(own, other), other: side(other, own) };
}

/** Of a server that has no link with this one. `other`: what it said when it tried to connect; null where it has not. */
export function refusalDifference(
  own: Settings & { readonly list: ServerList },
  other: { readonly peer: PeerIdentity; readonly reason: RefusalReason } | null,
): Difference {
  const unknown = (what: string, toGet: string): Difference => ({
    own: { has: "", toGet },
    other: { has: what, toGet },
  });
  switch (other?.reason) {
    case "cluster":
      return (
        settingsDifference(own, other.peer) ??
        unknown("a different cluster ID", "Check that RINGRIFT_CLUSTER_ID is the same on all servers.")
      );
    case "voter_unknown":
      return (
        ((other.peer.timing.election === null) === (own.timing.election === null)
          ? null
          : settingsDifference(own, other.peer)) ?? {
          own: {
            has: "",
            toGet: `That server uses the list from its startup configuration. ${setList(own.list)}`,
          },
          other: {
            has: "a different server list",
            toGet: "Set RINGRIFT_SERVERS on NAME to match the other servers, and restart it.",
          },
        }
      );
    case "timing":
      return unknown(
        "different election timing",
        "Set the election timing on NAME to match the other servers, and restart it.",
      );
    case "version":
      if (isOutdated(other.peer))
        return {
          ...unknown(
            `unsupported version ${plain(other.peer.programVersion)}`,
            `Upgrade NAME to ${baselineVersion} first.`,
          ),
          isOutdated: true,
        };
      return unknown(
        "an incompatible protocol version",
        "Install the same version on NAME as on the other servers.",
      );
    case "certificate":
      return unknown(
        "an invalid certificate",
        "Check the validity period, CA and subject alternative name of the certificate on NAME.",
      );
    case "key":
    case "refused_by_peer":
      return unknown("a different cluster key", "Copy the cluster key file from another server to NAME.");
    default:
      return unknown(
        "a conflicting cluster key, cluster ID, server list or node ID",
        "Configure NAME with the same key file, RINGRIFT_CLUSTER_ID and RINGRIFT_SERVERS as the other servers, and a unique RINGRIFT_NODE_ID. Then restart it.",
      );
  }
}

/** What to say of the other server, where this one is with the majority. */
export function problemOfOther(name: string, { own, other }: Difference): Problem {
  return worded(name, other.has, own.has, own.toGet);
}

/** What to say of this server. `others`: who differs from it, where they are no majority either. */
export function problemOfSelf(name: string, { own, other }: Difference, others: string | null): Problem {
  const [has, theyHave] = own.has === "" ? [other.has, ""] : [own.has, other.has];
  if (others === null) return worded(name, has, theyHave, other.toGet);
  const summary =
    theyHave === ""
      ? `${name} and ${others} reject each other: one has ${has}`
      : `${name} has ${has}, versus ${theyHave} on ${others}`;
  const action = `The settings must match. If ${others} is correct: ${other.toGet.replaceAll("NAME", name)}`;
  return { summary, action };
}

function worded(name: string, has: string, othersHave: string, toGet: string): Problem {
  const rest = othersHave === "" ? "" : `, but the other servers have ${othersHave}`;
  return { summary: `${name} has ${has}${rest}`, action: toGet.replaceAll("NAME", name) };
}

/** What a server says that the list does not name. */
export function notListed(
  name: string,
  list: ServerList,
  called: readonly string[],
  url: string | null,
): Problem {
  const summary = `${name} is not in the server list (${called.join(", ")})`;
  const add = `run \`ringrift servers add ${shellWord(url ?? "ADDRESS")}\``;
  const action = isLed(list)
    ? `To add it, ${add}. If it was removed, stop it.`
    : `To add it to a cluster, ${add} on that cluster. If it is already listed, prefix its RINGRIFT_SERVERS entry with the node ID: ${name}=ws://HOST:PORT/mesh.`;
  return { summary, action };
}

function setList({ servers }: ServerList): string {
  const entries = servers.map(({ voter, url }) => (hostOfVoter(voter) === null ? `${voter}=${url}` : url));
  return `Set RINGRIFT_SERVERS=${entries.join(",")} ${restart}`;
}

/** A name that nobody has proven goes into messages to people, so it must be no more than a name. */
export function plain(name: string): string {
  return /^[\w.+-]{1,40}$/.test(name) ? name : "(unreadable)";
}
