import { automationAnswerSchema, spanText } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { getAnswer, postJson } from "../ask/client.ts";
import { byOption } from "../ask/operator-name.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { readDuration } from "../option-value.ts";
import { automationScreen } from "../screens/automation-screen.ts";

export function addAutomation(program: Command, line: CommandLine): void {
  const change = async (action: "pause" | "resume", body: object): Promise<void> => {
    const response = await line.change((server) => postJson(`/v1/automation/${action}`, server, body));
    const json = automationAnswerSchema.parse(response);
    line.print({ json, screen: automationScreen(json) });
  };
  const automation = program
    .command("automation")
    .description("Show, pause or resume automatic drains, repairs and job restarts")
    .addHelpText(
      "after",
      examples(
        "ringrift automation",
        'ringrift automation pause --for 4h --reason "fabric upgrade"',
        "ringrift automation resume",
      ),
    )
    .action(async () => {
      const { value } = await line.ask((server) =>
        getAnswer("/v1/automation", automationAnswerSchema, server),
      );
      line.print({ json: value, screen: automationScreen(value) });
    });
  automation
    .command("pause")
    .description("Stop automatic drains, repairs, undrains and new job restarts on all servers")
    .option(
      "--for <duration>",
      `Resume automatically after ${spanText} (default: never)`,
      readDuration("for"),
    )
    .option("--reason <text>", "Reason shown in the status (one line, up to 200 characters)")
    .addOption(byOption())
    .action(
      ({
        for: durationSeconds,
        reason,
        by,
      }: {
        readonly for?: number;
        readonly reason?: string;
        readonly by: string;
      }) => change("pause", { reason, by, durationSeconds }),
    );
  automation
    .command("resume")
    .description("End the pause; interrupted repairs continue")
    .action(() => change("resume", {}));
}
