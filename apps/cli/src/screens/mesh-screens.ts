import {
  durationText,
  type LeaderAnswer,
  type MemberList,
  type StatusMesh,
} from "@ringrift/protocol/internal";
import { leaderText } from "./election-text.ts";
import { revokedLines } from "./revocation-screen.ts";
import { age, stateWord, table, tint, wrap } from "./table.ts";

/** The screen of `ringrift leader`. */
export function leaderScreen(cluster: LeaderAnswer, server: string): string {
  const { quorum, mesh } = cluster;
  const { etcd, detail, tolerance, problem } = cluster.election;
  const lines = [
    `leader      ${cluster.leaderId ?? tint(leaderText(null, problem), "bad")}`,
    `epoch       ${cluster.epoch}  (elector ${cluster.elector}, reported by ${server}, updated ${age(cluster.ageSeconds)})`,
    ...field("backend", detail),
    ...(etcd === null && quorum.have > 0
      ? [
          `quorum      ${quorum.held ? tint("● held", "ok") : tint("■ lost", "bad")}  ${quorum.have} of ${quorum.voters.length} voters reachable, ${quorum.need} required`,
        ]
      : []),
    ...field("tolerance", tolerance),
    ...field("problem", problem?.summary),
    ...field("impact", problem?.impact),
    ...field("action", problem?.action),
  ];
  lines.push(...leadershipLines(mesh));
  lines.push(
    "",
    table(
      [etcd === null ? "VOTER" : "SERVER", "REACHABLE"],
      quorum.voters.map(({ id, reachable }) => [id, reachable ? tint("● yes", "ok") : tint("■ no", "bad")]),
    ),
  );
  lines.push(...linkLines(mesh), ...accusationLines(mesh), ...refusalLines(mesh));
  return lines.join("\n");
}

function field(label: string, text = ""): string[] {
  return text === "" ? [] : [label.padEnd(12) + wrap(text, 12).trimStart()];
}

/** The screen of `ringrift members`. */
export function membersScreen({ members, ageSeconds, mesh, revoked = [] }: MemberList): string {
  const hasKeys = members.some(({ kid }) => kid !== undefined);
  return [
    table(
      [
        "MEMBER",
        "ROLE",
        "CONNECTION",
        ...(hasKeys ? ["KEY"] : []),
        "SEEN",
        "REASON",
        "UNREACHABLE FROM",
        "VERSION",
      ],
      members.map(
        ({ id, role, link, lastSeenSeconds, reason, unreachableFrom, version, retired, kid = "unknown" }) => [
          id,
          role,
          retired == null ? stateWord(link) : tint(`○ ${link}, retired`, "dim"),
          ...(hasKeys ? [kid] : []),
          age(lastSeenSeconds),
          reason,
          unreachableFrom.join(", "),
          version,
        ],
      ),
    ),
    ...revokedLines(revoked),
    "",
    tint(`updated ${age(ageSeconds)}`, "dim"),
    ...linkLines(mesh),
    ...refusalLines(mesh),
  ].join("\n");
}

function leadershipLines({
  leaseAgeSeconds,
  leadership,
  massFailure,
  agreed,
  proof,
  credentials,
  warnings,
}: StatusMesh): string[] {
  const { availability, windowSeconds, changes } = leadership;
  const share = availability === null ? "unknown" : `${(availability * 100).toFixed(2)}%`;
  const lines = [
    `leadership  ${share} available over the last ${durationText(windowSeconds)} (or since startup), ${changes} ${changes === 1 ? "change" : "changes"}`,
  ];
  if (massFailure != null)
    lines.push(
      `${tint("suspects", "warn")}    ${massFailure.suspects} of ${massFailure.agents} agents stopped responding ${durationText(massFailure.ageSeconds)} ago: marking nodes as down is suspended for 30 s`,
    );
  if (agreed != null) lines.push(`replicated  ${agreedWord(agreed)}`);
  if (leaseAgeSeconds !== null)
    lines.unshift(`lease       renewed ${Math.round(leaseAgeSeconds * 1000)} ms ago`);
  if (proof.kid !== null) lines.push(`key         ${proof.kid}${expiry(proof.keyExpiresAt)}`);
  if (proof.certificateExpiresAt !== null) lines.push(`certificate${expiry(proof.certificateExpiresAt)}`);
  if (credentials !== null && credentials.status !== "healthy")
    lines.push(`credentials ${stateWord(credentials.status)}  ${credentials.message}`);
  lines.push(...warnings.map((warning) => `${tint("warning", "warn")}     ${warning}`));
  return lines;
}

function agreedWord({ stamp, confirmed }: NonNullable<StatusMesh["agreed"]>): string {
  const what = stamp === "0.0" ? "empty" : confirmed ? `${stamp} (up to date)` : stamp;
  return confirmed ? what : `${what}  ${tint("last known version, unconfirmed", "warn")}`;
}

function expiry(at: number | null): string {
  return at === null ? "" : `  expires ${new Date(at * 1000).toISOString()}`;
}

/** Links with servers; those of agents are as many as there are agents. */
function linkLines({ links }: StatusMesh): string[] {
  const servers = links.filter(({ role }) => role === "server");
  if (servers.length === 0) return [];
  const rows = servers.map(({ peer, direction, kid, sinceSeconds, heardSeconds, waitingBytes, says }) => [
    peer,
    direction === "out" ? "outbound" : "inbound",
    age(sinceSeconds),
    age(heardSeconds),
    says == null ? "" : (says.leaderId ?? tint("none", "bad")),
    says == null ? "" : says.epoch,
    says?.quorum == null ? "" : peerQuorumText(says.quorum),
    String(waitingBytes),
    kid ?? "",
  ]);
  return [
    "",
    table(
      ["SERVER", "", "CONNECTED", "LAST MESSAGE", "LEADER", "EPOCH", "QUORUM", "UNSENT BYTES", "KEY"],
      rows,
    ),
  ];
}

/** With etcd, the numbers only say whether the peer can use it. */
function peerQuorumText({ have, need }: { readonly have: number; readonly need: number }): string {
  if (have === 0) return "unavailable";
  return need === 1 ? "available" : `${have}, ${need} required`;
}

function accusationLines({ accusations }: StatusMesh): string[] {
  if (accusations.length === 0) return [];
  const rows = accusations.map(({ id, link, reason, unreachableFrom }) => [
    id,
    stateWord(link),
    unreachableFrom.join(", "),
    reason,
  ]);
  return ["", table(["UNREACHABLE", "CONNECTION", "REPORTED BY", "REASON"], rows)];
}

function refusalLines({ refused, refusedPeers }: StatusMesh): string[] {
  const reasons = Object.entries(refused).map(([reason, count]) => `${reason} ${count}`);
  if (reasons.length === 0) return [];
  const rows = refusedPeers.map(({ reason, address, nodeId, kid, ageSeconds }) => [
    reason,
    address,
    nodeId ?? "?",
    kid ?? "",
    age(ageSeconds),
  ]);
  const newest = rows.length === 0 ? [] : [table(["REJECTED", "FROM", "CLAIMED ID", "KEY", "TIME"], rows)];
  return ["", `Connections rejected since startup: ${reasons.join(", ")}`, ...newest];
}
