import { nodeListSchema } from "@ringrift/protocol";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { filteredNodes } from "../ask/node-names.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { worstNodesFirst } from "../screens/node-order.ts";
import { addRowFilter, filterRows, noneLeft, type RowFilter } from "../screens/row-filter.ts";
import { nodesTable } from "../screens/screens.ts";

export function addNodes(program: Command, line: CommandLine): void {
  addRowFilter(program.command("nodes"))
    .description("List nodes, least healthy first")
    .option("--drained", "Show only nodes that are drained, or down in Slurm")
    .addHelpText(
      "after",
      examples(
        "ringrift nodes --bad",
        "ringrift nodes --label rack=r12 --drained",
        "ringrift nodes --server http://10.0.0.1:8790 --json",
      ),
    )
    .action(async ({ drained = false, ...filter }: RowFilter & { readonly drained?: boolean }) => {
      const { value } = await line.ask((server) => getAnswer("/v1/nodes", nodeListSchema, server));
      const selected = await filteredNodes(
        line,
        filter,
        value.nodes.map(({ id }) => id),
      );
      const drainedIds = new Set(value.drains.map(({ node }) => node));
      const { rows, more } = filterRows(
        worstNodesFirst(value.nodes).filter(({ id }) => !drained || drainedIds.has(id)),
        { ...filter, selected },
        ({ id, state, retired }) => ({
          isBad: retired == null && state !== "healthy",
          nodes: [id],
        }),
      );
      const rest = more === 0 ? "" : `\n\nand ${more} more`;
      line.print({
        json: { ...value, nodes: rows },
        screen: noneLeft(value.nodes, rows, "nodes") ?? nodesTable(rows, value) + rest,
      });
    });
}
