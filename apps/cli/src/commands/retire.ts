import { retirementAnswerSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { postJson } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { type Answer, type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { dateTime, stateWord } from "../screens/table.ts";

export function addRetire(program: Command, line: CommandLine): void {
  program
    .command("retire [nodes...]")
    .addOption(labelOption())
    .description("Retire decommissioned nodes from monitoring")
    .option("--reason <text>", "Reason shown with the node (one line, up to 200 characters)")
    .addHelpText(
      "after",
      `
Retired nodes are excluded from counts, scores, alerts, events and daemon lists.
RINGRIFT_EXPECTED_NODES is not adjusted. Servers cannot be retired.
For nodes that no longer exist, use \`ringrift forget\` instead.
${examples('ringrift retire gpu-7 --reason "RMA" --token-file token')}`,
    )
    .action(async (nodes: readonly string[], options: LabelOption & { readonly reason?: string }) => {
      const { reason, label } = options;
      await forEachNode(line, nodes, { label }, (id) =>
        sendRetirement(line, `/v1/nodes/${encodeURIComponent(id)}/retire`, { reason }),
      );
    });
}

export function addUnretire(program: Command, line: CommandLine): void {
  program
    .command("unretire [nodes...]")
    .addOption(labelOption())
    .description("Resume monitoring of retired nodes")
    .addHelpText(
      "after",
      `
A node's state is unknown until its next report.
${examples("ringrift unretire gpu-7 --token-file token")}`,
    )
    .action(async (nodes: readonly string[], { label }: LabelOption) =>
      forEachNode(line, nodes, { label }, (id) =>
        sendRetirement(line, `/v1/nodes/${encodeURIComponent(id)}/unretire`, {}),
      ),
    );
}

async function sendRetirement(line: CommandLine, path: string, body: object): Promise<Answer> {
  const answer = await line.change(async (server) =>
    retirementAnswerSchema.parse(await postJson(path, server, body)),
  );
  const { node, retired } = answer;
  const screen =
    retired === null
      ? `Node ${node} is no longer retired. Its state is unknown until its next report.`
      : `${node}  ${stateWord("retired")}  since ${dateTime(retired.at)}  ${retired.reason}`.trimEnd();
  return { json: answer, screen };
}
