import type { Alert, EventOccurrence, OpenFault } from "@ringrift/protocol";
import { alertDelaySeconds } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { heard } from "./alerts.test.kit.ts";
import { type Host, RandomHosts, type Trouble } from "./random-hosts.test.kit.ts";
import { stepAlerts } from "./step-alerts.ts";

const rules = {
  identity: "an alert keeps its id until it is resolved",
  urgency: "a critical fault that is older than its delay has an alert that fires or is explained",
  patience: "nobody is told of a fault before it was there for its delay, or came for the third time",
  order: "each alert fires once and then resolves once: a fault that returns later is another alert",
  silence: "an alert of a node that is not heard neither fires nor resolves",
  reach: "people are told of a node that is down, by its own alert or by one that explains it",
  calm: "the end of a fault that came back is told only after 10 quiet minutes",
  end: "when all is well for long, no alert is left and each that was told is resolved",
} as const;
type Rule = keyof typeof rules;

const runSeconds = 3000;
const quietSeconds = 1500;

/** Lives through an hour of random faults, silent nodes and changes of the leader. @returns the rule that was broken first */
function firstBroken(seed: number, step: typeof stepAlerts): Rule | null {
  const world = new RandomHosts(seed);
  const judge = new Judge(world.hosts);
  let alerts: readonly Alert[] = [];
  for (let now = 1; now <= runSeconds + quietSeconds; now += 1) {
    world.live(now > runSeconds);
    if (world.random() < 0.01) alerts = JSON.parse(JSON.stringify(alerts)) as Alert[];
    const facts = { nodes: world.seen(), clusterFaults: [], isSettled: true, wallMs: now * 1000 };
    const next = step(alerts, facts, 1);
    alerts = next.alerts;
    for (const event of next.events) {
      const broken = judge.event(event, now);
      if (broken !== null) return broken;
    }
    const broken = judge.alerts(alerts);
    if (broken !== null) return broken;
  }
  return alerts.length > 0 || judge.isAnyOpen ? "end" : null;
}

/** Compares what the alerts say with how the hosts really are. */
class Judge {
  readonly #hosts: readonly Host[];
  readonly #isOpen = new Map<string, boolean>();
  /** When each fault with an alert was there last. */
  readonly #endOf = new Map<string, number>();

  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
  }

  get isAnyOpen(): boolean {
    return [...this.#isOpen.values()].includes(true);
  }

  event({ name, data }: EventOccurrence, now: number): Rule | null {
    if (name !== "ALERT_FIRING" && name !== "ALERT_RESOLVED") return null;
    const fires = name === "ALERT_FIRING";
    if (this.#isOpen.get(data.alertId) !== (fires ? undefined : true)) return "order";
    this.#isOpen.set(data.alertId, fires);
    const host = this.#hosts.find((one) => one.name === data.nodeId);
    const trouble = host?.troubles.find(({ template }) => template.kind === data.kind);
    if (host === undefined || trouble === undefined) return null;
    if (host.mode !== "heard" || trouble.isThere !== fires) return "silence";
    const identity = `${data.nodeId} ${data.kind}`;
    if (fires) {
      const isReturn = now - (this.#endOf.get(identity) ?? -quietSeconds) < 600;
      if (isReturn && data.returns === 0) return "calm";
      return trouble.ageSeconds < delayOf(trouble) && data.returns < 2 ? "patience" : null;
    }
    this.#endOf.set(identity, now - trouble.goneSeconds);
    return data.returns > 0 && trouble.goneSeconds < 600 ? "calm" : null;
  }

  alerts(alerts: readonly Alert[]): Rule | null {
    for (const { name, mode, silentSeconds, troubles } of this.#hosts) {
      if (mode === "down" && silentSeconds > 40 && !isTold(alerts, name)) return "reach";
      for (const trouble of troubles) {
        const alert = alerts.find((one) => one.node === name && one.kind === trouble.template.kind);
        if (alert?.state === "resolved") trouble.id = null;
        const broken = mode === "heard" && trouble.isThere ? this.#fault(trouble, alert) : null;
        if (broken !== null) return broken;
      }
    }
    return null;
  }

  #fault(trouble: Trouble, alert: Alert | undefined): Rule | null {
    if (trouble.id !== null && alert?.id !== trouble.id) return "identity";
    trouble.id = alert?.id ?? null;
    const isDue = trouble.template.severity === "critical" && trouble.ageSeconds > delayOf(trouble);
    const isShown = alert?.state === "firing" || (alert?.explainedBy ?? null) !== null;
    return isDue && !isShown ? "urgency" : null;
  }
}

function isTold(alerts: readonly Alert[], node: string): boolean {
  const own = alerts.find((alert) => alert.node === node && alert.kind === "node_down");
  return own?.told === true || alerts.some(({ id, told }) => told && id === own?.explainedBy);
}

function delayOf({ template }: Trouble): number {
  return alertDelaySeconds(template) ?? 0;
}

const seeds = Array.from({ length: 12 }, (_, index) => index + 1);

/** Steps with one mistake each, and the rule that must notice it. */
const mistakes: readonly [string, Rule, typeof stepAlerts][] = [
  [
    "a pause of the fault starts another alert",
    "identity",
    (before, facts, elapsed) =>
      stepAlerts(
        before.filter(({ goneSeconds }) => (goneSeconds ?? 0) < 60),
        facts,
        elapsed,
      ),
  ],
  [
    "alerts wait for twice their delay",
    "urgency",
    (before, facts, elapsed) => {
      const later = (one: OpenFault): OpenFault => ({
        ...one,
        alertAfterSeconds: 2 * (alertDelaySeconds(one) ?? 0),
      });
      const nodes = facts.nodes.map((node) => ({ ...node, faults: node.faults.map(later) }));
      return stepAlerts(before, { ...facts, nodes }, elapsed);
    },
  ],
  [
    "alerts do not wait",
    "patience",
    (before, facts, elapsed) => {
      const soon = (one: OpenFault): OpenFault => ({ ...one, alertAfterSeconds: 0 });
      const nodes = facts.nodes.map((node) => ({ ...node, faults: node.faults.map(soon) }));
      return stepAlerts(before, { ...facts, nodes }, elapsed);
    },
  ],
  [
    "what was told is forgotten at times, as by a new leader",
    "order",
    (before, facts, elapsed) =>
      stepAlerts(
        before.map((alert) => ({ ...alert, told: alert.told && facts.wallMs % 500_000 !== 0 })),
        facts,
        elapsed,
      ),
  ],
  [
    "a node that is not heard counts as healthy",
    "silence",
    (before, facts, elapsed) => {
      const nodes = facts.nodes.map((node) => (node.state === "unknown" ? heard(node.id) : node));
      return stepAlerts(before, { ...facts, nodes }, elapsed);
    },
  ],
  [
    "a fault that comes and goes is not damped",
    "calm",
    (before, facts, elapsed) =>
      stepAlerts(
        before.map((alert) => ({ ...alert, returns: 0 })),
        facts,
        elapsed,
      ),
  ],
  [
    "the alert of nodes that stopped together gets lost",
    "reach",
    (before, facts, elapsed) => {
      const next = stepAlerts(before, facts, elapsed);
      return { ...next, alerts: next.alerts.filter(({ kind }) => kind !== "nodes_down_together") };
    },
  ],
  [
    "an alert whose fault is over never gets old",
    "end",
    (before, facts, elapsed) =>
      stepAlerts(
        before.map((alert) => ({ ...alert, goneSeconds: alert.goneSeconds === null ? null : 0 })),
        facts,
        elapsed,
      ),
  ],
];

describe("in an hour of random faults", () => {
  it("every alert invariant holds", () => {
    for (const seed of seeds) {
      const broken = firstBroken(seed, stepAlerts);
      expect(broken === null ? null : `seed ${seed}: ${rules[broken]}`).toBeNull();
    }
  });

  it.each(mistakes)("the rules notice that %s", (_name, rule, step) => {
    expect(seeds.some((seed) => firstBroken(seed, step) === rule)).toBe(true);
  });
});
