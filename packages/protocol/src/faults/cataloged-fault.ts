// core: pure
import type { FaultSeverity } from "./fault-severity.ts";
import { derivedAdvice, isRestart, type Remedy } from "./remedy-step.ts";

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

/**
 * How a fault can end a job:
 *
 * - `hardware` kills the jobs that use the component.
 * - `network` and `storage` kill a job only if it uses the port or mount, which its output must show.
 * - `oom` is a kill by the kernel's OOM killer.
 * - `application` is a GPU error that the job's own code raised.
 * - `related` is listed as evidence, but never decides a verdict.
 */
export type JobEffect = "hardware" | "network" | "storage" | "oom" | "application" | "related" | "none";

/** Everything about a fault kind. The released fields that follow from `remedy` are derived. */
interface FaultDefinition extends Omit<CatalogedFault, "action" | "drainAdvice" | "rebootMayFix"> {
  /** The display name. */
  readonly title: string;
  /** Applies unless a check gives its own. */
  readonly remedy: Remedy;
  readonly jobEffect: JobEffect;
  /** What the ranks of a job wait for when the fault makes it hang. */
  readonly blocks?: "storage" | "collective";
  /** The slowdown causes that it can produce. Omit `node_fault` if a heavier phase of a job can raise the fault. */
  readonly slows?: readonly ("gpu_throttled" | "data_loader" | "cpu_contention" | "node_fault")[];
  /** Processes that use the component are stuck in uninterruptible sleep. */
  readonly holdsProcesses?: true;
  /** When a healthy node can show it. */
  readonly expectedDuring?: "boot" | "load_test";
  /** Completes "3 of 8 GPUs …". Faults of this kind on several GPUs of a node are one fault. */
  readonly plural?: string;
  /** Present if a switch, a cooling loop or a power feed can cause it on many nodes. `ofPort` follows a port name. */
  readonly shared?: { readonly symptom: string; readonly ofPort?: string; readonly remedy: Remedy };
  /** For the runbook: when a check reports it without the kind's own alert delay (see `saidOutright`). */
  readonly directReport?: string;
}

export type CatalogEntry = FaultDefinition & CatalogedFault;

/** The catalog entries for one part of the system, by kind. */
export function faultsOfPart<Kind extends string>(
  definitions: Record<Kind, FaultDefinition>,
): Readonly<Record<Kind, CatalogEntry>> {
  const entries = Object.entries<FaultDefinition>(definitions).map(([kind, definition]) => {
    const { remedy } = definition;
    const advice = derivedAdvice(remedy);
    const rebootMayFix = advice.drainAdvice === "drain" && remedy.some(isRestart);
    return [kind, { ...definition, ...advice, ...(rebootMayFix && { rebootMayFix }) }];
  });
  return Object.fromEntries(entries);
}
