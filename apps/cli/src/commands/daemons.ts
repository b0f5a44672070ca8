import { daemonListSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { daemonsTable } from "../screens/screens.ts";

export function addDaemons(program: Command, line: CommandLine): void {
  program
    .command("daemons")
    .description("List supervised daemons")
    .addHelpText("after", examples("ringrift daemons", "ringrift daemons --server http://127.0.0.1:8791"))
    .action(async () => {
      const { value } = await line.ask((server) => getAnswer("/v1/daemons", daemonListSchema, server));
      line.print({ json: value, screen: daemonsTable(value.daemons) });
    });
}
