// core: pure
import type { NodeSample } from "../sample/sample.ts";
import type { Cause } from "./block.ts";
import type { Rows } from "./rows.ts";

/** The stored names of the causes that are planned work. Every other cause is a fault. */
export const plannedNames = { drained: "Drained", shutDown: "Shut down" } as const;

export function isPlanned(name: string): boolean {
  return name === plannedNames.drained || name === plannedNames.shutDown;
}

/** A node's outage before and after a sample. */
export interface OutageChange {
  readonly sample: NodeSample;
  readonly before: Cause | null;
  readonly cause: Cause | null;
}

/**
 * An outage keeps its first diagnosis through the drain and the reboot, until the node is seen to be available.
 *
 * @param changedAt When the node reached the sampled state. Undefined if that was not observed.
 */
export function nextOutage(
  node: NodeSample,
  before: Cause | null,
  changedAt: number | undefined,
): Cause | null {
  const cause = lastingCause(node, before, changedAt);
  return cause !== null && node.hasFailedRepair ? { ...cause, neededOperator: true } : cause;
}

function lastingCause(
  { cause, gpus, isUnsettled, mayBePlanned }: NodeSample,
  before: Cause | null,
  changedAt: number | undefined,
): Cause | null {
  if (cause === null) return gpus === null || isUnsettled ? before : null;
  const begun = { ...cause, since: changedAt };
  if (before === null) return begun;
  if (isPlanned(before.name)) return mayBePlanned || isPlanned(cause.name) ? before : begun;
  return cause.isDiagnosed && !before.isDiagnosed ? { ...before, ...cause } : before;
}

/** Counts an outage that has begun, and the duration of one that has ended. */
export function countOutage(rows: Rows, change: OutageChange, changedAt: number | undefined): void {
  const { sample, before, cause } = change;
  if (cause?.name === before?.name) return;
  if (cause !== null) rows.fault(sample.id, cause.name).incidents += 1;
  if (before === null || isPlanned(before.name)) return;
  const { name, since, neededOperator } = before;
  // A later diagnosis is the same fault under another name.
  if (cause !== null) rows.fault(sample.id, name).incidents -= 1;
  else if (since !== undefined && changedAt !== undefined) {
    const isAutomatic = !neededOperator && (sample.repairedAt ?? 0) > since;
    rows.returned(sample.id, name, changedAt - since, isAutomatic).incidents += 1;
  }
}
