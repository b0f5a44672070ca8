// core: pure

import type { JobOwner } from "@ringrift/protocol";
import {
  jobText,
  type LostWork,
  singleJobId,
  type UsageAmounts,
  type UsageGrouping,
  type UsageRow,
  usageClasses,
} from "@ringrift/protocol/internal";
import { shownFaultName } from "../ledger/fault-names.ts";
import { type Amounts, gpuSeconds, overflowKey, type Row } from "../ledger/rows.ts";

export interface ReportContext {
  readonly price: number | null;
  /** False for a node that has departed or is retired. */
  readonly hasNode: (id: string) => boolean;
}

export function toHours(seconds: number): number {
  return Math.round(seconds / 0.36) / 10_000;
}

export function costOf(seconds: number, price: number | null): number | null {
  return price === null ? null : Math.round((seconds / 36) * price) / 100;
}

export function lostWorkOf({ lost, failed, unmarked }: Amounts): LostWork {
  return {
    gpuHours: failed > 0 && unmarked === failed ? null : toHours(lost),
    failedJobs: failed,
    withoutCheckpoint: unmarked,
  };
}

export function amountsOf(amounts: Amounts, price: number | null): UsageAmounts {
  const hours = Object.fromEntries(
    usageClasses.map((name) => [name, toHours(amounts[name])]),
  ) as UsageAmounts["hours"];
  const seconds = gpuSeconds(amounts);
  return { hours, gpuHours: toHours(seconds), cost: costOf(seconds, price), lostWork: lostWorkOf(amounts) };
}

/** A fault has no time in use, so its lost work is in none of its classes. */
export function faultSeconds({ unavailable, hung, lost }: Amounts): number {
  return unavailable + hung + lost;
}

/** Negative if a fault of an earlier period got its diagnosis in this one. */
export function incidentsOf({ incidents }: Amounts): number {
  return Math.max(0, incidents);
}

export function nodeLink(id: string): string {
  return `/#/nodes/${encodeURIComponent(id.toWellFormed())}`;
}

export function rowOf(by: UsageGrouping, row: Row, { price, hasNode }: ReportContext): UsageRow {
  const { key, label } = row;
  const plain = { name: key, link: null, ...amountsOf(row, price) };
  if (key === overflowKey) return { ...plain, name: `(other ${by}s)` };
  if (by === "fault")
    return {
      ...plain,
      name: shownFaultName(key),
      incidents: incidentsOf(row),
      gpuHours: toHours(faultSeconds(row)),
      cost: costOf(faultSeconds(row), price),
    };
  if (by !== "job") return { ...plain, link: by === "node" && hasNode(key) ? nodeLink(key) : null };
  const job: JobOwner = JSON.parse(label);
  return {
    ...plain,
    name: jobText(job),
    job,
    link: job.id === "" ? null : `/#/jobs/${encodeURIComponent(singleJobId(job).toWellFormed())}`,
  };
}
