// core: pure
import type { FaultSeverity } from "./fault-severity.ts";

/** What the catalogue says of one kind of fault. */
export interface CatalogedFault {
  /** Runbook title, if the one derived from the kind is unclear. */
  readonly title?: string;
  readonly severity: FaultSeverity;
  /** What it means, for its runbook. */
  readonly meaning: string;
  /** How a person confirms it within a minute. Capitals stand for names: NODE, MOUNT, PORT. */
  readonly howToTell: string;
  /** What a person should do, unless the check knows better. */
  readonly action: string;
  /** Belongs to `action`: a check that replaces the action also states its own drain advice. */
  readonly drainAdvice?: "drain" | "keep_drained";
  /** The remedy is a reboot or a GPU reset, so `ringrift repair` is recommended. */
  readonly rebootMayFix?: boolean;
  /** A reboot can clear the evidence, but only an inspection, a replacement or fsck fixes the cause. */
  readonly needsInspection?: boolean;
  /** The node takes no work at once; other critical faults must last for three checks. */
  readonly stopsWork?: boolean;
  /** How many looks in a row must see it: 2 unless given, 1 where the first one proves it. */
  readonly looks?: number;
  /** How soon its check looks again while it does not count yet. */
  readonly lookAgainSeconds?: number;
  /** How many looks in a row must miss it: 1 unless given, more where it comes and goes. */
  readonly looksToEnd?: number;
  /** How long it lasts before it is an alert, where the time of its severity does not suit it. */
  readonly alertAfterSeconds?: number;
  /** Whose alerts follow from it: others of its node, or those of nodes that stopped with it. */
  readonly explains?: "node" | "nodes";
}

/** The faults of one part of the system. Their keys are the kinds. */
export function faultsOfPart<Kind extends string>(
  faults: Record<Kind, CatalogedFault>,
): Readonly<Record<Kind, CatalogedFault>> {
  return faults;
}
