import type { MeshStatus } from "@ringrift/mesh";
import type { EventOccurrence } from "@ringrift/protocol";
import type { OverviewOptions } from "../options.ts";
import { PendingEvents } from "./pending-events.ts";

/** Operator decisions may reach the next leader just after the last one recorded them. */
const ofOperators: ReadonlySet<string> = new Set<EventOccurrence["name"]>([
  "NODE_RETIRED",
  "NODE_UNRETIRED",
  "NODE_PARTS_ACCEPTED",
  "ALERT_ACKNOWLEDGED",
  "ALERTS_SILENCED",
]);

/**
 * Records cluster events. The leader writes them to the log, and followers keep theirs pending.
 * An agent records the events of its host itself.
 */
export class ClusterEvents {
  /** Cached, because each mesh status lists every member and 1,000 events may arrive at once. */
  role: Pick<MeshStatus, "epoch" | "isLeader"> = { epoch: "", isLeader: false };
  readonly #options: OverviewOptions;
  readonly pending: PendingEvents;

  constructor(options: OverviewOptions) {
    this.#options = options;
    this.pending = new PendingEvents(options.identity.id);
    this.setRole(options.mesh());
  }

  setRole({ epoch, isLeader }: ClusterEvents["role"]): void {
    this.role = { epoch, isLeader };
  }

  add(event: EventOccurrence): void {
    const { eventLog, identity, nowSeconds, wallSeconds = nowSeconds } = this.#options;
    if (identity.role === "agent") return;
    const isLeader = !this.isWaking() && this.role.isLeader;
    const isPending = !isLeader || ofOperators.has(event.name);
    if (isPending) this.pending.add(event, wallSeconds());
    if (isLeader) this.recordPending();
    if (!isPending) eventLog.record(event, wallSeconds(), this.role.epoch);
  }

  /** True while this server is resynchronizing after a suspension. A leader has already recorded what it observes then. */
  isWaking(): boolean {
    if (!this.#options.isWaking?.()) return false;
    this.pending.forgetLeader();
    return true;
  }

  /** Records the pending events, unless another server has recorded them. */
  recordPending(): void {
    const { eventLog } = this.#options;
    for (const { occurrence, time } of this.pending.take(eventLog.newest))
      eventLog.record(occurrence, time, this.role.epoch);
  }
}
