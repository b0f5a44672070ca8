import {
  amountText,
  costText,
  jobLostWorkText,
  jobPeriodText,
  jobUsageClasses,
  lostWorkText,
  periodText,
  shareText,
  usageHints,
  usageLabel,
  usageOrder,
} from "@ringrift/presentation/internal";
import { counted, type Usage, type UsageAmounts, type UsageRow } from "@ringrift/protocol/internal";
import { arrayScreen } from "./array-screen.ts";
import { nameText } from "./job-screen.ts";
import { numberTable } from "./number-table.ts";
import { tint, wrap } from "./table.ts";

const maxLosses = 5;

/** Lines without a blank one between them. */
type Section = readonly string[];

/** The screen of `ringrift usage`. @param server Base URL of the dashboard. */
export function usageScreen(usage: Usage, server: string, job?: string): string {
  const { from, to, total } = usage;
  const outcomes = usage.array === undefined ? [] : [arrayScreen(usage.array)];
  if (total === null)
    return joined([
      outcomes,
      usage.notes.length > 0
        ? usage.notes.map(({ text }) => wrap(text, 0))
        : ["No GPU usage was recorded in this period."],
    ]);
  const title =
    job === undefined
      ? `GPU usage, ${periodText(from, to)}`
      : `GPU usage of job ${job}, ${jobPeriodText(usage)}`;
  return joined([
    outcomes,
    [wrap(title + priceText(usage), 0)],
    losses(usage, server),
    [classTable(usage, total, job !== undefined)],
    job === undefined ? lostWork(usage) : jobLostWork(usage),
    offenders(usage),
    job === undefined || usage.rows.length > 1 ? groups(usage) : [],
    notes(usage),
    job === undefined ? [hint("For availability and fault rates, add --reliability.")] : [],
  ]);
}

/** The breakdown in `ringrift job ID`. */
export function jobUsageScreen(usage: Usage): string {
  if (usage.total === null) return "";
  return joined([
    [wrap(`GPU usage, ${jobPeriodText(usage)}${priceText(usage)}:`, 0), classTable(usage, usage.total, true)],
    jobLostWork(usage),
    usage.rows.length > 1 && usage.array === undefined ? groups(usage) : [],
    notes(usage),
  ]);
}

/** The screen of `ringrift job ID` for a job that only the usage ledger knows. */
export function ledgerJobScreen(usage: Usage, id: string): string {
  const job = usage.rows.length === 1 ? usage.rows[0]?.job : undefined;
  return joined([
    [
      wrap(job === undefined ? `job ${id}` : `${nameText(job)}, user ${job.user ?? "unknown"}`, 0),
      ...[...usage.losses.map(({ text }) => `${text}.`), usageHints.ledgerOnly].map((text) => wrap(text, 2)),
    ],
    [jobUsageScreen(usage)],
  ]);
}

function joined(sections: readonly Section[]): string {
  return sections.flatMap((lines) => (lines.length === 0 ? [] : [lines.join("\n")])).join("\n\n");
}

function priceText({ price }: Usage): string {
  return price === null ? "" : `, at ${price} per GPU-hour`;
}

function hint(text: string): string {
  return tint(wrap(text, 0), "dim");
}

function losses(usage: Usage, server: string): Section {
  if (usage.losses.length === 0) return [];
  return [
    usage.losses.length > maxLosses
      ? wrap(`${maxLosses} largest losses (more with --json or in the dashboard):`, 0)
      : "Largest losses:",
    ...usage.losses.slice(0, maxLosses).flatMap(({ kind, text, detail, gpuHours, cost, link }) => {
      const facts = [
        // The other sentences already state the amount.
        kind === "idle" || kind === "hung" ? `${amountText(gpuHours)} GPU-hours` : "",
        cost === null ? "" : `cost ${costText(cost)}`,
        detail,
      ].filter(Boolean);
      // A wrapped URL cannot be opened.
      return [
        wrap(text, 2),
        ...(facts.length === 0 ? [] : [tint(wrap(facts.join("; "), 4), "dim")]),
        tint(`    ${server}${link}`, "dim"),
      ];
    }),
    ...(usage.losses.some(({ kind }) => kind === "fault") ? [hint(usageHints.losses)] : []),
  ];
}

function classTable({ price, notes }: Usage, total: UsageAmounts, isJob: boolean): string {
  const row = (label: string, hours: number): readonly string[] => [
    label,
    amountText(hours),
    shareText(hours, total.gpuHours),
    ...(price === null ? [] : [costText(hours * price)]),
  ];
  const classes = isJob ? jobUsageClasses(total.hours) : usageOrder;
  return numberTable(
    ["CLASS", "GPU-HOURS", "SHARE", ...(price === null ? [] : ["COST"])],
    [...classes.map((name) => row(usageLabel(name, notes), total.hours[name])), row("Total", total.gpuHours)],
  );
}

function lostWork({ lostWork: verdicts, price }: Usage): Section {
  if (verdicts.length === 0) return [];
  const isPartial = verdicts.some(({ withoutCheckpoint }) => withoutCheckpoint > 0);
  return [
    "Lost work:",
    numberTable(
      ["VERDICT", "FAILURES", "GPU-HOURS", ...(price === null ? [] : ["COST"])],
      verdicts.map((lost) => [
        lost.verdict,
        amountText(lost.failedJobs),
        lostWorkText(lost),
        ...(price === null ? [] : [lostWorkText(lost, price)]),
      ]),
    ),
    hint(`${usageHints.lostWork}${isPartial ? ` ${usageHints.checkpoints}` : ""}`),
  ];
}

function jobLostWork({ total, price }: Usage): Section {
  const text = total && jobLostWorkText(total.lostWork, price);
  return text === null ? [] : [wrap(text, 0)];
}

function offenders({ repeatOffenders }: Usage): Section {
  if (repeatOffenders.length === 0) return [];
  return [
    "Repeat offenders:",
    ...repeatOffenders.flatMap(({ node, evidence, command }) => [
      wrap(`${node}: ${evidence}`, 2),
      `    $ ${command}`,
    ]),
    hint(usageHints.offenders),
  ];
}

function groups({ by: group, rows, omittedRows, notes }: Usage): Section {
  if (group === null) return [];
  if (rows.length === 0) return [wrap(`No GPU-hours are attributed to a ${group} in this period.`, 0)];
  type Column = readonly [heading: string, cell: (row: UsageRow) => string];
  const all: readonly Column[] = [
    ["USER", ({ job }) => job?.user ?? "-"],
    ["INCIDENTS", ({ incidents }) => (incidents === undefined ? "-" : amountText(incidents))],
    ...usageOrder
      .filter((name) => rows.some(({ hours }) => hours[name] > 0))
      .map(
        (name): Column => [
          name === "idle" ? "IDLE" : usageLabel(name, notes).toUpperCase(),
          ({ hours }) => amountText(hours[name]),
        ],
      ),
    ["TOTAL", ({ gpuHours }) => amountText(gpuHours)],
    ["COST", ({ cost }) => (cost === null ? "-" : costText(cost))],
    ["LOST WORK", (row) => lostWorkText(row.lostWork)],
  ];
  const columns = all.filter(([, cell]) => rows.some((row) => cell(row) !== "-"));
  return [
    wrap(`GPU-hours by ${group}, largest loss first:`, 0),
    numberTable(
      [group.toUpperCase(), ...columns.map(([heading]) => heading)],
      rows.map((row) => [row.job ? nameText(row.job) : row.name, ...columns.map(([, cell]) => cell(row))]),
    ),
    ...(omittedRows === 0
      ? []
      : [
          wrap(
            `${counted(omittedRows, "more row")} omitted. Raise --limit, or export all rows with --csv.`,
            0,
          ),
        ]),
  ];
}

function notes(usage: Usage): Section {
  return usage.notes.map(({ text }) => tint(wrap(`Note: ${text}`, 0), "warn"));
}
