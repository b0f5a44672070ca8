import { RingRiftError } from "@ringrift/protocol";
import {
  errorText,
  type FaultHistory,
  faultHistorySchema,
  nodeDetailSchema,
} from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { type ClientOptions, getAnswer } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { runbookAddresses } from "../ask/runbook-addresses.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { faultHistoryScreen } from "../screens/fault-history-screen.ts";
import { nodeScreen } from "../screens/node-screen.ts";
import { wrap } from "../screens/table.ts";

export function addNode(program: Command, line: CommandLine): void {
  program
    .command("node [nodes...]")
    .addOption(labelOption())
    .description("Show a node's current and past faults, GPUs, serial numbers, validation and repair")
    .option("--all", "Include passing checks, older faults, GPU processes, bus IDs, GPU models and versions")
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
        const past = await readHistory(path, asked);
        const blocks = [
          nodeScreen(detail, all, runbooks),
          past.faultHistory && faultHistoryScreen(past.faultHistory, all, !detail.node.gpus?.length),
          past.faultHistoryError && wrap(`Failed to read the fault history: ${past.faultHistoryError}`, 0),
        ];
        return {
          json: { ...detail, ...past },
          screen: (index === 0 ? "" : "\n") + blocks.filter(Boolean).join("\n\n"),
        };
      }),
    );
}

/** Agents have none. A failure must not hide the node's current state. */
async function readHistory(
  path: string,
  server: ClientOptions,
): Promise<{ readonly faultHistory?: FaultHistory; readonly faultHistoryError?: string }> {
  try {
    return { faultHistory: await getAnswer(`${path}/faults`, faultHistorySchema, server) };
  } catch (error) {
    return error instanceof RingRiftError && error.code === "NOT_FOUND"
      ? {}
      : { faultHistoryError: errorText(error) };
  }
}
