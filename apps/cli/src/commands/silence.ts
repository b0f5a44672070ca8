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
    .description("Mute notifications by alert, node, fault kind or label")
    .option("--node <id>", "Match a node list, such as gpu-[01-04] or gpu-*")
    .option("--kind <kind>", "Match a fault kind, such as gpu_slowed (* is a wildcard)")
    .option("--label <key=value>", "Match a node label, such as rack=r12")
    .addOption(
      new Option("--for <time>", `Length of the silence: ${spanText}`)
        .argParser(readDuration("for"))
        .makeOptionMandatory(),
    )
    .addOption(
      new Option("--from <time>", `Start time for planned maintenance: ${startText}`).argParser(readStart),
    )
    .option("--reason <text>", "Reason (one line, up to 200 characters)")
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
            "Specify either alert IDs or nodes as arguments, or matchers with --node, --kind and --label.",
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
    .description("List active and scheduled silences")
    .addHelpText("after", examples("ringrift silences"))
    .action(async () => {
      const value = await allSilences(line);
      line.print({ json: value, screen: silencesScreen(value) });
    });
}

export function addUnsilence(program: Command, line: CommandLine): void {
  program
    .command("unsilence <id>")
    .description("Expire silences by ID or ID prefix")
    .addOption(tokenOption())
    .addHelpText("after", examples("ringrift unsilence 4fa1"))
    .action(async (name: string, options: TokenOption) => {
      const { silences } = await allSilences(line);
      const silence = findById(silences, name, "silence", "ringrift silences");
      const answer = await line.change(options, async (server) =>
        silenceListSchema.parse(await deleteJson(`/v1/silences/${silence.id}`, server)),
      );
      line.print({ json: answer, screen: `Silence expired: ${silenceText(silence)}.` });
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
