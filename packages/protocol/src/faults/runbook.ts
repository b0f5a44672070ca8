// core: pure
import { durationText } from "../format/duration-text.ts";
import type { CatalogedFault } from "./cataloged-fault.ts";
import { alertAfterSeconds, alertDelaySeconds } from "./fault.ts";
import { catalogEntry, type FaultKind, faultCatalog } from "./fault-catalog.ts";

/**
 * What a person reads when an alert wakes them. Words between backquotes are commands and names.
 */
export interface Runbook {
  readonly title: string;
  readonly parts: readonly { readonly heading: string; readonly text: string }[];
}

/**
 * The runbook of a kind of fault.
 *
 * @example
 * runbookOf("gpu_lost").title; // "GPU lost"
 */
export function runbookOf(kind: FaultKind): Runbook {
  const fault = faultCatalog[kind];
  const { meaning, howToTell, action, explains } = fault;
  const follows = explains === undefined ? [] : [{ heading: "Inhibited alerts", text: followText[explains] }];
  return {
    title: fault.title,
    parts: [
      { heading: "Meaning", text: meaning },
      { heading: "Diagnosis", text: howToTell },
      { heading: "Recommended action", text: action },
      ...procedureParts(fault),
      { heading: "Severity", text: urgencyText(kind, fault) },
      ...follows,
    ],
  };
}

const followText = {
  node: "This alert inhibits all other alerts for the node. While it is firing, the state of the node's components is unknown.",
  nodes: "This alert inhibits the alerts for the individual nodes.",
} as const;

/** The commands for a fault that takes its node out of service, and the notes that go with them. */
export const procedures = {
  repair:
    "Unless the alert is part of a shared incident or asks for an inspection, run `ringrift repair NODE`. It drains the node, waits for its jobs, saves a support bundle, then reboots and validates it. To only stop new jobs, run `ringrift drain NODE --reason TEXT`.",
  drain:
    "Run `ringrift drain NODE --reason TEXT`, and save the evidence with `sudo ringrift bundle` on the node before any reboot. After the fix, run `ringrift validate NODE`, then `ringrift undrain NODE`.",
  inspection: "A reboot can hide this fault, but does not fix it.",
  ticket: "For a vendor ticket, see `ringrift manual incident-guide`.",
  withoutScheduler:
    "Drain with `scontrol update nodename=NODE state=drain reason=TEXT` or `kubectl cordon NODE`. On the node, run `sudo ringrift bundle` before any reboot, and `sudo ringrift validate --local` after the fix.",
} as const;

export function procedureOf({ drainAdvice, rebootMayFix }: CatalogedFault): "repair" | "drain" | null {
  if (drainAdvice !== "drain") return null;
  return rebootMayFix ? "repair" : "drain";
}

function procedureParts(fault: CatalogedFault): Runbook["parts"] {
  const procedure = procedureOf(fault);
  if (procedure === null) return [];
  const caution = fault.needsInspection ? ` ${procedures.inspection}` : "";
  return [
    { heading: "Procedure", text: `${procedures[procedure]}${caution} ${procedures.ticket}` },
    { heading: "Without scheduler access", text: procedures.withoutScheduler },
  ];
}

const needs = {
  critical: "Critical: needs immediate attention.",
  warning: "Warning: needs attention within a week.",
  info: "Info: requires no action and never raises an alert.",
} as const;

function urgencyText(kind: string, fault: CatalogedFault): string {
  const delay = alertDelaySeconds({ ...fault, kind });
  return [
    needs[fault.severity],
    ...looksText(fault),
    ...(delay === null ? [] : [`The alert fires after the fault has persisted for ${durationText(delay)}.`]),
    ...directReportText(kind, fault),
    ...(fault.stopsWork === true
      ? [
          "The node is marked unhealthy as soon as the fault is confirmed. A scheduler can still start jobs on it until it is drained.",
        ]
      : []),
  ].join(" ");
}

/** The sentence about a kind's second, shorter alert delay; empty if it has only one. */
export function directReportText(kind: string, { severity }: CatalogedFault): string[] {
  const condition = catalogEntry(kind)?.directReport;
  if (condition === undefined || severity === "info") return [];
  return [
    `${condition}, no further confirmation is needed and a ${severity} alert fires after ${durationText(alertAfterSeconds[severity])}.`,
  ];
}

/** How its check makes sure. Faults that no check finds have no such time. */
function looksText({ looks = 2, lookAgainSeconds }: CatalogedFault): string[] {
  if (lookAgainSeconds === undefined) return [];
  return [
    `The fault is confirmed after ${looks} consecutive check runs, at most ${durationText(lookAgainSeconds)} apart.`,
  ];
}

/**
 * The name of a fault's alert in Prometheus and Alertmanager: `GpuLost` for `gpu_lost`,
 * `CustomScratch` for `custom:scratch`.
 */
export function alertName(kind: string): string {
  return kind
    .split(/[^a-zA-Z0-9]+/)
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join("");
}
