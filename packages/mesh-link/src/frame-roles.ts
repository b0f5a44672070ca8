// core: pure

import type { NodeRole } from "@ringrift/protocol";
import type { FrameType } from "@ringrift/protocol/internal";

const fromAgents: ReadonlySet<FrameType> = new Set([
  "heartbeat",
  "report",
  "packed_report",
  "report_update",
  "clock_query",
  "job_query",
  "answer",
  "history",
  "audit",
  "leave",
]);
const betweenServers: ReadonlySet<FrameType> = new Set([
  "heartbeat",
  "report",
  "packed_report",
  "leave",
  "election",
  "observations",
  "verdict",
  "view_part",
  "view_taken",
  "node_revision",
  "backend",
  "view_age",
  "node_list",
  "forget_nodes",
  "propose",
  "proposed",
  "servers",
  "change_servers",
  "changed_servers",
  "newer_start",
  "history",
  "audit",
  "usage",
]);
const toAgents: ReadonlySet<FrameType> = new Set([
  "status",
  "servers",
  "retired",
  "accept",
  "ask",
  "want_report",
  "clock_reply",
  "job_reply",
  "newer_start",
  "history",
  "leave",
]);
const none: ReadonlySet<FrameType> = new Set();

/** Whether a peer of role `from` may send such a frame to one of role `to` on a link that both have authenticated. */
export function maySend(from: NodeRole, to: NodeRole, type: FrameType): boolean {
  return allowed(from, to).has(type);
}

function allowed(from: NodeRole, to: NodeRole): ReadonlySet<FrameType> {
  if (from === "server") return to === "server" ? betweenServers : toAgents;
  return to === "server" ? fromAgents : none;
}
