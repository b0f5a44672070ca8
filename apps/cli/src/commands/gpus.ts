import { exitCodes } from "@ringrift/program/internal";
import { gpuListSchema, naturalOrder } from "@ringrift/protocol/internal";
import { type Command, CommanderError } from "commander";
import { getAnswer, getCsv } from "../ask/client.ts";
import { filteredNodes } from "../ask/node-names.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { worstFirst } from "../scan/checks.ts";
import { cleanText } from "../screens/clean-text.ts";
import { withStableIndices } from "../screens/gpu-cells.ts";
import { gpusScreen } from "../screens/gpus-screen.ts";
import {
  addRowFilter,
  filterNodes,
  filterRows,
  moreText,
  mostShown,
  noneLeft,
  type RowFilter,
} from "../screens/row-filter.ts";

interface Options extends RowFilter {
  readonly all?: boolean;
  readonly csv?: boolean;
}

export function addGpus(program: Command, line: CommandLine): void {
  addRowFilter(program.command("gpus"))
    .summary("List GPUs, least healthy first")
    .description(`List the ${mostShown} least healthy GPUs with their metrics, jobs and last error`)
    .option("--all", "Show all GPUs")
    .option("--csv", "Export all GPUs with their serial numbers and versions as CSV")
    .addHelpText(
      "after",
      `
Unknown values are shown as "?". Wider terminals show more columns.
GPU indices stay stable when a GPU is lost, even though nvidia-smi renumbers them.
In --json output, "index" is nvidia-smi's current index.
${examples("ringrift gpus --bad", "ringrift gpus --csv > gpus.csv", "ringrift gpus --server http://127.0.0.1:8791   this host")}`,
    )
    .action(async ({ all = false, csv = false, ...filter }: Options) => {
      if (csv) return await printCsv(line, filter);
      const { value } = await line.ask((server) => getAnswer("/v1/gpus", gpuListSchema, server));
      const limit = filter.limit ?? (all || !line.isShort ? undefined : mostShown);
      const gpus = line.asJson ? value.gpus : withStableIndices(value.gpus);
      const selected = await filteredNodes(line, filter, [
        ...gpus.map(({ node }) => node),
        ...value.unknownNodes,
      ]);
      const { rows, more } = filterRows(
        worstFirst(gpus.toSorted((a, b) => naturalOrder(a.node, b.node))),
        { ...filter, limit, selected },
        ({ node, state }) => ({
          isBad: state !== "healthy",
          nodes: [node],
        }),
      );
      const unknownNodes = filterNodes(value.unknownNodes, selected);
      const shown = { ...value, gpus: rows, unknownNodes };
      const screen =
        (unknownNodes.length > 0 ? null : noneLeft(value.gpus, rows, "GPUs")) ??
        gpusScreen(shown, moreText(more, filter));
      line.print({ json: shown, screen });
    });
}

async function printCsv(line: CommandLine, filter: RowFilter): Promise<void> {
  if (line.asJson || Object.keys(filter).length > 0)
    throw new CommanderError(exitCodes.usage, "gpus", "--csv cannot be used with filters or --json.");
  const { value } = await line.ask((server) => getCsv("/v1/gpus.csv", server));
  process.stdout.write(process.stdout.isTTY ? value.split("\r\n").map(cleanText).join("\n") : value);
}
