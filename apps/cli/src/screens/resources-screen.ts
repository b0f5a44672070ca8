import type { ResourceList } from "@ringrift/protocol";
import type { ResourceGroup, ResourceRemark } from "@ringrift/protocol/internal";
import { mostShown } from "./row-filter.ts";
import { type Column, columnTable, megabytes, tint, wrap } from "./table.ts";
import { unknownNodesText } from "./unknown-nodes.ts";

const columns: readonly Column<ResourceGroup>[] = [
  { heading: "NODES", cell: ({ nodes }) => of(nodes.usable, nodes.total) },
  { heading: "USABLE GPUS", cell: ({ gpus }) => (gpus.total === 0 ? "" : of(gpus.usable, gpus.total)) },
  { heading: "BUSY", cell: ({ gpus }) => (gpus.total === 0 ? "" : String(gpus.busy)) },
  { heading: "IDLE", cell: ({ gpus }) => (gpus.total === 0 ? "" : String(gpus.idle)) },
  {
    heading: "IDLE CORES",
    cell: ({ cpuCores }) => of(Math.round(cpuCores.idle), cpuCores.total),
    spare: 1,
  },
  {
    heading: "FREE MEMORY",
    cell: ({ memoryBytes: { idle, total } }) => (total === 0 ? "" : of(megabytes(idle), megabytes(total))),
    spare: 2,
  },
  {
    heading: "GROUP",
    cell: ({ by, name }) => (by === "all" ? "all nodes" : by === "provider" ? `provider ${name}` : name),
  },
];

/** The screen of `ringrift resources`: what there is, then the nodes that idle or have too much to do. */
export function resourcesScreen(list: ResourceList, all: boolean): string {
  const { groups, omittedGroups, idleNodes, overloadedNodes, unknownNodes } = list;
  if (groups.length === 0) return "No nodes found.";
  const shown = all ? groups : groups.slice(0, mostShown);
  const more = groups.length - shown.length + omittedGroups;
  return [
    columnTable(columns, shown),
    ...(more === 0 ? [] : [moreText(more, all)]),
    ...remarksText("Idle", idleNodes, all),
    ...remarksText("Overloaded", overloadedNodes, all),
    ...(unknownNodes.length === 0 ? [] : [unknownNodesText("GPUs", unknownNodes)]),
  ].join("\n\n");
}

function of(part: number | string, whole: number | string): string {
  return `${part} of ${whole}`;
}

/** Nodes of which the same is true share a line. */
function remarksText(title: string, remarks: readonly ResourceRemark[], all: boolean): string[] {
  if (remarks.length === 0) return [];
  const nodes = Map.groupBy(remarks, ({ reason }) => reason);
  const lines = [...nodes].map(([reason, same]) => `${nodeNames(same, all)}: ${reason}`);
  const shown = all ? lines : lines.slice(0, mostShown);
  const more = lines.length - shown.length;
  return [
    [
      tint(title, "dim"),
      ...shown.map((line) => wrap(line, 2)),
      ...(more === 0 ? [] : [`  ${moreText(more, all)}`]),
    ].join("\n"),
  ];
}

const mostNamed = 8;

function nodeNames(nodes: readonly ResourceRemark[], all: boolean): string {
  const names = nodes.map(({ node }) => node);
  const shown = all ? names : names.slice(0, mostNamed);
  const more = names.length - shown.length;
  return `${shown.join(", ")}${more === 0 ? "" : ` and ${more} more`}`;
}

function moreText(more: number, all: boolean): string {
  return `and ${more} more${all ? "" : " (use --all to show)"}`;
}
