import type { OverviewOptions } from "@ringrift/cluster-state/internal";
import { createClusterState } from "@ringrift/cluster-state/internal";
import { member, meshStatus, start } from "@ringrift/cluster-state/test-kit";
import { EventLog, MemoryStore } from "@ringrift/history";
import type { MemberView, MeshStatus } from "@ringrift/mesh";
import { HealthThresholds, type NodeReport } from "@ringrift/protocol";
import { createResponses, type Overview } from "./responses.ts";

type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

/** One program with its overview, whose mesh a test changes. */
export interface Host {
  readonly overview: Overview;
  readonly mesh: Writable<MeshStatus>;
  /** Lets so many seconds after the start come, with one tick. */
  at(second: number): void;
  /** A report of a node; its state is healthy unless `fields` say otherwise. */
  report(id: string, fields?: Partial<NodeReport>): void;
  names(): string[];
}

export interface HostPlan extends Partial<Omit<OverviewOptions, "identity">> {
  readonly id?: string;
  readonly role?: "server" | "agent";
  readonly elector?: string;
  readonly startedAtSeconds?: number;
  readonly members?: readonly MemberView[];
}

export function createHost(plan: HostPlan = {}): Host {
  const { id = "server-1", role = "server", elector = "mesh", startedAtSeconds = start - 3600 } = plan;
  const { members = [member("a"), member("b")], ...options } = plan;
  let now = start;
  let seq = 0;
  const eventLog = new EventLog({ emitter: id, start: 1, store: new MemoryStore(), wallSeconds: () => now });
  void eventLog.open();
  const mesh: Writable<MeshStatus> = meshStatus({ members, isLeader: role === "server" });
  const cluster = createClusterState({
    identity: { id, role, version: "1", startedAtSeconds, clusterId: "test", elector },
    mesh: () => mesh,
    expectedNodes: 0,
    thresholds: HealthThresholds,
    eventLog,
    nowSeconds: () => now,
    ...options,
  });
  const overview = { ...cluster, ...createResponses(cluster) };
  return {
    overview,
    mesh,
    at: (second) => {
      now = start + second;
      overview.tick();
    },
    report: (nodeId, fields = {}) => {
      seq += 1;
      const whole = { full: true, seq, sentAt: 0, version: "1", startedAt: 0, checks: [] };
      overview.applyReport(nodeId, { ...whole, state: "healthy", faults: [], ...fields });
    },
    names: () => overview.events.newest.map(({ name }) => name),
  };
}
