import type { Command } from "commander";
import { type CommandLine, examples } from "../command-line.ts";
import { scanExitCode } from "../scan/plugin-check.ts";
import { clean } from "../screens/clean-text.ts";
import { scanScreen } from "../screens/scan-screen.ts";

export function addScan(program: Command, line: CommandLine): void {
  program
    .command("scan")
    .summary("Run local health checks without a server")
    .description(
      "Run all health checks once on this host, without a server. Exit codes match `ringrift check`",
    )
    .addHelpText("after", examples("ringrift scan", "ringrift scan --config agent.yaml --json"))
    .action(async () => {
      const config = line.config();
      // Only this verb needs the probes and what names the machine, and they take a while to load.
      const { scanHost } = await import("../scan/scan.ts");
      const scan = clean(await scanHost(config));
      const exitCode = scanExitCode(scan.checks.map((report) => report.state));
      line.print({ json: { schema: "ringrift.scan/1", ...scan, exitCode }, screen: scanScreen(scan) });
      process.exitCode = exitCode;
    });
}
