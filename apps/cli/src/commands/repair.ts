import { repairAnswerText } from "@ringrift/presentation/internal";
import { repairAnswerSchema, shellWord } from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { confirmingOnce } from "../ask/confirmation.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { byOption } from "../ask/operator-name.ts";
import { schedulerRequests } from "../ask/scheduler-requests.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";

interface Options extends LabelOption {
  readonly by: string;
  readonly reason?: string;
  readonly yes?: boolean;
  readonly overrideHold?: readonly string[];
  readonly cancel?: boolean;
}

export function addRepair(program: Command, line: CommandLine): void {
  program
    .command("repair [nodes...]")
    .description("Drain, reboot and validate nodes; running jobs finish first")
    .addOption(labelOption())
    .option("--reason <text>", "Reason for a new drain (one line, up to 200 characters)")
    .addOption(byOption())
    .option("--yes", "Skip confirmation when many nodes are drained or unhealthy")
    .option(
      "--override-hold <ids>",
      "Reboot despite these holds, whose IDs a refused repair prints (comma-separated or repeated)",
      (text: string, earlier: readonly string[] = []) => [...earlier, ...text.split(",")],
    )
    .addOption(
      new Option("--cancel", "Cancel a repair; the node stays drained").conflicts(["reason", "overrideHold"]),
    )
    .addHelpText(
      "after",
      `
Saves a support bundle before the reboot. A node that passes validation returns
to service, unless it was already drained manually. Silences and the automation
pause do not apply. Exits once the repairs have started; the servers run them.
Skips a node that someone else has drained, or that was drained directly in the
scheduler, and then exits with code 1.
${examples("ringrift repair gpu-7", 'ringrift repair --label rack=r2 --reason "new driver"', "ringrift repair --cancel gpu-7")}`,
    )
    .action(async (words: readonly string[], { reason, by, label, yes, cancel, overrideHold }: Options) => {
      const start = confirmingOnce(schedulerRequests(line, "repair"), "Repair", yes);
      const stop = schedulerRequests(line, "repair/cancel", false);
      const send = (node: string, others: readonly string[]): Promise<unknown> =>
        cancel ? stop(node, { by }) : start(node, { reason, by, others, overrideHolds: overrideHold });
      await forEachNode(
        line,
        words,
        { schema: "ringrift.repair-answers/1", label },
        async (node, index, nodes) => {
          const json = repairAnswerSchema.parse(await send(node, nodes.slice(index + 1)));
          const progress = nodes.length === 1 ? `node ${shellWord(node)}` : "automation";
          const hint =
            !cancel && index === nodes.length - 1 ? `\nFollow the progress with: ringrift ${progress}` : "";
          return { json, screen: `${node}  ${repairAnswerText(json)}${hint}` };
        },
      );
    });
}
