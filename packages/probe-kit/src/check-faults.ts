// core: pure

import { createFault, type Fault, type SignalState } from "@ringrift/protocol";
import {
  faultSeverities,
  type Remedy,
  statusOfFaults,
  withGpuFields,
  worstSignal,
} from "@ringrift/protocol/internal";

/** More summaries than this make no readable reason. The faults themselves are complete. */
const maxSummaries = 3;
const maxEvidenceLength = 500;

/** The fault for something that could not be read. `shortSummary` replaces a summary that would be truncated. */
export function noResult(
  subject: string,
  summary: string,
  remedy?: Remedy,
  shortSummary: string = summary,
): Fault {
  const faultOf = (text: string): Fault => createFault("check_gave_no_result", subject, text, { remedy });
  const whole = faultOf(summary);
  return withWholeText(whole.summary === summary ? whole : faultOf(shortSummary), summary);
}

/** The fault with its summary as evidence too, where that was too long for a summary. */
export function withWholeText(fault: Fault, text: string): Fault {
  return fault.summary === text ? fault : withEvidence(fault, text);
}

/** The state that follows from the faults: the worst of them. Something that gave no result is unknown. */
export function stateOfFaults(faults: readonly Fault[]): SignalState {
  const known = faults.filter(({ kind }) => kind !== "check_gave_no_result");
  const status = statusOfFaults(known);
  return known.length === faults.length ? status : worstSignal([status, "unknown"]);
}

/** The reason that follows from the faults: the summaries of the worst ones. Faults of severity info count only alone. */
export function reasonOfFaults(faults: readonly Fault[]): string {
  const urgent = faults.filter(({ severity }) => severity !== "info");
  const shown = urgent.length > 0 ? urgent : faults;
  const summaries = shown.slice(0, maxSummaries).map(({ summary }) => summary);
  const more = shown.length - summaries.length;
  return [...summaries, ...(more > 0 ? [`and ${more} more`] : [])].join("; ");
}

/** The worst first, and one for each kind and subject: the summary of another one becomes evidence of the first. */
export function distinctFaults(faults: readonly Fault[]): Fault[] {
  const distinct = new Map<string, Fault>();
  for (const fault of [...faults].sort((a, b) => urgency(b) - urgency(a))) {
    const key = faultKey(fault);
    const first = distinct.get(key);
    distinct.set(key, first === undefined ? fault : withEvidence(withGpuFields(first, fault), fault.summary));
  }
  return [...distinct.values()];
}

function urgency({ severity }: Fault): number {
  return faultSeverities.indexOf(severity);
}

/** What makes two faults the same one: kind and subject. */
export function faultKey({ kind, subject }: Fault): string {
  return `${kind} ${subject}`;
}

/** The fault with one more line of evidence. */
export function withEvidence(fault: Fault, line: string): Fault {
  const evidence = fault.evidence === undefined ? line : `${fault.evidence}; ${line}`;
  return { ...fault, evidence: evidence.slice(0, maxEvidenceLength) };
}
