import type { Command } from "commander";
import { type CommandLine, examples } from "../command-line.ts";

export function addValidate(program: Command, line: CommandLine): void {
  program
    .command("validate")
    .summary("Test idle nodes under load")
    .description(
      "Test an idle node under load with DCGM, NCCL and site tests. Exit codes: 0 passed, 2 failed, 3 could not test",
    )
    .requiredOption("--local", "Test this host without a server; requires root")
    .option("--assume-drained", "With --local, proceed if the drain cannot be verified, as in Kubernetes")
    .addHelpText("after", examples("sudo ringrift validate --local"))
    .action(async ({ assumeDrained = false }: { readonly assumeDrained?: boolean }) => {
      // Only this command needs the tests, and they take a while to load.
      const { validateLocally } = await import("../validate/local-validation.ts");
      await validateLocally(line, assumeDrained);
    });
}
