import { leaderAnswerSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { leaderScreen } from "../screens/mesh-screens.ts";

export function addLeader(program: Command, line: CommandLine): void {
  program
    .command("leader")
    .description("Show leader election and quorum status")
    .addHelpText(
      "after",
      examples("ringrift leader --server https://10.0.0.1:8790 --mesh-tls-ca-file ca.pem"),
    )
    .action(async () => {
      const { value, server } = await line.ask((each) => getAnswer("/v1/leader", leaderAnswerSchema, each));
      line.print({ json: value, screen: leaderScreen(value, server) });
    });
}
