import type { MemberSighting } from "@ringrift/cluster-monitor";
import {
  createFault,
  type EventOccurrence,
  type NodeReport,
  type NodeState,
  type OpenFault,
} from "@ringrift/protocol";
import { HealthCheckOrchestrator, type OrchestratorOptions } from "./orchestrator.ts";

/** Any moment: clocks that begin near 0 hide wrong signs. */
export const start = 1_800_000_000;

/** An agent as the mesh lists it; `fields` say what matters to a test. */
export function member(
  link: MemberSighting["link"],
  id = "gpu-1",
  fields: Partial<MemberSighting> = {},
): MemberSighting {
  return { id, role: "agent", link, lastSeenSeconds: 0, reason: "test", version: "1", ...fields };
}

const diskFull: OpenFault = {
  ...createFault("disk_full", "mount:/data", "/data is full"),
  ageSeconds: 0,
};

export interface OrchestratorKit {
  readonly events: readonly EventOccurrence[];
  readonly orchestrator: HealthCheckOrchestrator;
  /** Seconds are counted from the start. */
  report(second: number, state: NodeState, fields?: Partial<NodeReport>, id?: string): void;
  members(second: number, ...list: readonly MemberSighting[]): void;
  names(): EventOccurrence["name"][];
}

/** An orchestrator that keeps its events, and a way to report the state of a node. */
export function setUp(options: Partial<OrchestratorOptions> = {}): OrchestratorKit {
  const events: EventOccurrence[] = [];
  const orchestrator = new HealthCheckOrchestrator({ emit: (event) => events.push(event), ...options });
  let seq = 0;
  const reported = new Set<string>();
  const report = (second: number, state: NodeState, fields: Partial<NodeReport> = {}, id = "gpu-1"): void => {
    seq += 1;
    const faults = state === "healthy" ? [] : [diskFull];
    const full = !reported.has(id);
    reported.add(id);
    const whole = { full, seq, sentAt: 1, version: "1", startedAt: 1, checks: [], state, faults };
    orchestrator.applyReport(id, { ...whole, ...fields }, start + second);
  };
  return {
    events,
    orchestrator,
    report,
    members: (second, ...list) => orchestrator.applyMembers(list, start + second),
    names: () => events.map((event) => event.name),
  };
}
