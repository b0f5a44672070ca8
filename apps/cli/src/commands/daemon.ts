import { listOption } from "@ringrift/program/internal";
import { daemonAnswerSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { postJson } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { type Answer, type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { stateWord } from "../screens/table.ts";

/** Stopping waits for the daemon's grace, which is longer than other answers take. */
const longestActMs = 120_000;

const acts = [
  ["start", "Start a daemon (or run a scheduled job now) and reset its crash count"],
  ["stop", "Stop a daemon and its child processes until it is started again"],
  ["restart", "Restart a daemon"],
] as const;

interface Options extends LabelOption {
  readonly node?: string;
}

export function addDaemon(program: Command, line: CommandLine): void {
  const daemon = program
    .command("daemon")
    .description("Start, stop or restart a supervised daemon")
    .addHelpText(
      "after",
      `
Without --node or --label, the request goes to the local agent, or to --server.
Exits with code 1 if the daemon is stuck or is not allowed to start.
${examples(
  "ringrift daemon restart trainer --token-file token",
  "ringrift daemon start data_sync --node gpu-7",
)}`,
    );
  for (const [act, description] of acts) {
    daemon
      .command(`${act} <name>`)
      .description(description)
      .addOption(listOption("--node <nodes>", "Nodes that run the daemon (default: this host)"))
      .addOption(labelOption())
      .action(async (name: string, options: Options) => {
        const run = async (node?: string, prefix = ""): Promise<Answer> => {
          const answer = await order(line, `/daemons/${encodeURIComponent(name)}/${act}`, node);
          const { state, reason } = daemonAnswerSchema.parse(answer).daemon;

          // It did what it could; what became of it is not what was asked for.
          if (state === "stuck" || state === "start_refused") process.exitCode = 1;
          return { json: answer, screen: `${prefix}${name}  ${stateWord(state)}  ${reason}` };
        };
        const { node: list, label } = options;
        if (list === undefined && label === undefined) return line.print(await run());
        await forEachNode(line, list === undefined ? [] : [list], { label }, (node, _, { length }) =>
          run(node, length > 1 ? `${node}  ` : ""),
        );
      });
  }
}

async function order(line: CommandLine, act: string, node?: string): Promise<unknown> {
  if (node !== undefined)
    return await line.change((server) => postJson(`/v1/nodes/${encodeURIComponent(node)}${act}`, server));
  const agent = line.agent();
  return await postJson(`/v1${act}`, { ...agent, timeoutMs: Math.max(agent.timeoutMs, longestActMs) });
}
