import { resourceListSchema } from "@ringrift/protocol";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { resourcesScreen } from "../screens/resources-screen.ts";

export function addResources(program: Command, line: CommandLine): void {
  program
    .command("resources")
    .description("GPUs, cores and memory: how much there is, what of it is idle, and which nodes idle")
    .option("--all", "every group and every node")
    .addHelpText("after", examples("ringrift resources", "ringrift resources --json"))
    .action(async ({ all = false }: { readonly all?: boolean }) => {
      const { value } = await line.ask((server) => getAnswer("/v1/resources", resourceListSchema, server));
      line.print({ json: value, screen: resourcesScreen(value, all) });
    });
}
