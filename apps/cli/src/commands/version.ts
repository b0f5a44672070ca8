import type { Command } from "commander";
import type { CommandLine } from "../command-line.ts";
import { version } from "../version.ts";

export function addVersion(program: Command, line: CommandLine): void {
  program
    .command("version")
    .description("Print the version")
    .action(() => line.print({ json: { schema: "ringrift.version/1", version }, screen: version }));
}
