import { printConfig, printConfigJson } from "@ringrift/config";
import type { Command } from "commander";
import { type CommandLine, examples, notice } from "../command-line.ts";

export function addConfig(program: Command, line: CommandLine): void {
  const config = program
    .command("config")
    .description("Print or validate the configuration")
    .addHelpText("after", examples("ringrift config print", "ringrift config check --config agent.yaml"));
  config
    .command("print")
    .description("Print each setting and its source, with secrets masked")
    .action(() => {
      const loaded = line.config();
      process.stdout.write(line.asJson ? printConfigJson(loaded) : printConfig(loaded));
    });
  config
    .command("check")
    .description("Validate the configuration (exit code 78 if invalid)")
    .addHelpText(
      "after",
      [
        "\nTo also validate the checks, stages, daemons, rules, TLS and proxy files, run:",
        "  $ ringrift agent config check --config /etc/ringrift/ringrift.yaml",
        "  $ ringrift server config check --config /etc/ringrift/ringrift.yaml",
      ].join("\n"),
    )
    .action(() => {
      for (const warning of line.config(true).warnings) notice(`warning: ${warning}`);
      process.stdout.write("The configuration is valid.\n");
    });
}
