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

/** What a report says that rules look at. */
export interface JudgedReport {
  readonly checks: readonly CheckReport[];
  /** True when `checks` are all checks of the node. */
  readonly full: boolean;
  /** Checks that have not run since the agent started. */
  readonly pendingChecks: readonly string[];
}

interface Breach {
  readonly rule: string;
  readonly check: string;
  readonly fault: OpenFault;
  /** By the caller's clock. */
  readonly since: number;
  readonly seenAt: number;
}

/** Most faults of all nodes together: a rule with a mistake may hold everywhere. */
const maxFaults = 2000;
/** A value that was away for longer begins anew, and one that its check no longer brings is over. */
const awaySeconds = 600;

const none: readonly OpenFault[] = [];

/**
 * The faults that rules on readings find. A node is judged when it reports, so that a decision costs nothing more. A value that is
 * unknown changes nothing.
 */
export class ReadingFaults {
  #rules: ReadonlyMap<string, readonly AlertRule<ReadingCondition>[]> = new Map();
  /** By node, then by rule and subject. */
  readonly #breaches = new Map<string, Map<string, Breach>>();
  #count = 0;
  /** Faults that were left out because there were too many. */
  dropped = 0;

  /** A breach of a limit goes on where a rule has the same name; the caller has every node judged anew. */
  replaceRules(rules: readonly AlertRule<ReadingCondition>[]): void {
    this.#rules = Map.groupBy(rules, ({ condition }) => condition.reading);
    const names = new Set(rules.map(({ name }) => name));
    for (const [node, breaches] of this.#breaches)
      for (const [key, { rule }] of breaches) if (!names.has(rule)) this.#drop(node, breaches, key);
  }

  judge(node: LabeledNode, report: JudgedReport, now: number): void {
    if (this.#rules.size === 0) return;
    for (const check of report.checks)
      for (const reading of readingsNamed(check, this.#rules))
        for (const rule of this.#rules.get(reading.name) ?? [])
          this.#compare(node, check.check, rule, reading, now);
    const breaches = this.#breaches.get(node.id);
    for (const [key, value] of breaches ?? [])
      if (isOver(value, report, now)) this.#drop(node.id, breaches, key);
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
    if (before === undefined && !this.#hasRoom(breaches, rule.name)) {
      this.dropped += 1;
      return;
    }
    const since = before === undefined || now - before.seenAt > awaySeconds ? now : before.since;
    const fault = { ...readingFault(rule, reading), ageSeconds: 0 };
    const ofNode = breaches ?? new Map<string, Breach>();
    ofNode.set(key, { rule: rule.name, check, fault, since, seenAt: now });
    this.#breaches.set(node.id, ofNode);
    if (before === undefined) this.#count += 1;
  }

  #hasRoom(breaches: ReadonlyMap<string, Breach> | undefined, name: string): boolean {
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

/** True when the check runs and no longer brings the value, as after a mount is gone, and when the check itself is gone. */
function isOver(
  { check, seenAt }: Breach,
  { checks, full, pendingChecks }: JudgedReport,
  now: number,
): boolean {
  const run = checks.find((each) => each.check === check);
  if (run === undefined) return full && !pendingChecks.includes(check);
  return run.state !== "unknown" && now - seenAt > awaySeconds;
}
