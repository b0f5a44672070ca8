// core: pure
import type { LostWork, UsageClass } from "@ringrift/protocol/internal";

const usageLabels: Readonly<Record<UsageClass, string>> = {
  unknown: "Unknown",
  unavailable: "Unavailable",
  free: "Free",
  hung: "Stuck",
  idle: "Allocated, idle",
  inUse: "In use",
};

/** GPU-hours or a cost, such as `1,204`, `31.5` or `0.04`. A small amount is never shown as 0. */
export function amountText(amount: number): string {
  if (amount > 0 && amount < 0.005) return "<0.01";
  return amount.toLocaleString("en-US", { maximumFractionDigits: amount >= 100 ? 0 : amount >= 10 ? 1 : 2 });
}

export function countedAmount(amount: number, noun: string): string {
  const text = amountText(amount);
  return `${text} ${noun}${text === "1" ? "" : "s"}`;
}

/** The order of tables, and of the chart from bottom to top: allocated GPUs first. */
export const usageOrder: readonly UsageClass[] = ["inUse", "idle", "hung", "unavailable", "free", "unknown"];

/** Only the classes that can apply: a job's GPUs are never free, for example. */
export function jobUsageClasses(hours: Readonly<Record<UsageClass, number>>): readonly UsageClass[] {
  return usageOrder.filter((name) => ["inUse", "idle", "hung"].includes(name) || hours[name] > 0);
}

/** Without a scheduler, a GPU that is allocated but has no process counts as free. */
export function usageLabel(name: UsageClass, notes: readonly { readonly code: string }[]): string {
  const isAmbiguous = name === "free" && notes.some(({ code }) => code === "no_scheduler");
  return isAmbiguous ? "Free or allocated" : usageLabels[name];
}

/** A percentage that is 0% or 100% only if that is exact. */
export function shareText(part: number, whole: number): string {
  if (part <= 0) return "0%";
  if (part >= whole) return "100%";
  const percent = (100 * part) / whole;
  if (percent < 0.1) return "<0.1%";
  return percent > 99.9 ? ">99.9%" : `${percent.toFixed(1)}%`;
}

/** Without a currency, and with 2 decimals below 100. */
export function costText(cost: number): string {
  return cost >= 0.005 && cost < 100 ? cost.toFixed(2) : amountText(cost);
}

/** Lost work in GPU-hours or, with a price, its cost. Jobs without checkpoint marks lost an unknown amount. */
export function lostWorkText(lost: LostWork, price?: number): string {
  const { gpuHours, failedJobs, withoutCheckpoint } = lost;
  if (failedJobs === 0) return "-";
  if (gpuHours === null || (withoutCheckpoint > 0 && gpuHours < 0.005)) return "unknown";
  const amount = price === undefined ? amountText(gpuHours) : costText(gpuHours * price);
  return withoutCheckpoint > 0 ? `at least ${amount}` : amount;
}

/** One job's lost work as a sentence; null if it never failed. */
export function jobLostWorkText(lost: LostWork, price: number | null): string | null {
  if (lost.failedJobs === 0) return null;
  const title = `Lost work in ${lost.failedJobs} ${lost.failedJobs === 1 ? "failure" : "failures"}`;
  if (!lost.gpuHours && lost.withoutCheckpoint > 0) return `${title}: unknown without checkpoint marks.`;
  const cost = price === null ? "" : ` (cost ${lostWorkText(lost, price)})`;
  return `${title}: ${lostWorkText(lost)} of these GPU-hours${cost}.`;
}

/** The period in UTC, in which the ledger's days begin. */
export function periodText(from: number, to: number): string {
  const minute = (at: number): string => new Date(at * 1000).toISOString().slice(0, 16).replace("T", " ");
  const [start, end] = [minute(from), minute(to)];
  return `${start} to ${end.startsWith(start.slice(0, 10)) ? end.slice(11) : end} UTC`;
}

/** The hours or days in which a job has records. */
export function jobPeriodText(usage: {
  readonly from: number;
  readonly to: number;
  readonly stepSeconds: number;
  readonly series: readonly { readonly at: number }[];
}): string {
  const { from, to, stepSeconds, series } = usage;
  const [first, last] = [series[0]?.at ?? from, series.at(-1)?.at ?? to];
  if (stepSeconds < 86_400) return periodText(first, Math.min(to, last + stepSeconds));
  const days = new Set([first, last].map((at) => new Date(at * 1000).toISOString().slice(0, 10)));
  return `${[...days].join(" to ")} UTC`;
}

export const usageHints = {
  losses: "A job's loss can also be part of a fault's.",
  lostWork:
    "Work since the last checkpoint of failed jobs. These hours are already counted in the classes above.",
  checkpoints: "Lost work is unknown for jobs that do not mark checkpoints.",
  offenders:
    "Jobs failed first on these nodes significantly more often than on their peers, over 30 days. This is advice only: drain the node yourself, then validate it.",
  ledgerOnly:
    "Only GPU usage is available for this job. Either no GPU process was observed, or it is no longer in the 30-day job history.",
} as const;
