// core: pure
import type { OpenFault } from "@ringrift/protocol";
import { type AlertRules, changedFault, isEventRule, isReadingRule, noRules } from "./alert-rule.ts";
import { EventFaults, type NodeEvent } from "./event-faults.ts";
import type { LabeledNode } from "./node-labels.ts";
import { type JudgedReport, ReadingFaults } from "./reading-faults.ts";
import { kindOf } from "./rule-fault.ts";

/**
 * What the rules of a user add to the faults of nodes, and what they change about them. They never decide whether a node takes
 * work: a limit with a mistake in it must not stop training.
 */
export class RuleFaults {
  #rules: AlertRules = noRules;
  readonly #readings = new ReadingFaults();
  readonly #events = new EventFaults();
  readonly #onChange: () => void;
  #areEventsKnown = true;

  /** @param onChange Hears that {@link of} or {@link changed} may answer otherwise from now on. */
  constructor(onChange: () => void = () => undefined) {
    this.#onChange = onChange;
  }

  /** @internal */
  get current(): AlertRules {
    return this.#rules;
  }

  /** @param rules For readings, every node has to be judged anew afterwards; for events, {@link takeEvents} has to follow. */
  replaceRules(rules: AlertRules): void {
    this.#onChange();
    this.#rules = rules;
    this.#readings.replaceRules(rules.rules.filter(isReadingRule));
    this.#events.replaceRules(rules.rules.filter(isEventRule));
    this.#areEventsKnown = this.#events.rules.length === 0;
  }

  /** The first event after a time, and what they are called: for these {@link takeEvents} waits. Null where no rule counts events. */
  get wantedEvents(): { readonly names: readonly string[]; readonly withinSeconds: number } | null {
    const conditions = this.#events.rules.map(({ condition }) => condition);
    if (conditions.length === 0) return null;
    const names = [...new Set(conditions.map(({ event }) => event))];
    return { names, withinSeconds: Math.max(...conditions.map(({ withinSeconds }) => withinSeconds)) };
  }

  /** Takes events of the past. Alerts of event rules stay open until a call with `isComplete`. */
  takeEvents(events: readonly NodeEvent[], isComplete: boolean = true): void {
    this.#onChange();
    for (const event of events) this.#events.count(event);
    this.#areEventsKnown ||= isComplete;
  }

  judge(node: LabeledNode, report: JudgedReport, now: number): void {
    this.#onChange();
    this.#readings.judge(node, report, now);
  }

  /** The faults of a node that rules find. */
  of(node: LabeledNode, now: number): readonly OpenFault[] {
    const events = this.#events.of(node, now);
    const readings = this.#readings.of(node.id, now);
    return events.length === 0 ? readings : [...readings, ...events];
  }

  changed(fault: OpenFault): OpenFault {
    return changedFault(this.#rules, fault);
  }

  /** False for a kind whose faults cannot be found yet, so that an alert of it is not over. */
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

  /** Faults that were left out because there were too many. */
  get dropped(): number {
    return this.#readings.dropped;
  }
}
