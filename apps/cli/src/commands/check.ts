import { exitCodes } from "@ringrift/program";
import { errorText } from "@ringrift/protocol";
import { type Command, CommanderError } from "commander";
import { getStatus } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { checkCluster, checkNode, type PluginAnswer, pluginJson, pluginLine } from "../scan/plugin-check.ts";
import { cleanText } from "../screens/clean-text.ts";

export function addCheck(program: Command, line: CommandLine): void {
  const check = program
    .command("check")
    .description("print one line and an exit code for Nagios, Icinga and similar tools")
    .addHelpText(
      "after",
      `
CRITICAL: a fault is critical, something pauses training, or there is no leader.
WARNING: there are warnings. UNKNOWN: nothing is known.
${examples(
  "ringrift check --server http://10.0.0.1:8790",
  "ringrift check node gpu-7   exit code 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN",
)}`,
    );
  check
    .command("cluster", { isDefault: true })
    .description("the whole cluster")
    .allowExcessArguments()
    .action(async (_options: unknown, { args: [name] }: Command) => {
      if (name !== undefined)
        throw new CommanderError(
          exitCodes.usage,
          "check",
          `There is no check "${name}". For one node: ringrift check node ID`,
        );
      await finish(line, async () => checkCluster((await line.ask(getStatus)).value));
    });
  check
    .command("node <id>")
    .description("one node")
    .action(async (id: string) =>
      finish(
        line,
        async () => checkNode((await line.ask(getStatus)).value, id) ?? unknown(`node ${id} is not known`),
      ),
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
