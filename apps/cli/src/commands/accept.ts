import { acceptAnswerSchema } from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { postJson } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";

/** The servers agree within 5 s, and wait 5 s for the agent. */
const longestAnswerMs = 15_000;

export function addAccept(program: Command, line: CommandLine): void {
  program
    .command("accept [nodes...]")
    .addOption(labelOption())
    .summary("Set a node's current hardware as its baseline")
    .description(
      "Set a node's current hardware (GPUs, ports, drives) as its baseline, clearing faults for missing components, differences from peers and failed validations",
    )
    .addHelpText("after", examples("ringrift accept gpu-7 --token-file token"))
    .action((nodes: readonly string[], { label }: LabelOption) =>
      forEachNode(line, nodes, { label }, async (id) => {
        const timeoutMs = Math.max(line.timeoutMs, longestAnswerMs);
        const path = `/v1/nodes/${encodeURIComponent(id)}/accept`;
        const answer = await line.change(async (server) =>
          acceptAnswerSchema.parse(await postJson(path, { ...server, timeoutMs }, {})),
        );
        const screen = answer.confirmed
          ? `Updated the hardware baseline of ${answer.node}. Missing components, differences from peers and failed validations are no longer reported as faults.`
          : `Baseline update saved, but ${answer.node} has not confirmed it yet. It is applied once the agent is connected.`;
        return { json: answer, screen };
      }),
    );
}
