import { listOption } from "@ringrift/program/internal";
import { type Command, Option } from "commander";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { readLimit } from "../option-value.ts";

/** Rows that a screen shows unless more are asked for. */
export const mostShown = 20;

/** Which rows of a long list to show. */
export interface RowFilter extends LabelOption {
  readonly bad?: boolean;
  readonly node?: string;
  readonly limit?: number | undefined;
}

/** What a filter must know of a row. */
export interface RowFacts {
  readonly isBad: boolean;
  readonly nodes: readonly string[];
}

/** Adds the options that every long list shares. */
export function addRowFilter(command: Command, bad = "Show only entries with a fault"): Command {
  return command
    .option("--bad", bad)
    .addOption(listOption("--node <nodes>", "Filter by node list, such as gpu-[01-04]"))
    .addOption(labelOption())
    .addOption(new Option("--limit <count>", "Maximum number of rows").argParser((text) => readLimit(text)));
}

/** Of the nodes of which nothing is known, those that were asked for. */
export function filterNodes(
  nodes: readonly string[],
  selected: ReadonlySet<string> | undefined,
): readonly string[] {
  return nodes.filter((id) => selected?.has(id) ?? true);
}

/** The rows to show, and how many more there are past the limit. */
export function filterRows<Row>(
  rows: readonly Row[],
  {
    bad,
    selected,
    limit = Number.POSITIVE_INFINITY,
  }: RowFilter & { readonly selected: ReadonlySet<string> | undefined },
  factsOf: (row: Row) => RowFacts,
): { readonly rows: readonly Row[]; readonly more: number } {
  const wanted = rows.filter((row) => {
    const { isBad, nodes } = factsOf(row);
    return (bad !== true || isBad) && (selected === undefined || nodes.some((id) => selected.has(id)));
  });
  return { rows: wanted.slice(0, limit), more: Math.max(0, wanted.length - limit) };
}

/** How many more rows there are, and how to see them; empty for none. */
export function moreText(more: number, { limit }: RowFilter): string {
  if (more === 0) return "";
  return limit === undefined ? `and ${more} more (use --all to show)` : `and ${more} more`;
}

/** What to say where the options leave no row of a list that has some; null where there is a list to show. */
export function noneLeft(all: readonly unknown[], rows: readonly unknown[], what: string): string | null {
  return all.length > 0 && rows.length === 0 ? `No ${what} match the filters (${all.length} total).` : null;
}
