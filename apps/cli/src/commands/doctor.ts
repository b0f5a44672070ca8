import type { Command } from "commander";
import { configFile } from "../ask/host-settings.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { clean } from "../screens/clean-text.ts";

export function addDoctor(program: Command, line: CommandLine): void {
  program
    .command("doctor")
    .description("check that an agent can run on this host, and say how to fix problems")
    .addHelpText(
      "after",
      `
It reads the agent's settings from /etc/ringrift/ringrift.yaml or --config, and RINGRIFT_..., and asks the servers named there (--server is not asked). It opens a
test connection to each server and closes it again. The cluster does not list this host. --timeout is for each answer.
Run it as root or as the agent's user. A server counts and logs a test connection that it refuses.
Exit code 0: no check failed. Exit code 1: a check failed or gave no result.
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
