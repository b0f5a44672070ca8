import { exitCodes } from "@ringrift/program/internal";
import { expandNodeList, type ForgetAnswer, forgetAnswerSchema, spanText } from "@ringrift/protocol/internal";
import { type Command, CommanderError, Option } from "commander";
import { postJson } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { targetNodes } from "../ask/node-names.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { readDuration } from "../option-value.ts";

interface Options extends LabelOption {
  readonly offline?: boolean;
  readonly offlineFor?: number;
  readonly unretire?: boolean;
  readonly dryRun?: boolean;
  readonly reason?: string;
}

/** Request bodies are limited to 64 KiB. */
const namesPerRequest = 500;
const maxListed = 10;
const skipTexts: Readonly<Record<string, string>> = {
  not_found: "not found",
  server: "use `ringrift servers remove` for servers",
  running: "the agent is still running; stop it first, or use `ringrift retire`",
  recently_seen: "not offline for long enough",
  retired: "retired; add --unretire to include retired nodes",
};

export function addForget(program: Command, line: CommandLine): void {
  program
    .command("forget [nodes...]")
    .addOption(labelOption())
    .description("Remove nodes that have left the cluster permanently")
    .option("--offline", "Select all disconnected nodes, or those among the given ones")
    .addOption(
      new Option(
        "--offline-for <duration>",
        `Like --offline, with a minimum time offline: ${spanText}`,
      ).argParser(readDuration("offline-for")),
    )
    .option("--unretire", "Include retired nodes, and end their retirement")
    .option("--dry-run", "List the nodes without forgetting them")
    .option("--reason <text>", "Reason recorded in the history (one line, up to 200 characters)")
    .addHelpText(
      "after",
      `
Forgotten nodes disappear from all lists and counts, and their alerts resolve.
Their history is kept. A node rejoins when its agent connects again.
${examples("ringrift forget 'spot-[001-300]'", "ringrift forget --offline-for 2h --dry-run", "ringrift forget 'spot-*' --unretire")}`,
    )
    .action(async (given: readonly string[], options: Options) => {
      const words = options.label === undefined ? given : await targetNodes(line, given, options.label);
      const isFiltered = options.offline === true || options.offlineFor !== undefined;
      if (words.length === 0 && !isFiltered)
        throw new CommanderError(
          exitCodes.usage,
          "forget",
          "Specify nodes, --label, --offline or --offline-for.",
        );
      const answer = await send(line, words.length === 0 ? ["*"] : expandNodeList(words.join(" ")), options);
      line.print({ json: answer, screen: forgetScreen(answer) });
      if (answer.skipped.length > 0 && !isFiltered) process.exitCode = exitCodes.failed;
    });
}

async function send(line: CommandLine, names: readonly string[], options: Options): Promise<ForgetAnswer> {
  const { offlineFor: offlineSeconds, unretire, dryRun, reason } = options;
  const body = { nodes: names.slice(0, namesPerRequest), offlineSeconds, unretire, dryRun, reason };
  const first = await line.change(async (server) =>
    forgetAnswerSchema.parse(await postJson("/v1/nodes/forget", server, body)),
  );
  if (names.length <= namesPerRequest) return first;
  const rest = await send(line, names.slice(namesPerRequest), options);
  return {
    ...first,
    forgotten: [...new Set([...first.forgotten, ...rest.forgotten])],
    skipped: [...first.skipped, ...rest.skipped],
  };
}

function forgetScreen({ dryRun, forgotten, skipped }: ForgetAnswer): string {
  const count = ({ length }: readonly unknown[]): string => `${length} ${length === 1 ? "node" : "nodes"}`;
  const list = (ids: readonly string[]): string =>
    dryRun || ids.length <= maxListed
      ? ids.join(", ")
      : `${ids.slice(0, maxListed).join(", ")} and ${ids.length - maxListed} more`;
  return [
    forgotten.length === 0
      ? "No disconnected nodes to forget."
      : `${dryRun ? "Would forget" : "Forgot"} ${count(forgotten)}: ${list(forgotten)}`,
    ...[...Map.groupBy(skipped, ({ cause }) => cause)].map(
      ([cause, nodes]) =>
        `Skipped ${count(nodes)} (${skipTexts[cause] ?? cause}): ${list(nodes.map(({ node }) => node))}`,
    ),
  ].join("\n");
}
