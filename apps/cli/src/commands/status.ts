import { RingRiftError, type StatusDocument } from "@ringrift/protocol";
import type { Command } from "commander";
import { getStatus } from "../ask/client.ts";
import type { FirstAnswer } from "../ask/first-answer.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";
import { statusScreen } from "../screens/status-screen.ts";

export function addStatus(program: Command, line: CommandLine): void {
  program
    .command("status")
    .description("Show cluster health and recommended actions")
    .option("--all", "Include the election, the health score and all nodes and daemons")
    .addHelpText("after", examples("ringrift status --server http://10.0.0.1:8790"))
    .action(async ({ all }: { readonly all?: boolean }) => {
      const { value, failed } = await line.ask(getStatus).catch((error: unknown) => localStatus(line, error));
      line.print({ json: value, screen: statusScreen(value, { failed, all: all === true }) });
    });
}

/** A user without credentials can still see the node that they are logged in to. @throws the servers' error otherwise */
async function localStatus(line: CommandLine, error: unknown): Promise<FirstAnswer<StatusDocument>> {
  if (!(error instanceof RingRiftError && error.code === "SERVER_DENIED" && (await line.lacksCredentials())))
    throw error;
  const agent = line.agent();
  const value = await getStatus(agent).catch(() => Promise.reject(error));
  notice("Showing this node only. To see the whole cluster, use sudo or --token-file.");
  return { value, server: agent.server, failed: [] };
}
