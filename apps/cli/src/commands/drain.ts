import { drainResponseText, problemText } from "@ringrift/presentation/internal";
import { exitCodes } from "@ringrift/program/internal";
import {
  type DrainResponse,
  drainAnswerSchema,
  isManagedDrain,
  type SilenceList,
  silenceListSchema,
} from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { postJson } from "../ask/client.ts";
import { confirmingOnce } from "../ask/confirmation.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { byOption } from "../ask/operator-name.ts";
import { schedulerRequests } from "../ask/scheduler-requests.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { badValue, readDuration } from "../option-value.ts";
import { newSilenceText } from "../screens/silences-screen.ts";
import { dateTime } from "../screens/table.ts";

interface Options extends LabelOption {
  readonly by: string;
  readonly reason?: string;
  /** In seconds. */
  readonly silence?: number;
  readonly yes?: boolean;
}

const plannedReason = "Planned maintenance";
const maxSilenceSeconds = 30 * 86_400;

export function addDrain(program: Command, line: CommandLine): void {
  program
    .command("drain [nodes...]")
    .description("Drain nodes in Slurm or Kubernetes; running jobs continue")
    .addOption(labelOption())
    .option(
      "--reason <text>",
      "Reason shown with the node (one line, up to 200 characters); required without --silence",
    )
    .option(
      "--silence <duration>",
      "Also mute the nodes' notifications for this long, or until they are undrained",
      readSilence,
    )
    .addOption(byOption())
    .option("--yes", "Skip confirmation when more than 10% of nodes would be drained")
    .addHelpText(
      "after",
      `
The nodes stay drained until you undrain them: this takes over an automatic
drain and cancels a repair. Any other drain keeps its reason. In non-interactive
use, draining more than 10% of nodes requires --yes.
Exits with code 0 only if all specified nodes are drained, and silenced if requested.
${examples('ringrift drain gpu-7 --reason "new fans"', "ringrift drain 'gpu-[07-10]' --reason \"rack r12\"", "ringrift drain --label rack=r2 --silence 4h")}`,
    )
    .action(async (words: readonly string[], options: Options, command: Command) => {
      if (options.reason === undefined && options.silence === undefined)
        command.error("error: required option '--reason <text>' not specified");
      await drainNodes(line, words, options);
    });
}

/** The server would reject the duration only after the nodes were drained. */
function readSilence(text: string): number {
  const seconds = readDuration("silence")(text);
  if (seconds < 1 || seconds > maxSilenceSeconds)
    throw badValue("silence", text, "a duration from 1s to 30d");
  return seconds;
}

/** The silence comes last, so that it never covers a node that still accepts jobs. */
async function drainNodes(line: CommandLine, words: readonly string[], options: Options): Promise<void> {
  const { reason = plannedReason, by, label, silence } = options;
  const post = confirmingOnce(schedulerRequests(line, "drain"), "Drain", options.yes);
  const drained: DrainResponse[] = [];
  let isSilenceDue = silence !== undefined;
  const after = async (): Promise<object> => {
    if (!isSilenceDue || drained.length === 0) return {};
    const node = drained.map((each) => each.node).join(",");
    const list = await createSilence(line, { node, by, reason, durationSeconds: silence });
    if (list === null) return { silences: [] };
    isSilenceDue = false;
    if (!line.asJson) line.print({ json: null, screen: `\n${newSilenceText(list)}` });
    return { silences: list.silences };
  };
  try {
    await forEachNode(
      line,
      words,
      { schema: "ringrift.drain-answers/1", label, after },
      async (node, index, nodes) => {
        const answer = drainAnswerSchema.parse(
          await post(node, { reason, by, others: nodes.slice(index + 1) }),
        );
        if (answer.drain !== null) drained.push(answer);
        if (answer.drain === null || isManagedDrain(answer.drain)) process.exitCode = exitCodes.failed;
        return { json: answer, screen: `${answer.node}  ${drainResponseText(answer, "drain", dateTime)}` };
      },
    );
  } finally {
    if (isSilenceDue && drained.length > 0)
      notice(
        "warning: The drained nodes are not silenced. Run the command again, or use `ringrift silence`.",
      );
  }
}

/** Null after a failure, so that the results of the drains are still printed. */
async function createSilence(line: CommandLine, fields: object): Promise<SilenceList | null> {
  const body = { ...fields, id: crypto.randomUUID().slice(0, 8), endsWithDrain: true };
  try {
    return silenceListSchema.parse(await line.change((server) => postJson("/v1/silences", server, body)));
  } catch (error) {
    notice(`Failed to create the silence: ${problemText(error)}`);
    process.exitCode = exitCodes.failed;
    return null;
  }
}
