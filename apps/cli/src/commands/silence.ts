import { silenceText } from "@ringrift/presentation/internal";
import { exitCodes, listOption } from "@ringrift/program/internal";
import {
  errorText,
  expandNodeList,
  isSharedFault,
  matchNodeList,
  memberKindOf,
  type SilenceList,
  silenceListSchema,
  spanText,
} from "@ringrift/protocol/internal";
import { type Command, CommanderError, Option } from "commander";
import { alertTargets } from "../ask/alert-targets.ts";
import { deleteJson, getAnswer, postJson } from "../ask/client.ts";
import { findById } from "../ask/id-prefix.ts";
import { filteredNodes, knownNodes } from "../ask/node-names.ts";
import { byOption } from "../ask/operator-name.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";
import { readDuration, readStart, startText } from "../option-value.ts";
import { newSilenceText, silencesScreen } from "../screens/silences-screen.ts";

interface Options {
  readonly node?: string;
  readonly kind?: string;
  readonly label?: string;
  readonly for: number;
  readonly from?: number;
  readonly reason?: string;
  readonly by: string;
}

export function addSilence(program: Command, line: CommandLine): void {
  program
    .command("silence [alert|nodes...]")
    .description("Mute notifications by alert, node, fault kind or label")
    .addOption(listOption("--node <nodes>", "Match a node list, such as gpu-[01-04] or gpu-*"))
    .option("--kind <kind>", "Match a fault kind, such as gpu_slowed (* is a wildcard)")
    .option("--label <key=value>", "Match a node label, such as rack=r12")
    .addOption(
      new Option("--for <duration>", `Length of the silence: ${spanText}`)
        .argParser(readDuration("for"))
        .makeOptionMandatory(),
    )
    .addOption(
      new Option("--from <time>", `Start time for planned maintenance: ${startText}`).argParser(readStart),
    )
    .option("--reason <text>", "Reason (one line, up to 200 characters)")
    .addOption(byOption())
    .addHelpText(
      "after",
      examples(
        "ringrift silence k3f9 --for 2h",
        `ringrift silence 'gpu-[01-04]' --for 1h30m --reason "new fans"`,
        `ringrift silence --node 'gpu-*' --kind gpu_slowed --for 3d --reason "new power supplies on Monday"`,
        "ringrift silence --label rack=r12 --from 2027-12-24T22:00 --for 4h",
      ),
    )
    .action(
      async (words: readonly string[], { node, kind, label, by, reason, from, ...options }: Options) => {
        const isGiven = node !== undefined || kind !== undefined || label !== undefined;
        if (isGiven === words.length > 0)
          throw new CommanderError(
            exitCodes.usage,
            "silence",
            "Specify either an alert ID or nodes as arguments, or matchers with --node, --kind and --label.",
          );
        const what = isGiven
          ? { node: await nodeMatcher(line, node), kind, label }
          : await named(line, words);
        // Only informative: a silence may name a label that no node has yet.
        if (label !== undefined) await filteredNodes(line, { node, label }, []).catch(() => undefined);
        // With an id of ours, a second server that is asked makes no second silence.
        const id = crypto.randomUUID().slice(0, 8);
        const body = { id, ...what, by, reason, from, durationSeconds: options.for };
        const answer = await line.change(async (server) =>
          silenceListSchema.parse(await postJson("/v1/silences", server, body)),
        );
        for (const warning of answer.warnings ?? []) notice(`warning: ${warning}`);
        line.print({ json: answer, screen: newSilenceText(answer) });
      },
    );
}

export function addSilences(program: Command, line: CommandLine): void {
  program
    .command("silences")
    .description("List active and scheduled silences")
    .addHelpText("after", examples("ringrift silences"))
    .action(async () => {
      const value = await allSilences(line);
      line.print({ json: value, screen: silencesScreen(value) });
    });
}

export function addUnsilence(program: Command, line: CommandLine): void {
  program
    .command("unsilence <ids...>")
    .description("Expire silences by ID or ID prefix")
    .addHelpText("after", examples("ringrift unsilence 4fa1"))
    .action(async (words: readonly string[]) => {
      const list = await allSilences(line);
      const found = words
        .flatMap((word) => word.split(","))
        .map((id) => findById(list.silences, id, "silence", "ringrift silences"));
      const silences = [...new Set(found)];
      for (const silence of silences) {
        await line.change(async (server) =>
          silenceListSchema.parse(await deleteJson(`/v1/silences/${silence.id}`, server)),
        );
        if (!line.asJson) line.print({ json: null, screen: `Silence expired: ${silenceText(silence)}.` });
      }
      if (line.asJson) line.print({ json: { ...list, silences }, screen: "" });
    });
}

/** Resolves the names against the cluster's nodes, and warns about malformed parts. */
async function nodeMatcher(line: CommandLine, list: string | undefined): Promise<string | undefined> {
  if (list === undefined) return undefined;
  const { patterns } = matchNodeList(list, await knownNodes(line));
  // Malformed parts do not reach the server. They are an error only if nothing else is left.
  expandNodeList(list, patterns.length === 0 ? undefined : (error) => notice(`warning: ${errorText(error)}`));
  return patterns.join(",");
}

/** Matchers for the given nodes, or for the node and kind of one alert. */
async function named(
  line: CommandLine,
  words: readonly string[],
): Promise<{ node?: string | undefined; kind?: string }> {
  // An alert ID is never part of a list.
  if (words.some((word) => word.includes(","))) return { node: await nodeMatcher(line, words.join(" ")) };
  const { open, byId, nodeNames, known } = await alertTargets(line, words);
  const [alert] = byId;
  if (alert === undefined) return { node: matchNodeList(nodeNames.join(), known).patterns.join(",") };
  if (byId.length + nodeNames.length > 1)
    throw new CommanderError(
      exitCodes.usage,
      "silence",
      `Alert ${alert.id} cannot be combined with other arguments. Specify one alert, or a list of nodes.`,
    );
  const { node, kind } = alert;
  // Its own kind would also match the incidents of other racks.
  const members = isSharedFault(alert) ? open.filter(({ explainedBy }) => explainedBy === alert.id) : [];
  if (members.length > 0)
    return {
      node: [...new Set(members.map((member) => member.node))].join(),
      kind: memberKindOf(alert.subject),
    };
  return node === null ? { kind } : { node, kind };
}

async function allSilences(line: CommandLine): Promise<SilenceList> {
  return (await line.ask((server) => getAnswer("/v1/silences", silenceListSchema, server))).value;
}
