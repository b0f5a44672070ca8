import type { EventLog } from "@ringrift/history";
import type { EventOccurrence } from "@ringrift/protocol";
import type { Identity } from "../options.ts";
import type { MeshRole } from "../state/mesh-role.ts";
import { PendingEvents } from "./pending-events.ts";

/** Decisions of operators. They may reach the next leader just after the last one recorded them. */
const ofOperators: ReadonlySet<string> = new Set<EventOccurrence["name"]>([
  "NODE_RETIRED",
  "NODE_UNRETIRED",
  "NODE_PARTS_ACCEPTED",
  "ALERT_ACKNOWLEDGED",
  "ALERTS_SILENCED",
]);

export interface ClusterEventsOptions {
  readonly log: EventLog;
  readonly identity: Identity;
  readonly wallSeconds: () => number;
  readonly role: MeshRole;
  readonly isWaking: () => boolean;
}

/**
 * Records the events of the cluster. The leader does that, and the other servers hold what they
 * see. An agent has recorded the events of its host itself.
 */
export class ClusterEvents {
  readonly #options: ClusterEventsOptions;
  readonly #pending: PendingEvents;

  constructor(options: ClusterEventsOptions) {
    this.#options = options;
    this.#pending = new PendingEvents(options.identity.id);
  }

  add(event: EventOccurrence): void {
    const { log, identity, wallSeconds, role } = this.#options;
    if (identity.role === "agent") return;
    const { epoch } = role;
    const isLeader = !this.isWaking() && role.isLeader;
    const isPending = !isLeader || ofOperators.has(event.name);
    if (isPending) this.#pending.add(event, wallSeconds());
    if (isLeader) this.recordPending();
    if (!isPending) log.record(event, wallSeconds(), epoch);
  }

  /** True while this server has not heard the others since it stood still. What it sees then, a leader has seen before. */
  isWaking(): boolean {
    if (!this.#options.isWaking()) return false;
    this.#pending.forgetLeader();
    return true;
  }

  /** Records what this server holds, unless another one has recorded it. */
  recordPending(): void {
    const { log, role } = this.#options;
    for (const { occurrence, time } of this.#pending.take(log.newest))
      log.record(occurrence, time, role.epoch);
  }

  /** A message of the leader came, so it has recorded what this server holds. */
  onLeaderView(): void {
    this.#pending.onLeaderView(this.#options.wallSeconds());
  }
}
