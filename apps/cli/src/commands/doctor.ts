import type { Command } from "commander";
import { configFile } from "../ask/host-settings.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { clean } from "../screens/clean-text.ts";

export function addDoctor(program: Command, line: CommandLine): void {
  program
    .command("doctor")
    .description("Diagnose agent setup problems on this host")
    .addHelpText(
      "after",
      `
Reads the agent configuration from /etc/ringrift/ringrift.yaml (or --config) and
RINGRIFT_* variables, then tests the connection to each configured server, or to
--server, without joining the cluster. --timeout applies to each request.
Servers count and log rejected test connections.
Run as root or as the agent's user. Exits with code 1 if a check fails or is
inconclusive.
${examples("ringrift doctor --config agent.yaml", "sudo -u ringrift ringrift doctor --json")}`,
    )
    .action(async () => {
      // Only this verb needs the mesh and, as scan does, the probes.
      const { examineHost } = await import("../doctor/doctor.ts");
      const { doctorScreen } = await import("../doctor/doctor-screen.ts");
      const { doctorExitCode } = await import("../doctor/finding.ts");
      const diagnosis = clean(
        await examineHost({
          flags: { ...line.flags, config: configFile(line.flags.config) },
          server: program.opts().server,
          env: process.env,
          version: program.version() ?? "",
          timeoutMs: line.timeoutMs,
        }),
      );
      const exitCode = doctorExitCode(diagnosis.findings);
      line.print({
        json: { schema: "ringrift.doctor/1", ...diagnosis, exitCode },
        screen: doctorScreen(diagnosis),
      });
      process.exitCode = exitCode;
    });
}
