// core: pure
import type { AlertRow, Drain, Fault, JobOwner, RecoveryMemory, Scheduler } from "@ringrift/protocol";
import {
  asRepairDrain,
  cachedByIdentity,
  isGroupAlert,
  isSameFault,
  type Repair,
  type SchedulableNode,
} from "@ringrift/protocol/internal";

export type KnownAlert = Fault &
  Pick<AlertRow, "id" | "node" | "state" | "explainedBy" | "automation" | "condition" | "recurrence">;

/** What the planner knows about the cluster. An absent part is unknown. */
export interface ClusterState
  extends Pick<RecoveryMemory, "drains" | "schedulable" | "repairs" | "remedies" | "steps"> {
  /** For nodes that no scheduler has listed. */
  readonly scheduler?: Scheduler | null | undefined;
  /** The cluster has one node. Without a scheduler, it cannot be drained. */
  readonly isAlone?: boolean;
  readonly alerts?: readonly KnownAlert[];
  node?(
    id: string,
  ): { readonly faults: readonly Fault[]; readonly jobs?: readonly JobOwner[] | null } | null | undefined;
}

export interface NodeState {
  readonly id: string;
  readonly scheduler: Scheduler | undefined;
  /** Undefined for a node that its scheduler has only marked down, because it can return by itself. */
  readonly drain: Drain | undefined;
  /** The health of a faulty node that can still get jobs. */
  readonly exposure: SchedulableNode["state"] | undefined;
  /** Only while it is running or paused. */
  readonly repair: Repair | undefined;
  readonly isRepairable: boolean;
  /** Earlier repairs did not last, so automation has ruled out another reboot. */
  readonly hasRelapsed: boolean;
  readonly faults: readonly Fault[];
  readonly jobs: readonly JobOwner[];
}

export function nodeStateOf(id: string, cluster: ClusterState): NodeState {
  const [listed] = entriesOf(cluster.drains, id);
  const [schedulable] = entriesOf(cluster.schedulable, id);
  const node = cluster.node?.(id);
  return {
    id,
    scheduler: (listed ?? schedulable)?.scheduler,
    drain: listed?.state === undefined ? listed : undefined,
    exposure: schedulable?.state,
    repair: entriesOf(cluster.repairs, id).find((repair) => isActive(repair, listed)),
    isRepairable: cluster.remedies?.repairable.includes(id) === true,
    hasRelapsed: entriesOf(cluster.steps, id).some(({ hasRelapsed }) => hasRelapsed),
    faults: node?.faults ?? [],
    jobs: node?.jobs ?? [],
  };
}

export function isDraining({ steps }: Repair): boolean {
  const current = steps.at(-1);
  return current?.step === "drain" && current.state !== "done";
}

/** A repair whose drain was taken over is closed only at a later step, which a new leader delays. */
function isActive(repair: Repair, drain: Drain | undefined): boolean {
  if (repair.state !== "running") return false;
  return drain === undefined || isDraining(repair) || asRepairDrain(drain).alert === repair.alert;
}

export function alertOf(fault: Fault, node: string, { alerts }: ClusterState): KnownAlert | undefined {
  return entriesOf(alerts, node).find((alert) => alert.state !== "resolved" && isSameFault(alert, fault));
}

/** The incident of several nodes that this fault of a node belongs to. */
export function incidentOf(fault: Fault, node: string, cluster: ClusterState): Fault | undefined {
  const own = alertOf(fault, node, cluster);
  return entriesOf(cluster.alerts, null).find(
    (alert) => alert.id === own?.explainedBy && alert.state !== "resolved" && isGroupAlert(alert),
  );
}

type OfNode = { readonly node: string | null };
/** One response can plan for thousands of alerts. */
const byNode = cachedByIdentity(
  (list: readonly OfNode[]): ReadonlyMap<string | null, readonly OfNode[]> =>
    Map.groupBy(list, ({ node }) => node),
);

function entriesOf<Entry extends OfNode>(
  list: readonly Entry[] | undefined,
  id: string | null,
): readonly Entry[] {
  if (list === undefined) return [];
  return (byNode(list).get(id) ?? []) as readonly Entry[];
}
