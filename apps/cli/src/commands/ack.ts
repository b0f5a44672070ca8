import { causeOf } from "@ringrift/presentation/internal";
import { type AlertRow, RingRiftError } from "@ringrift/protocol";
import {
  alertListSchema,
  isGroupAlert,
  isSharedFault,
  selectNodes,
  shellWord,
} from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { alertTargets } from "../ask/alert-targets.ts";
import { postJson } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { assertSelection, targetNodes } from "../ask/node-names.ts";
import { byOption } from "../ask/operator-name.ts";
import { type CommandLine, examples } from "../command-line.ts";

interface Options extends LabelOption {
  readonly reason?: string;
  readonly by: string;
  readonly undo?: boolean;
  readonly same?: boolean;
}

export function addAck(program: Command, line: CommandLine): void {
  program
    .command("ack [alerts...]")
    .addOption(labelOption())
    .description("Acknowledge alerts by ID, ID prefix or node")
    .option("--reason <text>", "Comment (one line, up to 200 characters)")
    .addOption(byOption())
    .option("--same", "Include current alerts for the same fault on other nodes")
    .option("--undo", "Remove the acknowledgement")
    .addHelpText(
      "after",
      examples(
        'ringrift ack k3f9 --reason "new GPU ordered"',
        "ringrift ack gpu-7",
        "ringrift ack k3f9 --same",
        "ringrift ack k3f9 --undo",
      ),
    )
    .action((names: readonly string[], options: Options) => acknowledge(line, names, options));
  program
    .command("unack [alerts...]")
    .addOption(labelOption())
    .description("Remove acknowledgements (same as ack --undo)")
    .addOption(byOption())
    .option("--same", "Include alerts for the same fault that were acknowledged together")
    .addHelpText("after", examples("ringrift unack k3f9"))
    .action((names: readonly string[], options: Options) =>
      acknowledge(line, names, { ...options, undo: true }),
    );
}

async function acknowledge(
  line: CommandLine,
  words: readonly string[],
  { reason, by, undo = false, same, label }: Options,
): Promise<void> {
  assertSelection(words, label, "alerts, nodes");
  const names = label === undefined ? words : await targetNodes(line, words, label);
  const { open: alerts, byId, nodeNames, known } = await alertTargets(line, names);
  const nodes = new Set<string | null>(selectNodes(nodeNames, known));
  const named = [...byId, ...alerts.filter(({ node }) => nodes.has(node)), ...incidentsOn(nodes, alerts)];
  if (named.length === 0)
    throw new RingRiftError(`No open alerts on ${label ?? names.join(" ")}.`, { code: "ID_UNKNOWN" });
  const others = same === true ? sameElsewhere(alerts, named, undo) : [];
  const ids = new Set([...named, ...others].map(({ id }) => id));
  const path = `/v1/alerts/${[...ids].join(",")}/${undo ? "unack" : "ack"}`;
  const answer = await line.change(async (server) =>
    alertListSchema.parse(await postJson(path, server, undo ? { by } : { by, reason })),
  );
  const again =
    same === true ? `--same ${names.map(shellWord).join(" ")}` : [...ids].map(shellWord).join(" ");
  line.print({ json: answer, screen: undo ? undoneText(answer.alerts) : doneText(answer.alerts, again) });
}

/** The shared incidents whose members are all among these nodes. */
function incidentsOn(nodes: ReadonlySet<string | null>, alerts: readonly AlertRow[]): readonly AlertRow[] {
  const byParent = Map.groupBy(alerts, ({ explainedBy }) => explainedBy);
  return alerts.filter(
    (alert) => isSharedFault(alert) && byParent.get(alert.id)?.every(({ node }) => nodes.has(node)),
  );
}

/** Alerts of other nodes with the same cause that nobody has answered; to undo it, those that were answered together. */
function sameElsewhere(
  alerts: readonly AlertRow[],
  named: readonly AlertRow[],
  undo: boolean,
): readonly AlertRow[] {
  const causes = new Set(named.map(causeOf));
  const times = new Set(undo ? named.map(({ acknowledged }) => acknowledged?.at) : [undefined]);
  return alerts.filter(
    (alert) => alert.node !== null && times.has(alert.acknowledged?.at) && causes.has(causeOf(alert)),
  );
}

/** @param again What names the same alerts once more. */
function doneText(alerts: readonly AlertRow[], again: string): string {
  const by = alerts[0]?.acknowledged?.by ?? "";
  const hasMembers = alerts
    .filter(isGroupAlert)
    .some(({ id }) => alerts.some(({ explainedBy }) => explainedBy === id));
  return [
    `Acknowledged${by === "" ? "" : ` by ${by}`} until resolved or worse:`,
    ...alerts.map(alertText),
    ...(hasMembers ? ["Acknowledging an incident covers its members only until it ends."] : []),
    `To undo: ringrift ack --undo ${again}`,
  ].join("\n");
}

function undoneText(alerts: readonly AlertRow[]): string {
  return ["Acknowledgement removed:", ...alerts.map(alertText)].join("\n");
}

function alertText({ id, node, summary }: AlertRow): string {
  return `  ${id}  ${node ?? "cluster"}  ${summary}`;
}
