import { type CliConfig, ConfigError, printConfig, printConfigJson } from "@ringrift/config";
import { RingRiftError } from "@ringrift/protocol";
import type { Command } from "commander";
import { configFile } from "../ask/host-settings.ts";
import { importBeside } from "../beside.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";

interface Installer {
  checkConfig(file: string | undefined): Promise<Record<"paths" | "warnings", readonly string[]>>;
}

export function addConfig(program: Command, line: CommandLine): void {
  const config = program
    .command("config")
    .description("Print or validate the configuration")
    .addHelpText("after", examples("ringrift config print", "sudo ringrift config check"));
  config
    .command("print")
    .description("Print each setting and its source, with secrets masked")
    .action(() => {
      const loaded = line.config();
      process.stdout.write(line.asJson ? printConfigJson(loaded) : printConfig(loaded));
    });
  config
    .command("check")
    .description(
      "Validate the configuration and every file that this host's services load (exit code 78 if invalid)",
    )
    .addHelpText(
      "after",
      examples("sudo ringrift config check", "ringrift config check --config server.yaml"),
    )
    .action(async () => {
      const settings = withPermissionHint(() => line.config(true));
      const { checkConfig } = await importBeside<Installer>("./up.js");
      const { paths, warnings } = await checkConfig(
        configFile(line.flags.config) ?? process.env.RINGRIFT_CONFIG,
      );
      for (const warning of new Set([...settings.warnings, ...warnings])) notice(`warning: ${warning}`);
      process.stdout.write(
        [...paths.map((path) => `Checked ${path}`), "The configuration is valid.\n"].join("\n"),
      );
    });
}

/** Only root and the service user can read the keys of an installed host. */
function withPermissionHint(load: () => CliConfig): CliConfig {
  try {
    return load();
  } catch (error) {
    const isDenied =
      error instanceof ConfigError && error.problems.some(({ kind }) => kind === "unreadable_secret");
    if (!isDenied || process.getuid?.() === 0) throw error;
    throw new RingRiftError(error.message, {
      code: error.code,
      nextStep: "If these files exist, run this command with sudo.",
    });
  }
}
