import { exitCodes } from "@ringrift/program/internal";
import { type Command, CommanderError } from "commander";
import { type CommandLine, examples } from "../command-line.ts";

export function addTop(program: Command, line: CommandLine): void {
  program
    .command("top")
    .description("Monitor nodes and GPUs interactively")
    .addHelpText("after", examples("ringrift top"))
    .action(async () => {
      const isTerminal = process.stdin.isTTY && process.stdout.isTTY && process.env.TERM !== "dumb";
      if (!isTerminal)
        throw new CommanderError(
          exitCodes.usage,
          "terminal",
          "ringrift top requires a terminal. Use `ringrift status`, or `ringrift nodes --json` in scripts.",
        );
      const { runTop } = await import("../top/top.ts");
      await runTop(line.servers());
    });
}
