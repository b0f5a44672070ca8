import { schedulingText } from "@ringrift/presentation/internal";
import {
  durationText,
  joinGpuFaults,
  type NodeList,
  type StatusDaemon,
  type StatusNode,
  type StatusRetirement,
  worstFaultText,
} from "@ringrift/protocol";
import { pendingFaultText } from "@ringrift/protocol/internal";
import { gpusText } from "./gpu-cells.ts";
import { worstNodesFirst } from "./node-order.ts";
import { age, dateTime, hasRoom, megabytes, stateWord, table } from "./table.ts";

type Scheduling = Pick<NodeList, "drains" | "schedulable">;

/** Those that count and, apart from them, those that an operator retired. */
export function nodesTable(nodes: readonly StatusNode[], scheduling: Scheduling): string {
  if (nodes.length === 0) return "No nodes have reported yet.";
  const inUse = worstNodesFirst(nodes).filter(({ retired }) => retired == null);
  const retired = nodes.flatMap((node) => (node.retired == null ? [] : [retiredRow(node, node.retired)]));
  const blocks = inUse.length === 0 ? [] : [tableInUse(inUse, scheduling)];
  if (retired.length > 0) blocks.push(table(["RETIRED", "SINCE", "CONNECTION", "SEEN", "REASON"], retired));
  return blocks.join("\n\n");
}

function retiredRow(node: StatusNode, { at, reason }: StatusRetirement): readonly string[] {
  return [node.id, dateTime(at), node.link, age(node.lastSeenSeconds), reason];
}

/** Every value where the screen is wide enough, else those that say whether a node needs a person. */
function tableInUse(nodes: readonly StatusNode[], scheduling: Scheduling): string {
  const heading = ["NODE", "ROLE", "CONNECTION", "STATE", "SCORE", "GPUS", "SEEN", "REASON"];
  const rows = nodes.map((node) => [
    node.id,
    node.role,
    stateWord(node.link),
    stateWord(node.state),
    // A server reports no host of its own; a question mark would ask for something that nobody expects.
    node.role === "server" ? "" : String(node.score ?? "?"),
    gpusText(node),
    age(node.lastSeenSeconds),
    whyText(node, scheduling),
  ]);
  if (hasRoom(heading, rows)) return table(heading, rows);
  return table(
    ["NODE", "STATE", "GPUS", "REASON"],
    nodes.map((node) => [node.id, stateWord(node.state), gpusText(node), whyText(node, scheduling)]),
  );
}

/** Why its state is what it is, and whether it is drained; of its faults the worst, since the screen of the node has all. */
function whyText({ id, state, reasons, faults: found, gpus }: StatusNode, scheduling: Scheduling): string {
  const faults = joinGpuFaults(found, gpus?.total ?? null);
  const summaries = new Set(faults.map(({ summary }) => summary));
  const others = reasons.filter((reason) => !summaries.has(reason));
  return [
    ...others,
    others.length < reasons.length ? worstFaultText(faults) || pendingFaultText({ state, faults }) : "",
    schedulingText([id], scheduling, dateTime),
  ]
    .filter((text) => text !== "")
    .join("; ");
}

export function daemonsTable(daemons: readonly StatusDaemon[]): string {
  if (daemons.length === 0) return "No supervised daemons.";
  return table(
    ["DAEMON", "NODE", "STATE", "UPTIME", "RESTARTS", "CPU", "MEMORY", "CRITICAL", "REASON"],
    daemons.map((daemon) => [
      daemon.name,
      daemon.node,
      stateWord(daemon.stale === true ? "unknown" : daemon.state),
      daemon.stale === true || daemon.uptimeSeconds === null ? "" : durationText(daemon.uptimeSeconds),
      String(daemon.restarts),
      daemon.cpuCores === null ? "?" : daemon.cpuCores.toFixed(2),
      daemon.memoryBytes === null ? "?" : megabytes(daemon.memoryBytes),
      daemon.critical ? "yes" : "no",
      daemon.stale === true ? `Node is not responding. Last known state: ${daemon.state}.` : daemon.reason,
    ]),
  );
}
