import type { Fault, Reading } from "@ringrift/protocol";
import { catalogEntry, clip, remedyText } from "@ringrift/protocol/internal";
import { drainAdviceOf } from "@ringrift/protocol/test-kit";
import { expect } from "vitest";
import { type Check, type Clock, probeOf } from "./check.ts";
import type { Probe, ProbeOutcome } from "./probe.ts";

/** What any check may report. */
const commonKinds: readonly string[] = ["check_gave_no_result", "report_cut"];

/** The check on a host. The test fails once it brings a fault or a reading that its own file does not name. */
export function startCheck<Needs>(check: Check<Needs>, host: NoInfer<Needs> & Clock): Probe {
  const probe = probeOf(check, host);
  const seen = <Outcome extends ProbeOutcome | null>(outcome: Outcome): Outcome => {
    if (outcome !== null)
      expect.soft(undeclared(check, outcome.faults, outcome.report.readings), check.name).toEqual([]);
    for (const fault of outcome?.faults ?? []) expectTypedRemedy(fault);
    return outcome;
  };
  const { run, poll } = probe;
  return {
    ...probe,
    run: (signal) => run(signal).then(seen),
    ...(poll === undefined ? {} : { poll: () => poll().then(seen) }),
  };
}

/** Fails the test if the remedy must be parsed from the action, or disagrees with it. */
export function expectTypedRemedy(fault: Fault): void {
  const { kind, action, remedy = catalogEntry(kind)?.remedy } = fault;
  if (remedy !== undefined) expect.soft(action, kind).toBe(clip(remedyText(remedy), 500));
  // Events have only the action, so it must agree with the field.
  expect.soft(drainAdviceOf({ action }), action).toBe(drainAdviceOf(fault));
}

/** The kinds of faults, and the readings with their labels, that a check brings and does not name. */
export function undeclared(
  check: Pick<Check<never>, "faults" | "readings">,
  faults: readonly Fault[],
  readings: readonly (Pick<Reading, "name"> & Partial<Pick<Reading, "labels">>)[],
): string[] {
  const shape = (name: string, labels: readonly string[]): string => `${name}{${labels.toSorted()}}`;
  const named = [
    ...commonKinds,
    ...check.faults,
    ...check.readings.map((one) => shape(one.name, one.labels)),
  ];
  const brought = [
    ...faults.map(({ kind }) => kind),
    ...readings.map(({ name, labels = {} }) => shape(name, Object.keys(labels))),
  ];
  return [...new Set(brought)].filter((one) => !named.includes(one));
}
