import { retirementAnswerSchema } from "@ringrift/protocol";
import type { Command } from "commander";
import { postJson } from "../ask/client.ts";
import { type TokenOption, tokenOption } from "../ask/token-file.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { dateTime, stateWord } from "../screens/table.ts";

export function addRetire(program: Command, line: CommandLine): void {
  program
    .command("retire <id>")
    .description("mark a node as removed on purpose, so that the cluster no longer counts it")
    .option("--reason <text>", "why, one line of at most 200 characters, shown with the node")
    .addOption(tokenOption())
    .addHelpText(
      "after",
      `
The node is then in no count, score, alert or list of daemons, and causes no events.
A number in RINGRIFT_EXPECTED_NODES stays as it is. A server cannot be retired.
${examples('ringrift retire gpu-7 --reason "sent back" --token-file token')}`,
    )
    .action(async (id: string, options: TokenOption & { readonly reason?: string }) => {
      const { reason } = options;
      await sendRetirement(line, `/v1/nodes/${encodeURIComponent(id)}/retire`, options, { reason });
    });
}

export function addUnretire(program: Command, line: CommandLine): void {
  program
    .command("unretire <id>")
    .description("put a retired node back into use")
    .addOption(tokenOption())
    .addHelpText(
      "after",
      `
Its state is unknown until it reports.
${examples("ringrift unretire gpu-7 --token-file token")}`,
    )
    .action(async (id: string, options: TokenOption) =>
      sendRetirement(line, `/v1/nodes/${encodeURIComponent(id)}/unretire`, options, {}),
    );
}

async function sendRetirement(
  line: CommandLine,
  path: string,
  options: TokenOption,
  body: object,
): Promise<void> {
  const answer = await line.change(options, async (server) =>
    retirementAnswerSchema.parse(await postJson(path, server, body)),
  );
  const { node, retired } = answer;
  const screen =
    retired === null
      ? `Node ${node} is back in use. Its state is unknown until it reports.`
      : `${node}  ${stateWord("retired")}  since ${dateTime(retired.at)}  ${retired.reason}`.trimEnd();
  line.print({ json: answer, screen });
}
