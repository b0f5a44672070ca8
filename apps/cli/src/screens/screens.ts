import {
  inventoryAttributes,
  inventoryValues,
  pendingFaultText,
  schedulingText,
  worstFaultText,
} from "@ringrift/presentation/internal";
import type { NodeList, StatusRetirement } from "@ringrift/protocol";
import { durationText, joinGpuFaults, type StatusDaemon, type StatusNode } from "@ringrift/protocol/internal";
import { gpusText } from "./gpu-cells.ts";
import { worstNodesFirst } from "./node-order.ts";
import { age, columnTable, dateTime, megabytes, stateWord, table } from "./table.ts";

type Scheduling = Pick<NodeList, "drains" | "schedulable">;
type Node = NodeList["nodes"][number];

/** Retired nodes are listed separately. Each attribute in the `where` conditions gets a column. */
export function nodesTable(nodes: readonly Node[], scheduling: Scheduling, where: string = ""): string {
  if (nodes.length === 0) return "No nodes have reported yet.";
  const inUse = worstNodesFirst(nodes).filter(({ retired }) => retired == null);
  const retired = nodes.flatMap((node) => (node.retired == null ? [] : [retiredRow(node, node.retired)]));
  const blocks = inUse.length === 0 ? [] : [tableInUse(inUse, scheduling, where)];
  if (retired.length > 0) blocks.push(table(["RETIRED", "SINCE", "CONNECTION", "SEEN", "REASON"], retired));
  return blocks.join("\n\n");
}

function retiredRow(node: StatusNode, { at, reason }: StatusRetirement): readonly string[] {
  return [node.id, dateTime(at), node.link, age(node.lastSeenSeconds), reason];
}

/** Narrow terminals omit the less important columns. */
function tableInUse(nodes: readonly Node[], scheduling: Scheduling, where: string): string {
  const filtered = inventoryAttributes.filter((name) => new RegExp(`(^|,)\\s*${name}`, "i").test(where));
  return columnTable<Node>(
    [
      { heading: "NODE", cell: ({ id }) => id },
      { heading: "ROLE", cell: ({ role }) => role, spare: 3 },
      { heading: "CONNECTION", cell: ({ link }) => stateWord(link), spare: 4 },
      { heading: "STATE", cell: ({ state }) => stateWord(state) },
      // Servers do not report on their host.
      {
        heading: "SCORE",
        cell: ({ role, score }) => (role === "server" ? "" : String(score ?? "?")),
        spare: 6,
      },
      { heading: "GPUS", cell: gpusText },
      { heading: "SEEN", cell: ({ lastSeenSeconds }) => age(lastSeenSeconds), spare: 5 },
      { heading: "RACK", cell: ({ rack }) => rack ?? "", spare: 1 },
      { heading: "JOBS", cell: jobsText, spare: 2 },
      ...filtered.map((name) => ({
        heading: name.toUpperCase(),
        cell: ({ inventory }: Node) => inventoryValues(inventory?.[name] ?? []).join(),
      })),
      { heading: "REASON", cell: (node) => whyText(node, scheduling) },
    ],
    nodes,
  );
}

function jobsText({ jobs = [] }: Node): string {
  if (jobs === null) return "?";
  const shown = jobs.slice(0, 2).map((job) => job.replace(/^job /, ""));
  return shown.join() + (jobs.length > 2 ? ` +${jobs.length - 2}` : "");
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
