import { RingRiftError } from "@ringrift/protocol";
import type { Command } from "commander";

/** For `ringrift-drive-health.service`. It runs as root, so it reads no settings. */
export function addSaveDriveHealth(program: Command): void {
  program
    .command("save-drive-health", { hidden: true })
    .description("Collect drive health data for the agent")
    .action(async () => {
      if (process.getuid?.() !== 0)
        throw new RingRiftError("Querying drives requires root.", {
          code: "SERVER_DENIED",
          nextStep: "Use sudo.",
        });
      const { saveDriveSnapshot } = await import("../scan/drive-snapshot.ts");
      await saveDriveSnapshot({
        hostRoot: "/",
        sysRoot: "/sys",
        runRoot: "/run",
        nowSeconds: () => Date.now() / 1000,
      });
    });
}
