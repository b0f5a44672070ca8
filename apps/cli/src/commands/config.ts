import { printConfig, printConfigJson } from "@ringrift/config";
import type { Command } from "commander";
import { type CommandLine, examples } from "../command-line.ts";

export function addConfig(program: Command, line: CommandLine): void {
  const config = program
    .command("config")
    .description("show or check the configuration")
    .addHelpText("after", examples("ringrift config print", "ringrift config check --config agent.yaml"));
  config
    .command("print")
    .description("each value with where it came from, secrets masked")
    .action(() => {
      const loaded = line.config();
      process.stdout.write(line.asJson ? printConfigJson(loaded) : printConfig(loaded));
    });
  config
    .command("check")
    .description("check the settings; exit code 78 means a mistake")
    .addHelpText(
      "after",
      [
        "\nIt does not read the files of checks, stages, daemons and rules. These commands do:",
        "  $ ringrift agent config check --config /etc/ringrift/ringrift.yaml",
        "  $ ringrift server config check --config /etc/ringrift/ringrift.yaml",
      ].join("\n"),
    )
    .action(() => {
      line.config(true);
      process.stdout.write("The configuration is good.\n");
    });
}
