// core: pure
import type { DatabaseSize, HistoryTable } from "@ringrift/history/internal";

export const mebibyte = 2 ** 20;
/** Kept free for the election state on the same disk: a server that cannot save it does not vote. */
export const reserveBytes: number = 64 * mebibyte;
const minBudgetBytes = 32 * mebibyte;
/** Both write-ahead logs, and the growth between two checks. A fixed amount, so that a peak deletes nothing. */
const walBytes = 12 * mebibyte;
/** The free pages that a file needs in order not to grow. */
const marginBytes = 4 * mebibyte;
/** A rebuild blocks its file for about 1 s per 100 MiB. */
const rebuildBytes = { always: 64 * mebibyte, overBudget: 256 * mebibyte };

const databases = ["history", "usage"] as const;
type Database = (typeof databases)[number];
export type Detail = HistoryTable | "jobUsage";

/** What is dropped, and the days of it that stay. Within a stage, the larger database goes first. */
const stages: readonly Partial<Record<Detail, number>>[] = [
  { nodeMinute: 1, event: 31, jobUsage: 62 },
  { nodeMinute: 1 / 12, nodeHour: 7, event: 8, jobUsage: 8 },
  { nodeHour: 1, event: 0 },
  { clusterMinute: 31 },
];

export interface DiskFacts extends Readonly<Record<Database, DatabaseSize>> {
  readonly settingBytes: number;
  /** Infinity if unknown. */
  readonly volumeBytes: number;
  /** Depends on other programs, so it never causes a deletion. */
  readonly freeBytes: number;
  readonly auditBytes: number;
  /** Unusable databases that were moved aside. */
  readonly badBytes: number;
}

export type BudgetStep =
  | { readonly type: "deleteBadCopy" }
  | { readonly type: "shrink" | "rebuild"; readonly database: Database }
  | { readonly type: "drop"; readonly detail: Detail; readonly keptDays: number };

/** The largest budget for a volume. 5% remain for state files and temporary files. */
export function volumeBudget(volumeBytes: number): number {
  return Math.max(minBudgetBytes, Math.floor(0.95 * volumeBytes) - reserveBytes);
}

export function budgetOf({ settingBytes, volumeBytes }: DiskFacts): number {
  return Math.min(settingBytes, volumeBudget(volumeBytes));
}

/** Space for restoring dropped detail. It ends well below the budget, so that nothing is restored and dropped in turn. */
export function roomOf(facts: DiskFacts): number {
  const used = facts.history.fileBytes + facts.usage.dataBytes + overheadOf(facts);
  return Math.max(0, Math.min(0.9 * budgetOf(facts) - used, facts.freeBytes - 2 * reserveBytes));
}

/** The steps that would help, best first. Take the first one that is possible, and plan again. */
export function planBudget(facts: DiskFacts): readonly BudgetStep[] {
  const sum = (bytes: (size: DatabaseSize) => number): number => bytes(facts.history) + bytes(facts.usage);
  const available = budgetOf(facts) - overheadOf(facts);
  const fileBytes = sum((size) => size.fileBytes);
  if (fileBytes <= available) return rebuilds(facts, rebuildBytes.always);
  if (sum((size) => (size.canShrink ? size.dataBytes : size.fileBytes)) <= available)
    return shrinks(facts, 0);
  const badCopies: BudgetStep[] = facts.badBytes > 0 ? [{ type: "deleteBadCopy" }] : [];
  const lossless = [...shrinks(facts, 2 * marginBytes), ...rebuilds(facts, rebuildBytes.overBudget)];
  if (sum((size) => size.dataBytes) > available)
    return [...lossless, ...badCopies, ...drops(facts, databases, stages)];
  // The data fits, but a file that cannot shrink holds the space. Each file now has to make do with its own pages.
  const isVolumeFull = fileBytes + overheadOf(facts) > volumeBudget(facts.volumeBytes);
  const growing = databases.filter(
    (name) => freePages(facts[name]) < marginBytes && (isVolumeFull || facts[name].dataBytes > available / 4),
  );
  const worthwhile = growing.filter((name) => facts[name].dataBytes > 2 * marginBytes);
  return [...lossless, ...badCopies, ...drops(facts, worthwhile, stages.slice(0, -1))];
}

function overheadOf({ auditBytes, badBytes }: DiskFacts): number {
  return auditBytes + badBytes + walBytes;
}

function freePages({ fileBytes, dataBytes }: DatabaseSize): number {
  return fileBytes - dataBytes;
}

function shrinks(facts: DiskFacts, keptBytes: number): BudgetStep[] {
  return databases
    .filter((name) => facts[name].canShrink && freePages(facts[name]) > keptBytes)
    .map((database) => ({ type: "shrink", database }));
}

function rebuilds(facts: DiskFacts, maxBytes: number): BudgetStep[] {
  const limit = Math.min(maxBytes, (facts.freeBytes - reserveBytes) / 2.1);
  return databases
    .filter((name) => !facts[name].canShrink && facts[name].dataBytes <= limit)
    .map((database) => ({ type: "rebuild", database }));
}

function drops(facts: DiskFacts, from: readonly Database[], allowed: typeof stages): BudgetStep[] {
  const largestFirst = from.toSorted((a, b) => facts[b].dataBytes - facts[a].dataBytes);
  return allowed.flatMap((stage) =>
    largestFirst.flatMap((database) =>
      (Object.entries(stage) as [Detail, number][])
        .filter(([detail]) => (detail === "jobUsage") === (database === "usage"))
        .map(([detail, keptDays]): BudgetStep => ({ type: "drop", detail, keptDays })),
    ),
  );
}
