import { drainResponseText, loadUndrainWarnings } from "@ringrift/presentation/internal";
import { exitCodes } from "@ringrift/program/internal";
import { alertListSchema, drainAnswerSchema, errorText, nodeListSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { confirmWarnings } from "../ask/confirmation.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { schedulerRequests } from "../ask/scheduler-requests.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { dateTime } from "../screens/table.ts";

interface Options extends LabelOption {
  readonly yes?: boolean;
}

export function addUndrain(program: Command, line: CommandLine): void {
  program
    .command("undrain [nodes...]")
    .description("Return drained nodes to service")
    .addOption(labelOption())
    .option("--yes", "Skip confirmation")
    .addHelpText(
      "after",
      `
Warns about open critical faults, pending inspections, offline nodes and unrelated drains.
On a terminal, it then asks for confirmation. If stdin or stderr is redirected, it proceeds.
A silence from \`ringrift drain --silence\` ends for these nodes.
${examples("ringrift undrain gpu-7", "ringrift undrain --label rack=r2")}`,
    )
    .action(async (words: readonly string[], { label, yes }: Options) => {
      const post = schedulerRequests(line, "undrain");
      const before = async (nodes: readonly string[]): Promise<void> =>
        confirmWarnings(await warningsFor(line, nodes), "Undrain", yes);
      await forEachNode(line, words, { schema: "ringrift.drain-answers/1", label, before }, async (node) => {
        const answer = drainAnswerSchema.parse(await post(node, {}));
        if (answer.drain !== null) process.exitCode = exitCodes.failed;
        return { json: answer, screen: `${answer.node}  ${drainResponseText(answer, "undrain", dateTime)}` };
      });
    });
}

async function warningsFor(line: CommandLine, nodes: readonly string[]): Promise<readonly string[]> {
  try {
    const { value } = await line.ask(async (server) =>
      loadUndrainWarnings(nodes, await getAnswer("/v1/nodes", nodeListSchema, server), (query) =>
        getAnswer(`/v1/alerts${query}`, alertListSchema, server),
      ),
    );
    return value;
  } catch (error) {
    return [`Failed to check for open faults: ${errorText(error)}`];
  }
}
