// core: pure
import type { Condition } from "@ringrift/scheduler/internal";
import { type MonitoredNode, type VerdictPolicy, verdictOf } from "./verdict.ts";

/** A Kubernetes Node and its RingRift condition, which is null if it has none. */
export interface NodeCondition {
  readonly name: string;
  readonly condition: Condition | null;
  /** The last write failed, but the API server may have applied it. */
  readonly isUncertain?: boolean;
}

export interface ConditionFacts extends VerdictPolicy {
  /** Seconds since 1970. */
  readonly now: number;
  /** By Kubernetes name. Undefined for a node that is retired or not known. */
  readonly nodeOf: (name: string) => MonitoredNode | undefined;
}

/** Each write reaches every watcher of Nodes, so only problems get node-problem-detector's 5 minutes. */
const heartbeatSeconds = { problem: 300, other: 1800 } as const;
/** A summary can contain a measurement that changes with every check. */
const rewordSeconds = 60;

/** The writes that bring Kubernetes up to date: changes to or from True first, heartbeats last. */
export function conditionWrites(
  published: Iterable<NodeCondition>,
  facts: ConditionFacts,
): readonly NodeCondition[] {
  const urgent: NodeCondition[] = [];
  const changes: NodeCondition[] = [];
  const refreshes: NodeCondition[] = [];
  for (const { name, condition: before, isUncertain = false } of published) {
    const condition = nextCondition(before, facts.nodeOf(name), facts);
    if (isTrue(condition) !== isTrue(before)) urgent.push({ name, condition });
    else if (isUncertain || condition?.status !== before?.status) changes.push({ name, condition });
    else if (before !== null && condition !== null && isDue(before, condition))
      refreshes.push({ name, condition });
  }
  return [...urgent, ...changes, ...refreshes];
}

function nextCondition(
  before: Condition | null,
  node: MonitoredNode | undefined,
  facts: ConditionFacts,
): Condition | null {
  if (node === undefined) return facts.isSettled ? null : before;
  const verdict = verdictOf(node, isTrue(before), facts);
  if (verdict === null) return before;
  const { status, reason, message } = verdict;
  const transitionAt = before?.status === status ? before.transitionAt : facts.now;
  return { status, reason, message, transitionAt, heartbeatAt: facts.now };
}

function isDue(before: Condition, next: Condition): boolean {
  // The previous leader's clock may have been ahead.
  const ageSeconds = Math.abs(next.heartbeatAt - before.heartbeatAt);
  if (next.reason !== before.reason || next.message !== before.message) return ageSeconds >= rewordSeconds;
  return ageSeconds >= heartbeatSeconds[isTrue(next) ? "problem" : "other"];
}

function isTrue(condition: Condition | null): boolean {
  return condition?.status === "True";
}
