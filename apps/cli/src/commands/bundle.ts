import type { Command } from "commander";
import type { BundleFlags } from "../bundle/write-bundle.ts";
import { type CommandLine, examples } from "../command-line.ts";

export function addBundle(program: Command, line: CommandLine): void {
  program
    .command("bundle")
    .summary("Collect a support bundle on this host")
    .description(
      "Write one archive for a vendor ticket or bug report, with this host's serial numbers, versions, logs, fault history and validation results. RingRift's keys and tokens are excluded",
    )
    .option("-o, --output <path>", "New file, existing directory, or - for standard output", ".")
    .option("--skip-bug-report", "Do not run nvidia-bug-report.sh, which can take 10 minutes")
    .addHelpText(
      "after",
      examples(
        "sudo ringrift bundle",
        "ssh gpu-7 sudo ringrift bundle -o - > gpu-7.tar.gz",
        "kubectl exec -n ringrift AGENT_POD -- ringrift bundle -o - > gpu-7.tar.gz",
      ),
    )
    .action(async (flags: BundleFlags) => {
      const { writeBundle } = await import("../bundle/write-bundle.ts");
      await writeBundle(line, flags);
    });
}
