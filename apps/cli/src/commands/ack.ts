import { type AlertRow, alertListSchema, causeOf, shellWord } from "@ringrift/protocol";
import type { Command } from "commander";
import { getAnswer, postJson } from "../ask/client.ts";
import { findById } from "../ask/id-prefix.ts";
import { byOption } from "../ask/operator-name.ts";
import { type TokenOption, tokenOption } from "../ask/token-file.ts";
import { type CommandLine, examples } from "../command-line.ts";

interface Options extends TokenOption {
  readonly reason?: string;
  readonly by: string;
  readonly undo?: boolean;
  readonly same?: boolean;
}

export function addAck(program: Command, line: CommandLine): void {
  program
    .command("ack <alerts...>")
    .description("Acknowledge alerts by ID, ID prefix or node")
    .option("--reason <text>", "Comment (one line, up to 200 characters)")
    .addOption(byOption())
    .option("--same", "Include current alerts for the same fault on other nodes")
    .option("--undo", "Remove the acknowledgment")
    .addOption(tokenOption())
    .addHelpText(
      "after",
      examples(
        'ringrift ack k3f9 --reason "new GPU ordered"',
        "ringrift ack gpu-7",
        "ringrift ack k3f9 --same",
        "ringrift ack k3f9 --undo",
      ),
    )
    .action(async (names: readonly string[], { reason, by, undo = false, same, ...options }: Options) => {
      const { alerts } = await openAlerts(line);
      const named = names.flatMap((name) => findOpenAlerts(alerts, name));
      const others = same === true ? sameElsewhere(alerts, named, undo) : [];
      const ids = new Set([...named, ...others].map(({ id }) => id));
      const path = `/v1/alerts/${[...ids].join(",")}/${undo ? "unack" : "ack"}`;
      const answer = await line.change(options, async (server) =>
        alertListSchema.parse(await postJson(path, server, undo ? { by } : { by, reason })),
      );
      const again =
        same === true ? `--same ${names.map(shellWord).join(" ")}` : [...ids].map(shellWord).join(" ");
      line.print({ json: answer, screen: undo ? undoneText(answer.alerts) : doneText(answer.alerts, again) });
    });
}

/** Every open alert, as one server knows them. */
export async function openAlerts(line: CommandLine): Promise<{ readonly alerts: readonly AlertRow[] }> {
  return (await line.ask((server) => getAnswer("/v1/alerts", alertListSchema, server))).value;
}

/** Those of the node with this name, or the one whose id begins so. @throws as `findById` */
function findOpenAlerts(alerts: readonly AlertRow[], name: string): readonly AlertRow[] {
  const ofNode = alerts.filter(({ node }) => node === name);
  return ofNode.length > 0 ? ofNode : [findOpenAlert(alerts, name)];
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

/** The alert whose id begins so. @throws as `findById` */
export function findOpenAlert(alerts: readonly AlertRow[], name: string): AlertRow {
  return findById(alerts, name, "open alert", "ringrift alerts --all");
}

/** @param again What names the same alerts once more. */
function doneText(alerts: readonly AlertRow[], again: string): string {
  const by = alerts[0]?.acknowledged?.by ?? "";
  return [
    `Acknowledged${by === "" ? "" : ` by ${by}`} until resolved:`,
    ...alerts.map(alertText),
    `To undo: ringrift ack --undo ${again}`,
  ].join("\n");
}

function undoneText(alerts: readonly AlertRow[]): string {
  return ["Acknowledgment removed:", ...alerts.map(alertText)].join("\n");
}

function alertText({ id, node, summary }: AlertRow): string {
  return `  ${id}  ${node ?? "cluster"}  ${summary}`;
}
