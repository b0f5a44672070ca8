// core: pure
import type { OpenFault } from "@ringrift/protocol";
import { type AlertRule, type EventCondition, matchesScope } from "./alert-rule.ts";
import type { LabeledNode } from "./node-labels.ts";
import { eventFault } from "./rule-fault.ts";

/** An event of a node; its time by the clock of whoever asks for the faults. */
export interface NodeEvent {
  readonly name: string;
  readonly node: string;
  readonly time: number;
}

interface Counted {
  /** The newest ones in their order, as many as the rule counts to. */
  readonly times: readonly number[];
  /** When there were enough of them. */
  readonly since: number;
}

const none: readonly OpenFault[] = [];

/** The faults that rules on events find: a node has one while enough of its events lie within the time of the rule. */
export class EventFaults {
  #rules: readonly AlertRule<EventCondition>[] = [];
  /** By node, then by the name of the rule. */
  readonly #counted = new Map<string, Map<string, Counted>>();

  get rules(): readonly AlertRule<EventCondition>[] {
    return this.#rules;
  }

  /** The caller brings all events of the longest time again. */
  replaceRules(rules: readonly AlertRule<EventCondition>[]): void {
    this.#rules = rules;
    this.#counted.clear();
  }

  count({ name, node, time }: NodeEvent): void {
    for (const { name: rule, condition } of this.#rules) {
      if (condition.event !== name) continue;
      const ofNode = this.#counted.get(node) ?? new Map<string, Counted>();
      const before = ofNode.get(rule) ?? { times: [], since: time };
      const times = [...before.times, time].sort((a, b) => a - b).slice(-condition.count);
      const isNew = !holds(before, condition, time);
      ofNode.set(rule, { times, since: isNew ? time : before.since });
      this.#counted.set(node, ofNode);
    }
  }

  of(node: LabeledNode, now: number): readonly OpenFault[] {
    const ofNode = this.#counted.get(node.id);
    if (ofNode === undefined) return none;
    return this.#rules.flatMap((rule) => {
      const counted = ofNode.get(rule.name);
      if (counted === undefined || !holds(counted, rule.condition, now) || !matchesScope(rule, node))
        return [];
      return [{ ...eventFault(rule), ageSeconds: Math.max(0, Math.round(now - counted.since)) }];
    });
  }

  keepOnly(isKnown: (node: string) => boolean): void {
    for (const node of this.#counted.keys()) if (!isKnown(node)) this.#counted.delete(node);
  }
}

function holds({ times }: Counted, { count, withinSeconds }: EventCondition, now: number): boolean {
  const [first] = times;
  return first !== undefined && times.length >= count && now - first <= withinSeconds;
}
