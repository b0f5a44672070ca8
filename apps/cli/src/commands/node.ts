import { nodeDetailSchema } from "@ringrift/protocol";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { runbookAddresses } from "../ask/runbook-addresses.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { nodeScreen } from "../screens/node-screen.ts";

export function addNode(program: Command, line: CommandLine): void {
  program
    .command("node [nodes...]")
    .addOption(labelOption())
    .description("Show a node's faults, GPUs, serial numbers, validation and repair")
    .option("--all", "Include passing checks, GPU processes, bus IDs and GPU models")
    .addHelpText("after", examples("ringrift node gpu-7"))
    .action((nodes: readonly string[], { all = false, label }: LabelOption & { readonly all?: boolean }) =>
      forEachNode(line, nodes, { label }, async (id, index) => {
        const path = `/v1/nodes/${encodeURIComponent(id)}`;
        const {
          value: { detail, asked },
        } = await line.ask(async (server) => ({
          detail: await getAnswer(path, nodeDetailSchema, server),
          asked: server,
        }));
        const runbooks = line.asJson ? [] : await runbookAddresses(detail.node.faults, asked);
        return { json: detail, screen: (index === 0 ? "" : "\n") + nodeScreen(detail, all, runbooks) };
      }),
    );
}
