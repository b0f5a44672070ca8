import { exitCodes } from "@ringrift/program/internal";
import { errorText, expandNodeList, matchNodes } from "@ringrift/protocol/internal";
import { type Command, CommanderError } from "commander";
import { getStatus } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { assertSelection, targetNodes } from "../ask/node-names.ts";
import { type CommandLine, examples } from "../command-line.ts";
import {
  checkCluster,
  checkNode,
  type PluginAnswer,
  pluginJson,
  pluginLine,
  worstAnswer,
} from "../scan/plugin-check.ts";
import { cleanText } from "../screens/clean-text.ts";

export function addCheck(program: Command, line: CommandLine): void {
  const check = program
    .command("check")
    .description("Report health as a Nagios or Icinga plugin")
    .addHelpText(
      "after",
      `
CRITICAL: a critical fault is active, training is paused, or there is no leader.
WARNING: a warning is active. UNKNOWN: no health data is available.
${examples(
  "ringrift check --server http://10.0.0.1:8790",
  "ringrift check node gpu-7   # exit code 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN",
)}`,
    );
  check
    .command("cluster", { isDefault: true })
    .description("Check the whole cluster")
    .allowExcessArguments()
    .action(async (_options: unknown, { args: [name] }: Command) => {
      if (name !== undefined)
        throw new CommanderError(
          exitCodes.usage,
          "check",
          `Unknown check "${name}". To check a node, run: ringrift check node ID`,
        );
      await finish(line, async () => checkCluster((await line.ask(getStatus)).value));
    });
  check
    .command("node [nodes...]")
    .addOption(labelOption())
    .description("Check specific nodes and report the worst state")
    .action((words: readonly string[], { label }: LabelOption) =>
      finish(line, async () => {
        assertSelection(words, label);
        const names =
          label === undefined ? expandNodeList(words.join(" ")) : await targetNodes(line, words, label);
        const { value: status } = await line.ask(getStatus);
        const matches = matchNodes(
          names,
          status.nodes.map(({ id }) => id),
        );
        const ids = new Set([...matches].flatMap(([name, found]) => (found.length > 0 ? found : name)));
        return worstAnswer([...ids].map((id) => checkNode(status, id) ?? unknown(`node ${id} not found`)));
      }),
    );
}

/** A plugin that cannot ask says UNKNOWN instead of an error: its exit codes have no other word for it. */
async function finish(line: CommandLine, ask: () => Promise<PluginAnswer>): Promise<void> {
  const answer = await ask().catch((error: unknown) => {
    if (error instanceof CommanderError) throw error;
    // Monitoring systems read one line.
    return unknown(cleanText(errorText(error)));
  });
  line.print({ json: pluginJson(answer), screen: pluginLine(answer) });
  process.exitCode = answer.exitCode;
}

function unknown(text: string): PluginAnswer {
  return { exitCode: 3, subject: "RINGRIFT", text, perfdata: "" };
}
