import type { Command } from "commander";

/** For `ringrift-maintenance@.service` and, with `--listen`, the chart's sidecar. */
export function addMaintenanceWorker(program: Command): void {
  program
    .command("maintenance-worker", { hidden: true })
    .description("Run a validation, support bundle or reboot for the agent")
    .option("--listen <socket>", "Accept requests on a Unix socket instead of standard input")
    .action(async ({ listen }: { readonly listen?: string }) => {
      const { serveAgent } = await import("../maintenance/serve-agent.ts");
      await serveAgent(listen);
    });
}
