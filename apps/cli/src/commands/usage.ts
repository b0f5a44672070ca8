import { periodText } from "@ringrift/presentation/internal";
import { exitCodes } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import {
  priceFormat,
  type ReliabilityGrouping,
  readPrice,
  reliabilityGroupings,
  type Usage,
  type UsageGrouping,
  usageGroupings,
} from "@ringrift/protocol/internal";
import { type Command, CommanderError, Option } from "commander";
import { getCsv } from "../ask/client.ts";
import { type FirstAnswer, firstAnswer } from "../ask/first-answer.ts";
import { fetchReliability, fetchUsage, type UsageQuery, usageParameters } from "../ask/usage.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";
import { badValue, readLimit, readOnce, readTime } from "../option-value.ts";
import { cleanText } from "../screens/clean-text.ts";
import { momentText } from "../screens/moment.ts";
import { reliabilityScreen } from "../screens/reliability-screen.ts";
import { usageScreen } from "../screens/usage-screen.ts";

interface Options {
  readonly since?: number;
  readonly until?: number;
  readonly by?: UsageGrouping | ReliabilityGrouping;
  readonly reliability?: boolean;
  readonly job?: string;
  readonly price?: number;
  readonly limit?: number;
  readonly csv?: boolean;
}

const terminalRows = 20;
const maxRows = 1000;
const exportTimeoutMs = 120_000;

export function addUsage(program: Command, line: CommandLine): void {
  program
    .command("usage")
    .description("Report GPU-hours, losses, cost and reliability")
    .option(
      "--reliability",
      "Report availability, fault rates, times to return to service and job interruptions",
    )
    .option(
      "--since <time>",
      `Start time: ${momentText} (default: 7 days before the end, 30 with --reliability, or all records with --job)`,
      readTime("since"),
    )
    .option("--until <time>", "End time, in the same format as --since", readTime("until"))
    .addOption(
      new Option("--by <group>", "Add a table per group; rack and model imply --reliability").choices([
        ...new Set([...usageGroupings, ...reliabilityGroupings]),
      ]),
    )
    .option("--job <job>", "Report on a single job", readOnce("job"))
    .option(
      "--price <number>",
      "Price per GPU-hour, in any currency (default: the server's gpuHourPrice)",
      readPriceOption,
    )
    .option(
      "--limit <count>",
      `Maximum number of rows, up to ${maxRows} (default: ${terminalRows} on a terminal, otherwise ${maxRows})`,
      (text) => readLimit(text, maxRows),
    )
    .option("--csv", "Export all rows as CSV; without --by, the time series")
    .addHelpText(
      "after",
      examples(
        "ringrift usage",
        "ringrift usage --since 30d --by user --price 2.50",
        "ringrift usage --reliability --since 2026-12-01Z --until 2027-01-01Z --by rack",
        "ringrift usage --since 2026-11-01Z --until 2026-12-01Z --by job --csv > november.csv",
      ),
    )
    .action(async (options: Options) => {
      const isReliability = options.reliability === true || options.by === "rack" || options.by === "model";
      const conflict =
        (isReliability ? reliabilityConflict(options) : null) ?? conflictOf(options, line.asJson);
      if (conflict !== null) throw new CommanderError(exitCodes.usage, "usage", conflict);
      const limit = options.limit ?? (line.isShort ? terminalRows : maxRows);
      await (isReliability ? printReliability : printUsage)(line, { ...options, limit });
    });
}

async function printUsage(
  line: CommandLine,
  { since, until, by, job, price, csv, limit }: Options,
): Promise<void> {
  const query = { from: since, to: until, job, price };
  const report = await fetchUsage(line, csv ? query : { ...query, by, limit });
  const { value, server } = report;
  if (job !== undefined && value.total === null && value.array === undefined)
    throw new RingRiftError(
      `No GPU usage was recorded for job ${job}${since === undefined && until === undefined ? "" : " in this period"}.`,
      {
        code: "JOB_UNKNOWN",
        nextStep: "List jobs with: ringrift usage --by job",
      },
    );
  if (csv) await printCsv(line, report, { ...query, by });
  else line.print({ json: value, screen: usageScreen(value, server, job) });
}

async function printReliability(line: CommandLine, { since, until, by, limit }: Options): Promise<void> {
  const { value } = await fetchReliability(line, { from: since, to: until, limit });
  const group = reliabilityGroupings.find((each) => each === by) ?? "fault";
  line.print({ json: value, screen: reliabilityScreen(value, group) });
}

function reliabilityConflict(options: Options): string | null {
  const unsupported = (["job", "price", "csv"] as const).find((name) => options[name] !== undefined);
  if (unsupported !== undefined) return `The reliability report does not support --${unsupported}.`;
  return reliabilityGroupings.some((each) => each === (options.by ?? each))
    ? null
    : `The reliability report cannot be grouped by ${options.by}: expected fault, rack, model or node.`;
}

function conflictOf({ since, until, by = "job", job, csv, limit }: Options, asJson: boolean): string | null {
  if (csv && asJson) return "--csv and --json cannot be used together.";
  if (csv && limit !== undefined) return "--csv exports all rows and cannot be used with --limit.";
  if (job?.trim() === "") return "--job must not be empty.";
  if (job !== undefined && by !== "job") return `--job and --by ${by} cannot be used together.`;
  if (since === undefined) return null;
  if (since > Date.now() / 1000) return "--since must be in the past.";
  return until !== undefined && since >= until ? "--since must be earlier than --until." : null;
}

function readPriceOption(text: string): number {
  const price = readPrice(text);
  if (price !== null) return price;
  throw badValue("price", text, priceFormat);
}

/** Queries only the server of the report. Failing over after a second would start a large export on all of them. */
async function printCsv(line: CommandLine, report: FirstAnswer<Usage>, query: UsageQuery): Promise<void> {
  const timeoutMs = Math.max(line.timeoutMs, exportTimeoutMs);
  const { value: csv } = await firstAnswer(
    line.servers().filter(({ server }) => server === report.server),
    (server) => getCsv(`/v1/usage.csv?${usageParameters(query)}`, { ...server, timeoutMs }),
  );
  process.stdout.write(process.stdout.isTTY ? csv.split(/\r?\n/).map(cleanText).join("\n") : csv);
  notice(`Period: ${periodText(report.value.from, report.value.to)}`);
  for (const { text } of report.value.notes) notice(`Note: ${text}`);
}
