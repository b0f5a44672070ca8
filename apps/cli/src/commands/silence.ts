import { exitCodes } from "@ringrift/program";
import { type SilenceList, silenceListSchema, silenceText, spanText } from "@ringrift/protocol";
import { type Command, CommanderError, Option } from "commander";
import { deleteJson, getAnswer, postJson } from "../ask/client.ts";
import { findById } from "../ask/id-prefix.ts";
import { byOption } from "../ask/operator-name.ts";
import { type TokenOption, tokenOption } from "../ask/token-file.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { readDuration, readStart, startText } from "../option-value.ts";
import { newSilenceText, silencesScreen } from "../screens/silences-screen.ts";
import { findOpenAlert, openAlerts } from "./ack.ts";

interface Options extends TokenOption {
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
    .command("silence [alert|node]")
    .description(
      "send no messages for a while about the node and kind of an alert, about a whole node, or about what the options name",
    )
    .option("--node <id>", "alerts of this node; * stands for any text")
    .option("--kind <kind>", "alerts of this kind, such as gpu_slowed; * stands for any text")
    .option("--label <key=value>", "alerts of nodes with this label, such as rack=r12")
    .addOption(
      new Option("--for <time>", `for how long: ${spanText}`)
        .argParser(readDuration("for"))
        .makeOptionMandatory(),
    )
    .addOption(
      new Option("--from <time>", `when it begins, for planned work: ${startText}`).argParser(readStart),
    )
    .option("--reason <text>", "why, one line of at most 200 characters")
    .addOption(byOption())
    .addOption(tokenOption())
    .addHelpText(
      "after",
      examples(
        "ringrift silence k3f9 --for 2h",
        'ringrift silence gpu-7 --for 4h --reason "new fans"',
        `ringrift silence --node 'gpu-*' --kind gpu_slowed --for 3d --reason "new power supplies on Monday"`,
        "ringrift silence --label rack=r12 --from 2026-12-24T22:00 --for 4h",
      ),
    )
    .action(
      async (alert: string | undefined, { node, kind, label, by, reason, from, ...options }: Options) => {
        const isGiven = node !== undefined || kind !== undefined || label !== undefined;
        if (isGiven === (alert !== undefined))
          throw new CommanderError(
            exitCodes.usage,
            "silence",
            "Name either an alert, or what to silence with --node, --kind and --label.",
          );
        const what = alert === undefined ? { node, kind, label } : await named(line, alert);
        // With an id of ours, a second server that is asked makes no second silence.
        const id = crypto.randomUUID().slice(0, 8);
        const body = { id, ...what, by, reason, from, durationSeconds: options.for };
        const answer = await line.change(options, async (server) =>
          silenceListSchema.parse(await postJson("/v1/silences", server, body)),
        );
        line.print({ json: answer, screen: newSilenceText(answer) });
      },
    );
}

export function addSilences(program: Command, line: CommandLine): void {
  program
    .command("silences")
    .description("every silence: until when, by whom, and how many alerts it silences now")
    .addHelpText("after", examples("ringrift silences"))
    .action(async () => {
      const value = await allSilences(line);
      line.print({ json: value, screen: silencesScreen(value) });
    });
}

export function addUnsilence(program: Command, line: CommandLine): void {
  program
    .command("unsilence <id>")
    .description("end a silence now; the beginning of its id is enough")
    .addOption(tokenOption())
    .addHelpText("after", examples("ringrift unsilence 4fa1"))
    .action(async (name: string, options: TokenOption) => {
      const { silences } = await allSilences(line);
      const silence = findById(silences, name, "silence", "ringrift silences");
      const answer = await line.change(options, async (server) =>
        silenceListSchema.parse(await deleteJson(`/v1/silences/${silence.id}`, server)),
      );
      line.print({ json: answer, screen: `Not silenced any more: ${silenceText(silence)}.` });
    });
}

/** All that is like the alert whose id begins so; else the name is a node's, and the server refuses one that it does not know. */
async function named(line: CommandLine, name: string): Promise<{ node?: string; kind?: string }> {
  const { alerts } = await openAlerts(line);
  const start = name.toLowerCase();
  if (alerts.some(({ node }) => node === name) || !alerts.some(({ id }) => id.startsWith(start)))
    return { node: name };
  const { node, kind } = findOpenAlert(alerts, name);
  return node === null ? { kind } : { node, kind };
}

async function allSilences(line: CommandLine): Promise<SilenceList> {
  return (await line.ask((server) => getAnswer("/v1/silences", silenceListSchema, server))).value;
}
