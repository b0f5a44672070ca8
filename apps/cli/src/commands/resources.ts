import { resourceListSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { resourcesScreen } from "../screens/resources-screen.ts";

export function addResources(program: Command, line: CommandLine): void {
  program
    .command("resources")
    .description("Show GPU, CPU and memory capacity and idle nodes")
    .option("--all", "Show all groups and nodes")
    .addHelpText("after", examples("ringrift resources", "ringrift resources --json"))
    .action(async ({ all = false }: { readonly all?: boolean }) => {
      const { value } = await line.ask((server) => getAnswer("/v1/resources", resourceListSchema, server));
      line.print({ json: value, screen: resourcesScreen(value, all) });
    });
}
