import type { Command } from "commander";
import { type CommandLine, examples } from "../command-line.ts";

export function addDiagnose(program: Command, line: CommandLine): void {
  program
    .command("diagnose")
    .configureHelp({ showGlobalOptions: false })
    .summary("Find out from its logs why a job failed")
    .description(
      "Find out from its logs why a job failed, without a server. The verdict is node, network, storage, job, scheduler or unknown, or none if the logs show no failure. The exit code is 0 for every verdict, and --json prints it for scripts",
    )
    .argument(
      "<file...>",
      "Logs of one job, plain or gzip-compressed, or their directory; - reads standard input",
    )
    .addHelpText(
      "after",
      examples(
        "ringrift diagnose slurm-4242.out",
        "ringrift diagnose logs/rank-*.log --json",
        "ringrift diagnose torchrun-logs/",
        "kubectl logs trainer-0 | ringrift diagnose -",
      ),
    )
    .action(async (files: readonly string[]) => {
      // Only this command needs the rules.
      const { diagnoseFiles } = await import("../diagnose/log-report.ts");
      const { diagnoseScreen } = await import("../screens/diagnose-screen.ts");
      const report = await diagnoseFiles(files);
      line.print({ json: report, screen: diagnoseScreen(report) });
    });
}
