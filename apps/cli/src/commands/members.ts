import { memberListSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { membersScreen } from "../screens/mesh-screens.ts";

export function addMembers(program: Command, line: CommandLine): void {
  program
    .command("members")
    .description("List cluster members, their keys and revoked nodes")
    .addHelpText("after", examples("ringrift members --server http://10.0.0.1:8790"))
    .action(async () => {
      const { value } = await line.ask((server) => getAnswer("/v1/members", memberListSchema, server));
      line.print({ json: value, screen: membersScreen(value) });
    });
}
