// core: pure
import type { OpenFault } from "@ringrift/protocol";
import { type AlertRules, isEventRule, isReadingRule, noRules, withOverrides } from "./alert-rule.ts";
import { EventFaults, type NodeEvent } from "./event-faults.ts";
import type { LabeledNode } from "./node-labels.ts";
import { type EvaluatedReport, ReadingFaults } from "./reading-faults.ts";
import { kindOf } from "./rule-fault.ts";

/**
 * The faults that user rules add to nodes, and the overrides that they apply. Rules never affect a node's health
 * state, because a wrong threshold must not stop training.
 */
export class RuleFaults {
  #rules: AlertRules = noRules;
  readonly #readings = new ReadingFaults();
  readonly #events = new EventFaults();
  readonly #onChange: () => void;
  #areEventsKnown = true;

  /** @param onChange Called when the result of {@link of} or {@link changed} may change. */
  constructor(onChange: () => void = () => undefined) {
    this.#onChange = onChange;
  }

  /** @internal */
  get current(): AlertRules {
    return this.#rules;
  }

  /** The caller must then re-evaluate every node, and replay past events with {@link replayEvents}. */
  replaceRules(rules: AlertRules): void {
    this.#onChange();
    this.#rules = rules;
    this.#readings.replaceRules(rules.rules.filter(isReadingRule));
    this.#events.replaceRules(rules.rules.filter(isEventRule));
    this.#areEventsKnown = this.#events.rules.length === 0;
  }

  /** The event names and the window that {@link replayEvents} needs. Null without event rules. */
  get requiredEvents(): { readonly names: readonly string[]; readonly withinSeconds: number } | null {
    const conditions = this.#events.rules.map(({ condition }) => condition);
    if (conditions.length === 0) return null;
    const names = [...new Set(conditions.map(({ event }) => event))];
    return { names, withinSeconds: Math.max(...conditions.map(({ withinSeconds }) => withinSeconds)) };
  }

  /** Counts past events. Alerts of event rules stay open until a call with `isComplete`. */
  replayEvents(events: readonly NodeEvent[], isComplete: boolean = true): void {
    this.#onChange();
    for (const event of events) this.#events.count(event);
    this.#areEventsKnown ||= isComplete;
  }

  judge(node: LabeledNode, report: EvaluatedReport, now: number): void {
    this.#onChange();
    this.#readings.evaluate(node, report, now);
  }

  of(node: LabeledNode, now: number): readonly OpenFault[] {
    const events = this.#events.of(node, now);
    const readings = this.#readings.of(node.id, now);
    return events.length === 0 ? readings : [...readings, ...events];
  }

  changed(fault: OpenFault): OpenFault {
    return withOverrides(this.#rules, fault);
  }

  /** False while faults of this kind cannot be evaluated yet, so that their alerts do not resolve. */
  isKnown(kind: string): boolean {
    return this.#areEventsKnown || !this.#events.rules.some((rule) => kindOf(rule) === kind);
  }

  /** @internal Whether a rule raises faults of this kind. */
  defines(kind: string): boolean {
    return this.#rules.rules.some((rule) => kindOf(rule) === kind);
  }

  keepOnly(isKnown: (node: string) => boolean): void {
    this.#onChange();
    this.#readings.keepOnly(isKnown);
    this.#events.keepOnly(isKnown);
  }

  /** The number of faults dropped at a limit. */
  get dropped(): number {
    return this.#readings.dropped;
  }
}
