import {
  type FaultSection,
  faultHistoryNotes,
  faultSections,
  pastFaultCells,
} from "@ringrift/presentation/internal";
import type { FaultHistory, PastFault } from "@ringrift/protocol/internal";
import { type Column, columnTable, dateTime, table, wrap } from "./table.ts";

const defaultRows = 5;
const columns: readonly Column<PastFault>[] = [
  { heading: "STARTED", cell: ({ since }) => dateTime(since) },
  { heading: "DURATION", cell: (fault) => pastFaultCells(fault).duration },
  { heading: "DRIVER", cell: ({ driver }) => driver ?? "" },
  { heading: "FAULT", cell: (fault) => pastFaultCells(fault).summary },
];

/** @param withInventory For a node that does not report its GPUs now. */
export function faultHistoryScreen(history: FaultHistory, all: boolean, withInventory: boolean): string {
  const sections = faultSections(history, dateTime);
  const heading = `Fault history since ${dateTime(history.since)}${sections.length === 0 ? ": no faults recorded" : ""}`;
  return [
    ...(withInventory ? inventoryBlocks(history) : []),
    [heading, ...faultHistoryNotes(history)].map((line) => wrap(line, 0)).join("\n"),
    ...sections.map((section) => sectionText(section, all)),
  ].join("\n\n");
}

function inventoryBlocks({ gpus, driver }: FaultHistory): string[] {
  const installed = gpus.filter(({ isInstalled }) => isInstalled);
  if (installed.length === 0) return [];
  const models = new Set(installed.flatMap(({ model }) => model ?? []));
  const rows = installed.map(({ index, busId, serial, uuid }) => [
    String(index ?? busId),
    serial ?? "unknown",
    uuid ?? "unknown",
  ]);
  const heading = `Last known GPUs: ${[...models, `driver ${driver ?? "unknown"}`].join(", ")}`;
  return [`${wrap(heading, 0)}\n${table(["GPU", "SERIAL", "UUID"], rows)}`];
}

function sectionText({ title, details, faults, faultCount }: FaultSection, all: boolean): string {
  const shown = all ? faults : faults.slice(0, defaultRows);
  const more = faultCount - shown.length;
  return [
    ...[title, ...details].map((line) => wrap(line, 0)),
    ...(shown.length === 0 ? [] : [columnTable(columns, shown)]),
    ...(more === 0 ? [] : [`and ${more} earlier${all ? "" : " (use --all to show more)"}`]),
  ].join("\n");
}
