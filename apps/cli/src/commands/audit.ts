import {
  type AuditEntry,
  type AuditList,
  auditCategories,
  auditListSchema,
} from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { readLimit, readOnce, readTime } from "../option-value.ts";
import { momentText } from "../screens/moment.ts";
import { table, tint } from "../screens/table.ts";

export function addAudit(program: Command, line: CommandLine): void {
  program
    .command("audit")
    .description("List changes, sign-ins and refused requests")
    .option("--since <time>", `Start time: ${momentText}`, readTime("since"))
    .option("--until <time>", "End time, in the same format as --since", readTime("until"))
    .option("--user <name>", "Filter by user or token name", readOnce("user"))
    .addOption(new Option("--category <category>", "Filter by category").choices(auditCategories))
    .option("--search <text>", "Filter by text in the action, user, address or host", readOnce("search"))
    .option(
      "--limit <count>",
      "Maximum number of entries, up to 10000",
      (text) => readLimit(text, 10_000),
      100,
    )
    .addHelpText(
      "after",
      examples("sudo ringrift audit --since 7d --category change", "sudo ringrift audit --search gpu-7"),
    )
    .action(async (options: Readonly<Record<string, string | number>>) => {
      const query = new URLSearchParams(
        Object.entries(options).map(([name, value]): [string, string] => [name, String(value)]),
      );
      const { value } = await line.ask((server) => getAnswer(`/v1/audit?${query}`, auditListSchema, server));
      line.print({ json: value, screen: auditScreen(value) });
    });
}

function auditScreen({ entries, total, warnings }: AuditList): string {
  const cut = `Showing the latest ${entries.length} of ${total} entries. Use --limit, --until or --category to see others.`;
  return [
    entries.length === 0
      ? "No matching audit entries."
      : table(["TIME (UTC)", "USER", "ADDRESS", "ACTION"], entries.toReversed().map(rowOf)),
    ...(total > entries.length ? [cut] : []),
    ...warnings.map((warning) => tint(warning, "warn")),
  ].join("\n");
}

function rowOf({ at, actor, address, summary, outcome }: AuditEntry): readonly string[] {
  const result = outcome === "unknown" ? "outcome unknown" : outcome;
  return [
    new Date(at * 1000).toISOString().slice(0, 19).replace("T", " "),
    actor === null ? "-" : `${actor.name}${actor.via === "proxy" ? " (SSO)" : ""}`,
    address,
    outcome === "succeeded" ? summary : `${tint(`[${result}]`, "warn")} ${summary}`,
  ];
}
