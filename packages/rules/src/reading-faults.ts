// core: pure
import type { CheckReport, OpenFault, Reading } from "@ringrift/protocol";
import { matchesGlob, readingsNamed } from "@ringrift/protocol/internal";
import {
  type AlertRule,
  comparisons,
  matchesScope,
  maxFaultsPerRule,
  type ReadingCondition,
} from "./alert-rule.ts";
import type { LabeledNode } from "./node-labels.ts";
import { readingFault, subjectOf } from "./rule-fault.ts";

/** The fields of a node report that rules evaluate. */
export interface EvaluatedReport {
  readonly checks: readonly CheckReport[];
  /** Whether `checks` contains all of the node's checks. */
  readonly full: boolean;
  /** Checks that have not run since the agent started. */
  readonly pendingChecks: readonly string[];
}

interface Breach {
  readonly rule: string;
  readonly check: string;
  readonly fault: OpenFault;
  /** On the caller's clock. */
  readonly since: number;
  readonly seenAt: number;
}

/** Cluster-wide limit, because a misconfigured rule can match every node. */
const maxFaults = 2000;
/** After a longer gap, a breach starts over. It resolves if its check no longer reports the series. */
const staleSeconds = 600;

const none: readonly OpenFault[] = [];

/** Evaluates reading rules once per report, so that queries are cheap. Unknown values are ignored. */
export class ReadingFaults {
  #rules: ReadonlyMap<string, readonly AlertRule<ReadingCondition>[]> = new Map();
  /** By node, then by rule and subject. */
  readonly #breaches = new Map<string, Map<string, Breach>>();
  #count = 0;
  /** The number of faults dropped at a limit. */
  dropped = 0;

  /** Breaches persist for rules that keep their name. The caller must then re-evaluate every node. */
  replaceRules(rules: readonly AlertRule<ReadingCondition>[]): void {
    this.#rules = Map.groupBy(rules, ({ condition }) => condition.reading);
    const names = new Set(rules.map(({ name }) => name));
    for (const [node, breaches] of this.#breaches)
      for (const [key, { rule }] of breaches) if (!names.has(rule)) this.#drop(node, breaches, key);
  }

  evaluate(node: LabeledNode, report: EvaluatedReport, now: number): void {
    if (this.#rules.size === 0) return;
    for (const check of report.checks)
      for (const reading of readingsNamed(check, this.#rules))
        for (const rule of this.#rules.get(reading.name) ?? [])
          this.#compare(node, check.check, rule, reading, now);
    const breaches = this.#breaches.get(node.id);
    for (const [key, value] of breaches ?? [])
      if (isStale(value, report, now)) this.#drop(node.id, breaches, key);
  }

  of(node: string, now: number): readonly OpenFault[] {
    const breaches = this.#breaches.get(node);
    if (breaches === undefined) return none;
    return [...breaches.values()].map(({ fault, since }) => ({
      ...fault,
      ageSeconds: Math.max(0, Math.round(now - since)),
    }));
  }

  keepOnly(isKnown: (node: string) => boolean): void {
    for (const [node, breaches] of this.#breaches)
      if (!isKnown(node)) for (const key of breaches.keys()) this.#drop(node, breaches, key);
  }

  #compare(
    node: LabeledNode,
    check: string,
    rule: AlertRule<ReadingCondition>,
    reading: Reading,
    now: number,
  ): void {
    const { comparison, limit, labels } = rule.condition;
    if (reading.value === null || !hasLabels(reading, labels)) return;
    const key = `${rule.name} ${subjectOf(reading.labels)}`;
    const breaches = this.#breaches.get(node.id);
    const before = breaches?.get(key);
    if (!comparisons[comparison](reading.value, limit) || !matchesScope(rule, node)) {
      if (before !== undefined) this.#drop(node.id, breaches, key);
      return;
    }
    if (before === undefined && !this.#hasCapacity(breaches, rule.name)) {
      this.dropped += 1;
      return;
    }
    const since = before === undefined || now - before.seenAt > staleSeconds ? now : before.since;
    const fault = { ...readingFault(rule, reading), ageSeconds: 0 };
    const ofNode = breaches ?? new Map<string, Breach>();
    ofNode.set(key, { rule: rule.name, check, fault, since, seenAt: now });
    this.#breaches.set(node.id, ofNode);
    if (before === undefined) this.#count += 1;
  }

  #hasCapacity(breaches: ReadonlyMap<string, Breach> | undefined, name: string): boolean {
    const ofRule = [...(breaches?.values() ?? [])].filter(({ rule }) => rule === name);
    return this.#count < maxFaults && ofRule.length < maxFaultsPerRule;
  }

  #drop(node: string, breaches: Map<string, Breach> | undefined, key: string): void {
    if (breaches?.delete(key) === true) this.#count -= 1;
    if (breaches?.size === 0) this.#breaches.delete(node);
  }
}

function hasLabels(reading: Reading, labels: Readonly<Record<string, string>>): boolean {
  return Object.entries(labels).every(([name, pattern]) => matchesGlob(pattern, reading.labels[name] ?? ""));
}

/** Whether the check is gone, or runs without reporting the series, as after an unmount. */
function isStale(
  { check, seenAt }: Breach,
  { checks, full, pendingChecks }: EvaluatedReport,
  now: number,
): boolean {
  const run = checks.find((each) => each.check === check);
  if (run === undefined) return full && !pendingChecks.includes(check);
  return run.state !== "unknown" && now - seenAt > staleSeconds;
}
