// core: pure
import type { Fault } from "@ringrift/protocol";
import { clip } from "@ringrift/protocol/internal";
import { distinctFaults, withEvidence } from "../check-faults.ts";

/** So many faults of one kind of part are told one by one. */
const maxSingle = 2;
const maxSummaryLength = 80;

/**
 * One fault in place of many parts that are missing or slow, as after a host was moved or rebuilt.
 * @param what The parts and their trouble, for people: "InfiniBand ports are down or slow".
 */
export function joinPartFaults(faults: readonly Fault[], what: string): readonly Fault[] {
  const [worst] = distinctFaults(faults);
  if (worst === undefined || faults.length <= maxSingle) return faults;
  const names = faults.map(({ subject }) => subject.slice(subject.indexOf(":") + 1)).join(", ");
  const summary = clip(`${faults.length} ${what}: ${names}`, maxSummaryLength);
  const { evidence: _, ...rest } = worst;
  return [withEvidence({ ...rest, subject: "node", summary }, `${names}. ${worst.summary}`)];
}
