import type { ServerAddress } from "@ringrift/mesh-link";
import { BoundedLog, limits, type MeshLog } from "@ringrift/mesh-link/internal";
import type {
  GateFrame,
  HistoryMessage,
  LeaderView,
  LinkState,
  NodeReport,
  NodeRole,
  StatusRetirement,
} from "@ringrift/protocol";
import {
  type AuditMessage,
  errorText,
  type JobQuery,
  type JobReply,
  type UsageMessage,
} from "@ringrift/protocol/internal";
import { type AgreedView, noAgreedValue } from "./agreed.ts";
import type { MassFailureView, MemberView, MeshEvent, MeshQuorum } from "./mesh.ts";

/** Sends events to the listeners, and only when something has changed since the last event. */
export class EventHub {
  readonly #log: MeshLog;
  readonly #memberLog: BoundedLog;
  readonly #memberLevel: "info" | "debug";
  readonly #listeners = new Set<(event: MeshEvent) => void>();
  readonly #links = new Map<string, LinkState>();
  #leaderId: string | null = null;
  #leaderTerm = 0;
  #quorum = "";
  #massFailure: MassFailureView | null = null;
  #agreed: AgreedView = noAgreedValue;
  #gate: GateFrame["state"] = "running";
  #retiredAt: number | undefined;

  /**
   * @param memberLevel level of log lines about members; low on agents, since the servers log the same
   * @param now monotonic milliseconds
   */
  constructor(log: MeshLog, memberLevel: "info" | "debug", now: () => number) {
    this.#log = log;
    this.#memberLog = new BoundedLog(log, limits.changesLogged, now);
    this.#memberLevel = memberLevel;
  }

  listen(listener: (event: MeshEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** True when it has changed since the last event. */
  leader(leaderId: string | null, term: number): boolean {
    const previous = this.#leaderId;
    if (leaderId === previous && (leaderId === null || term === this.#leaderTerm)) return false;
    this.#leaderId = leaderId;
    this.#leaderTerm = term;
    this.#log("info", leaderId === null ? "the cluster has no leader" : "leader elected", {
      leaderId,
      previous,
      term,
    });
    this.#emit({ type: "leader", leaderId, previous, term });
    return true;
  }

  /** True when it has changed since the last event. */
  quorum({ held, have, need }: MeshQuorum): boolean {
    const text = `${held} ${have} ${need}`;
    if (text === this.#quorum) return false;
    this.#quorum = text;
    this.#emit({ type: "quorum", held, have, need });
    return true;
  }

  massFailure(failure: MassFailureView | null): void {
    const previous = this.#massFailure;
    this.#massFailure = failure;
    if ((failure === null) === (previous === null)) return;
    const message =
      failure === null
        ? "resumed marking unresponsive nodes as down"
        : "many agents stopped responding simultaneously; not marking them as down yet";
    this.#log("warn", message, { ...(failure ?? previous) });
    this.#emit({ type: "mass_failure", failure, previous });
  }

  refusal(event: Extract<MeshEvent, { type: "refused" | "blocked" }>): void {
    this.#emit(event);
  }

  connected(nodeId: string, role: NodeRole): void {
    this.#emit({ type: "connected", nodeId, role });
  }

  history(nodeId: string, role: NodeRole, message: HistoryMessage): void {
    this.#emit({ type: "history", nodeId, role, message });
  }

  jobQuery(nodeId: string, query: JobQuery, respond: (reply: JobReply) => void): void {
    this.#emit({ type: "job_query", nodeId, query, respond });
  }

  usage(nodeId: string, message: UsageMessage): void {
    this.#emit({ type: "usage", nodeId, message });
  }

  audit(nodeId: string, role: NodeRole, message: AuditMessage): void {
    this.#emit({ type: "audit", nodeId, role, message });
  }

  servers(servers: readonly ServerAddress[]): void {
    this.#log("info", "server list changed", { servers: servers.map(({ voter }) => voter) });
    this.#emit({ type: "servers", servers });
  }

  /** A node was removed. If it returns, it is a new member. */
  forget(id: string): void {
    this.#links.delete(id);
  }

  view(view: LeaderView): void {
    this.#emit({ type: "view", view });
  }

  gate(gate: GateFrame): void {
    if (gate.state === this.#gate) return;
    this.#gate = gate.state;
    this.#emit({ type: "gate", gate });
  }

  retired(retired: StatusRetirement | null): void {
    if (retired?.at === this.#retiredAt) return;
    this.#retiredAt = retired?.at;
    this.#emit({ type: "retired", retired });
  }

  accept(order: string): void {
    this.#emit({ type: "accept", order });
  }

  /** The names are those of all facts and checks that are cut now. */
  reportCut(names: readonly string[]): void {
    const message =
      names.length === 0 ? "report is within the size limit again" : "oversized report sections truncated";
    this.#log("warn", message, { names });
    this.#emit({ type: "report_cut", names });
  }

  agreed(agreed: AgreedView): void {
    const { stamp, confirmed } = this.#agreed;
    if (agreed.stamp === stamp && agreed.confirmed === confirmed) return;
    this.#agreed = agreed;
    this.#emit({ type: "agreed", agreed });
  }

  /** True when the member is new or its link state has changed since the last event. */
  member(member: MemberView): boolean {
    const previous = this.#links.get(member.id) ?? null;
    if (previous === member.link) return false;
    // Set anew, so that the map's order is the order of the last changes.
    this.#links.delete(member.id);
    this.#links.set(member.id, member.link);
    if (this.#links.size > limits.membersRemembered) this.#links.delete(oldestOf(this.#links) ?? "");
    const { id: memberId, link, reason, unreachableFrom } = member;
    this.#memberLog.write(this.#memberLevel, "member link state changed", {
      memberId,
      link,
      previous,
      reason,
      unreachableFrom,
    });
    this.#emit({ type: "member", member, previous });
    return true;
  }

  report(nodeId: string, report: NodeReport): void {
    this.#emit({ type: "report", nodeId, report });
  }

  #emit(event: MeshEvent): void {
    for (const listener of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        this.#log("error", "mesh event listener threw an exception", {
          event: event.type,
          error: errorText(error),
        });
      }
    }
  }
}

function oldestOf(map: ReadonlyMap<string, unknown>): string | undefined {
  for (const key of map.keys()) return key;
  return undefined;
}
