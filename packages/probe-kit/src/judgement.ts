// core: pure

import type { MonitoredSource } from "@ringrift/presentation/internal";
import {
  type CheckReport,
  createFault,
  type Fault,
  type Reading,
  type SignalState,
} from "@ringrift/protocol";
import { adviceOf, clip, maxReadingsPerCheck, type Remedy } from "@ringrift/protocol/internal";
import { distinctFaults, noResult, reasonOfFaults, stateOfFaults } from "./check-faults.ts";

/** Whether a check had access to a source that needs privileges or the host's namespaces. */
export interface SourceAccess {
  readonly source: MonitoredSource;
  /** Subject of the "no result" fault that lack of access causes; `check:NAME` for the whole check. */
  readonly subject: string;
  readonly isReadable: boolean;
}

/** What a pure judge says of what was read. State and reason of the check follow from it. */
export interface Judgement {
  /** What is wrong, one for each thing; empty where nothing is. */
  readonly faults: readonly Fault[];
  /** One sentence for a check without faults: "8 GPUs found", or why nothing could be read. */
  readonly reason: string;
  /** `reason` without quoted command output, for a summary that would otherwise be truncated. */
  readonly shortReason?: string;
  /** Where something could not be read, or does not exist on this host. */
  readonly absence?: "unknown" | "not_applicable";
  /** What to do where `absence` is unknown, instead of the catalog's remedy. */
  readonly remedy?: Remedy;
  /** The same as text, for user-defined probes. Built-in checks give `remedy`. */
  readonly action?: string;
  readonly drainAdvice?: Fault["drainAdvice"];
  /**
   * Where `absence` is unknown: the check whose own fault gives the reason, so that people read it
   * once.
   */
  readonly reportedBy?: string;
  /** The privileged sources that the check tried to read. */
  readonly accesses?: readonly SourceAccess[];
  readonly details?: Readonly<Record<string, unknown>>;
  readonly measures?: readonly Measure[];
}

/** A value without its time and source; null with `absence` where there is none. */
export interface Measure {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number | null;
  readonly absence?: "unknown" | "not_applicable";
  /** Where it is older than its report, seconds since 1970. */
  readonly observedAt?: number;
}

/** What a check found: its report, and what is wrong. */
export interface Finding {
  readonly report: CheckReport;
  readonly faults: readonly Fault[];
}

const maxLabelLength = 200;
const maxSourceLength = 100;
const maxTextLength = 1000;
const noLabels: Reading["labels"] = {};

/**
 * The judgement with time, source and duration, as the check reports it. Surplus readings are
 * dropped and counted.
 */
export function toFinding(
  check: string,
  reads: string,
  judgement: Judgement,
  observedAt: number,
  startedAt: number,
): Finding {
  const measures = judgement.measures ?? [];
  const kept = measures.slice(0, maxReadingsPerCheck);
  const dropped = measures.length - kept.length;
  const { faults, state, reason } = conclude(check, judgement);
  const source = sourceOf(reads);
  return {
    faults: dropped > 0 ? [...faults, readingsCut(check, dropped)] : faults,
    report: {
      check,
      state,
      reason: clip(reason, maxTextLength),
      details: { ...judgement.details, ...(dropped > 0 ? { readingsDropped: dropped } : {}) },
      readings: kept.map((measure) => toReading(measure, source, observedAt)),
      observedAt,
      durationSeconds: Math.max(0, observedAt - startedAt),
    },
  };
}

function readingsCut(check: string, dropped: number): Fault {
  const summary = `Check ${check} exceeded the report size limit: ${dropped} metrics dropped`;
  return createFault("report_cut", `check:${check}`, summary);
}

/** What follows from a judgement: all faults, the state and the reason. */
export function conclude(
  check: string,
  {
    faults: found,
    reason,
    shortReason = reason,
    absence,
    remedy,
    action,
    drainAdvice,
    reportedBy,
  }: Judgement,
): { readonly faults: readonly Fault[]; readonly state: SignalState; readonly reason: string } {
  const known = distinctFaults(found);
  if (absence === "unknown" && reportedBy === undefined) {
    const summary = (why: string): string => `Check ${check} unavailable: ${why}`;
    const fault = noResult(`check:${check}`, summary(reason), remedy, summary(shortReason));
    const text = remedy === undefined && action !== undefined && { action, drainAdvice };
    const own = text && adviceOf(createFault("check_gave_no_result", fault.subject, "", text));
    const faults = [...known, { ...fault, ...own }];
    return {
      faults,
      state: stateOfFaults(faults),
      reason: known.length > 0 ? reasonOfFaults(faults) : reason,
    };
  }
  if (known.length > 0) return { faults: known, state: stateOfFaults(known), reason: reasonOfFaults(known) };
  const pointer = reportedBy === undefined ? "" : `; see the ${reportedBy} check`;
  return { faults: [], state: absence ?? "healthy", reason: reason + pointer };
}

/** The part of a probe's `reads` before its explanation. */
function sourceOf(reads: string): string {
  return clip(reads.split(":", 1)[0] ?? "", maxSourceLength);
}

function toReading(measure: Measure, source: string, reportedAt: number): Reading {
  const { name, value, absence = "unknown", observedAt = reportedAt } = measure;
  const labels = clipLabels(measure.labels ?? noLabels);
  return value !== null && Number.isFinite(value)
    ? { name, labels, source, observedAt, value }
    : { name, labels, source, observedAt, value: null, absence };
}

/** The same object where all are short enough: many readings share one. */
function clipLabels(labels: Reading["labels"]): Reading["labels"] {
  if (!Object.values(labels).some(isTooLong)) return labels;
  return Object.fromEntries(Object.entries(labels).map(([key, text]) => [key, clip(text, maxLabelLength)]));
}

function isTooLong(label: string): boolean {
  return label.length > maxLabelLength;
}

/** A ratio as people read it: `0.913` is `91%`. */
export function percent(ratio: number): string {
  const value = ratio * 100;
  return `${value > 0 && value < 10 ? value.toFixed(1) : Math.round(value)}%`;
}

const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"] as const;

/** Bytes as people read them: `1073741824` is `1.0 GiB`. */
export function byteText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${unit === 0 ? value : value.toFixed(1)} ${units[unit] ?? "B"}`;
}
