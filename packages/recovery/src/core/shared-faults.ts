// core: pure
import type { Alert, OpenFault } from "@ringrift/protocol";
import {
  domainLabels,
  isSameFault,
  isShareable,
  isSharedFault,
  memberKindOf,
  sharedWindowSeconds,
} from "@ringrift/protocol/internal";
import type { RecoveryNode } from "./node-signs.ts";

export type RecoveryAlert = Pick<Alert, "id" | "node" | "kind" | "subject" | "state"> &
  Partial<Pick<Alert, "explainedBy" | "since" | "action" | "drainAdvice" | "remedy" | "needsInspection">>;

/** The last node's report needs time to arrive. */
const observationSeconds = sharedWindowSeconds + 30;

/** Tells the faults of a shared incident from a node's own, during one step. It reads the alerts on demand. */
export class SharedFaults {
  readonly #alerts: () => readonly RecoveryAlert[];
  #byNode: ReadonlyMap<string | null, readonly RecoveryAlert[]> | undefined;

  constructor(alerts: () => readonly RecoveryAlert[]) {
    this.#alerts = alerts;
  }

  /** False for the fault of an incident, and for one whose alert does not exist yet. */
  isOwn(node: string, fault: OpenFault): boolean {
    if (!isShareable(fault.kind)) return true;
    const alerts = this.#of(node).filter((alert) => alert.state !== "resolved" && isSameFault(alert, fault));
    return alerts.length > 0 && !alerts.some((alert) => this.#incidentOf(alert));
  }

  /** Whether this alert belongs, or belonged when it resolved, to an incident that has fired. */
  isMember(node: string, alertId: string | null): boolean {
    const alert = this.#of(node).find(({ id }) => id === alertId);
    // A fault that has spread to more GPUs can have a second alert.
    const successor = this.#of(node).find(({ id }) => id === alert?.explainedBy);
    return [alert, successor].some(
      (each) => each && (this.#incidentOf(each)?.state ?? "pending") !== "pending",
    );
  }

  /** Remains true for the 10 minutes for which resolved alerts are listed. */
  affects({ id }: RecoveryNode): boolean {
    return this.#of(id).some((alert) => this.#incidentOf(alert));
  }

  /** Why an automatic reboot must wait: none of the faults that allow it is known to be the node's own. */
  rebootHold(node: RecoveryNode, alertId: string, mayRepair: (kind: string) => boolean): string | null {
    const causes = node.faults.filter(({ kind, severity }) => severity !== "info" && mayRepair(kind));
    if (causes.some((fault) => this.isOwn(node.id, fault) && !this.#maySpread(node, fault))) return null;
    return causes.length > 0 || this.isMember(node.id, alertId)
      ? "Waiting about 5 minutes to rule out a shared incident, which a reboot would not fix."
      : null;
  }

  #maySpread({ labels }: RecoveryNode, { kind, ageSeconds }: OpenFault): boolean {
    if (!isShareable(kind) || !domainLabels.some((label) => labels?.[label])) return false;
    const isForming = (alert: RecoveryAlert): boolean =>
      isSharedFault(alert) && alert.state === "pending" && memberKindOf(alert.subject) === kind;
    return ageSeconds < observationSeconds || this.#of(null).some(isForming);
  }

  #incidentOf({ explainedBy }: RecoveryAlert): RecoveryAlert | undefined {
    return this.#of(null).find((alert) => alert.id === explainedBy && isSharedFault(alert));
  }

  /** The node's open alerts, without those of a shared incident. */
  ownAlerts(node: string): readonly RecoveryAlert[] {
    return this.#of(node).filter((alert) => alert.state !== "resolved" && !this.#incidentOf(alert));
  }

  #of(node: string | null): readonly RecoveryAlert[] {
    this.#byNode ??= Map.groupBy(this.#alerts(), (alert) => alert.node);
    return this.#byNode.get(node) ?? [];
  }
}
