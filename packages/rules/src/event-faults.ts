// core: pure
import type { OpenFault } from "@ringrift/protocol";
import { type AlertRule, type EventCondition, matchesScope } from "./alert-rule.ts";
import type { LabeledNode } from "./node-labels.ts";
import { eventFault } from "./rule-fault.ts";

/** `time` uses the same clock as the `now` of fault queries. */
export interface NodeEvent {
  readonly name: string;
  readonly node: string;
  readonly time: number;
}

interface EventCount {
  /** The latest `count` event times, oldest first. */
  readonly times: readonly number[];
  /** When the threshold was reached. */
  readonly since: number;
}

const none: readonly OpenFault[] = [];

/** Evaluates event rules. A node has the fault while the rule's window contains enough of its events. */
export class EventFaults {
  #rules: readonly AlertRule<EventCondition>[] = [];
  /** By node, then by rule name. */
  readonly #counts = new Map<string, Map<string, EventCount>>();

  get rules(): readonly AlertRule<EventCondition>[] {
    return this.#rules;
  }

  /** The caller must then replay all events of the longest window. */
  replaceRules(rules: readonly AlertRule<EventCondition>[]): void {
    this.#rules = rules;
    this.#counts.clear();
  }

  count({ name, node, time }: NodeEvent): void {
    for (const { name: rule, condition } of this.#rules) {
      if (condition.event !== name) continue;
      const ofNode = this.#counts.get(node) ?? new Map<string, EventCount>();
      const before = ofNode.get(rule) ?? { times: [], since: time };
      const times = [...before.times, time].sort((a, b) => a - b).slice(-condition.count);
      const isNew = !holds(before, condition, time);
      ofNode.set(rule, { times, since: isNew ? time : before.since });
      this.#counts.set(node, ofNode);
    }
  }

  of(node: LabeledNode, now: number): readonly OpenFault[] {
    const ofNode = this.#counts.get(node.id);
    if (ofNode === undefined) return none;
    return this.#rules.flatMap((rule) => {
      const counted = ofNode.get(rule.name);
      if (counted === undefined || !holds(counted, rule.condition, now) || !matchesScope(rule, node))
        return [];
      return [{ ...eventFault(rule), ageSeconds: Math.max(0, Math.round(now - counted.since)) }];
    });
  }

  keepOnly(isKnown: (node: string) => boolean): void {
    for (const node of this.#counts.keys()) if (!isKnown(node)) this.#counts.delete(node);
  }
}

function holds({ times }: EventCount, { count, withinSeconds }: EventCondition, now: number): boolean {
  const [first] = times;
  return first !== undefined && times.length >= count && now - first <= withinSeconds;
}
