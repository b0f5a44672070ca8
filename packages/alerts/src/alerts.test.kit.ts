import {
  type Alert,
  createFault,
  type EventOccurrence,
  type FaultKind,
  type NodeHealth,
  type OpenFault,
} from "@ringrift/protocol";
import { unknownFacts } from "@ringrift/protocol/internal";
import type { AlertFacts } from "./alert-facts.ts";
import { stepAlerts } from "./step-alerts.ts";

export function fault(kind: FaultKind, fields: Partial<OpenFault> = {}): OpenFault {
  return { ...createFault(kind, "node", `test of ${kind}`), ageSeconds: 0, ...fields };
}

/** A node that answers, with these faults. */
export function heard(
  id: string,
  faults: readonly OpenFault[] = [],
  fields: Partial<NodeHealth> = {},
): NodeHealth {
  return {
    ...unknownFacts,
    id,
    role: "agent",
    link: "alive",
    state: faults.length === 0 ? "healthy" : "degraded",
    status: "healthy",
    score: 100,
    reasons: [],
    lastSeenSeconds: 0,
    reportAgeSeconds: 1,
    checks: [],
    retired: null,
    version: "1",
    faults,
    ...fields,
  };
}

/** A node that is down, as the servers describe it: the faults of its parts are not listed. */
export function down(id: string, silentSeconds: number, fields: Partial<NodeHealth> = {}): NodeHealth {
  const faults = [fault("node_down", { ageSeconds: silentSeconds })];
  return heard(id, faults, { link: "down", state: "offline", lastSeenSeconds: silentSeconds, ...fields });
}

/** A node of which a server that has just started knows only that it exists. */
export function unheard(id: string): NodeHealth {
  return heard(id, [], { link: "down", state: "unknown", reportAgeSeconds: null });
}

export interface Timeline {
  /** Steps once a second, as the leader does. `nodes` gets the seconds since the beginning of this call. */
  run(seconds: number, nodes: (second: number) => readonly NodeHealth[], facts?: Partial<AlertFacts>): void;
  /** Another server goes on from the list as it was sent, some seconds later. */
  changeLeader(afterSeconds: number): void;
  readonly alerts: readonly Alert[];
  /** Names of the events so far, each with its kind: `ALERT_FIRING gpu_lost`. */
  readonly told: readonly string[];
  readonly events: readonly EventOccurrence[];
}

export function timeline(): Timeline {
  let alerts: readonly Alert[] = [];
  let elapsed = 1;
  let now = 1_800_000_000_000;
  const events: EventOccurrence[] = [];
  return {
    run: (seconds, nodes, facts = {}) => {
      for (let second = 0; second < seconds; second += 1) {
        now += elapsed * 1000;
        const whole = { nodes: nodes(second), clusterFaults: [], isSettled: true, wallMs: now, ...facts };
        const step = stepAlerts(alerts, whole, elapsed);
        alerts = step.alerts;
        events.push(...step.events);
        elapsed = 1;
      }
    },
    changeLeader: (afterSeconds) => {
      alerts = JSON.parse(JSON.stringify(alerts)) as Alert[];
      elapsed = afterSeconds;
    },
    get alerts() {
      return alerts;
    },
    get told() {
      return events.map(({ name, data }) => `${name} ${"kind" in data ? data.kind : ""}`);
    },
    events,
  };
}
