// core: pure

import type { MetricFamily } from "@ringrift/metrics";
import { gauge, perLabelValue } from "@ringrift/metrics/internal";
import type { CheckReport } from "@ringrift/protocol";
import { bytesText } from "@ringrift/rules/internal";
import type { Detail } from "./budget-plan.ts";
import type { StoredBytes } from "./data-volume.ts";

export interface BudgetStatus {
  readonly measuredAt: number;
  readonly budgetBytes: number;
  readonly isLimitedByVolume: boolean;
  readonly stored: StoredBytes;
  /** Up to which Unix timestamp each kind of detail is missing. */
  readonly dropped: ReadonlyMap<Detail, number>;
}

export const details: Readonly<Record<Detail, { name: string; label: string; retainedDays: number }>> = {
  nodeMinute: { name: "1-minute node metrics", label: "node_minutes", retainedDays: 7 },
  nodeHour: { name: "1-hour node metrics", label: "node_hours", retainedDays: 30 },
  event: { name: "events and ended jobs", label: "events", retainedDays: 365 },
  jobUsage: { name: "per-job GPU usage", label: "job_usage", retainedDays: 400 },
  clusterMinute: { name: "cluster metrics", label: "cluster_metrics", retainedDays: 365 },
};

/** Omits what would have expired by now anyway. */
export function withinRetention(
  dropped: Partial<Record<Detail, number | undefined>>,
  now: number,
): BudgetStatus["dropped"] {
  const all = (Object.keys(details) as Detail[]).map((detail) => [detail, dropped[detail] ?? 0] as const);
  return new Map(all.filter(([detail, until]) => until > now - details[detail].retainedDays * 86_400));
}

export function budgetAdvice({ budgetBytes, isLimitedByVolume }: BudgetStatus): string {
  const fix = isLimitedByVolume ? "enlarge the server's volume" : "raise diskBudget";
  return `To keep more than ${bytesText(budgetBytes)}, ${fix}. See \`ringrift manual retention\`.`;
}

/** What a response lacks that starts at `since`. Undefined if nothing. */
export function droppedNote(
  status: BudgetStatus | null,
  kinds: readonly Detail[],
  since: number,
): string | undefined {
  const parts = [...(status?.dropped ?? [])]
    .filter(([detail, until]) => kinds.includes(detail) && since <= until)
    .map(
      ([detail, until]) =>
        `${details[detail].name} up to ${new Date(until * 1000).toISOString().slice(0, 16)}Z`,
    );
  return parts.length === 0
    ? undefined
    : `To stay within its disk budget, this server dropped ${parts.join(", ")}.`;
}

/** It has no fault, because a budget at work is no reason to notify anybody. */
export function budgetCheck(status: BudgetStatus): CheckReport {
  const { budgetBytes, stored, dropped } = status;
  const usedBytes = Object.values(stored).reduce((a, b) => a + b);
  const use = `History, usage and audit log take ${bytesText(usedBytes)} of ${bytesText(budgetBytes)}.`;
  const note = droppedNote(status, [...dropped.keys()], 0);
  const isTight = note !== undefined || usedBytes > budgetBytes;
  return {
    check: "disk-budget",
    state: isTight ? "degraded" : "healthy",
    reason: [use, note, isTight && budgetAdvice(status)].filter(Boolean).join(" "),
    details: { budgetBytes, usedBytes },
    readings: [],
    observedAt: status.measuredAt,
    durationSeconds: 0,
  };
}

export function budgetFamilies(status: BudgetStatus | null): MetricFamily[] {
  const dropped = [...(status?.dropped ?? [])];
  return [
    gauge(
      "ringrift_storage_budget_bytes",
      "Disk budget of this server for history, usage and the audit log.",
      status?.budgetBytes ?? null,
    ),
    gauge(
      "ringrift_storage_used_bytes",
      "Size of the files that count toward the disk budget.",
      perLabelValue("data", status?.stored ?? {}),
    ),
    gauge(
      "ringrift_storage_dropped_until_timestamp_seconds",
      "Time up to which detail was dropped to stay within the disk budget. Absent if none was.",
      dropped.map(([detail, value]) => ({ labels: { detail: details[detail].label }, value })),
    ),
  ];
}
