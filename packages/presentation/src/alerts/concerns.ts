// core: pure

import type { AlertRow, Fault, LinkState, NodeRole, NodeState, OpenFault } from "@ringrift/protocol";
import {
  alertDelaySeconds,
  byUrgency,
  isDrill,
  isSameFault,
  isSharedFault,
  joinGpuFaults,
  naturalOrder,
  remedyOf,
  shownFault,
  xidOf,
} from "@ringrift/protocol/internal";
import { commonFault, generalRemedy } from "./common-fault.ts";

/** A fault to show to operators. */
export interface Concern {
  /** The node ID, or null for the cluster. */
  readonly id: string | null;
  readonly role: NodeRole;
  readonly fault: OpenFault;
  /** True while the fault is within its alert delay. It is listed only because it reduces capacity. */
  readonly isNew: boolean;
  /** Null while the fault is too recent to have an alert. */
  readonly alert: AlertRow | null;
  /** The acknowledged or silenced alert that covers the fault, or null. */
  readonly handled: AlertRow | null;
  /** The group alert that includes this node. */
  readonly incident: AlertRow | null;
}

/** A fault of the cluster, of one node, or shared by several nodes. */
export interface Cause extends Concern {
  /** Sorted by name, and empty for a cluster fault. `id` is null unless there is exactly one. */
  readonly nodes: readonly string[];
  readonly alerts: readonly AlertRow[];
}

interface FaultyNode {
  readonly id: string;
  readonly role: NodeRole;
  readonly faults: readonly OpenFault[];
  /** If absent, only faults past their alert delay are listed. */
  readonly state?: NodeState;
  /** If absent, an unavailable node without a fault is not listed. */
  readonly link?: LinkState;
  readonly lastSeenSeconds?: number | null;
}

interface Faulty {
  readonly nodes: readonly FaultyNode[];
  /** Cluster faults. */
  readonly faults: readonly OpenFault[];
}

/**
 * All cluster faults and the worst open fault of each node, most urgent first. The cause of an unavailable node or
 * GPU is always listed, however recent it is.
 */
export function listConcerns({ nodes, faults }: Faulty, alerts: readonly AlertRow[]): readonly Concern[] {
  const open = alerts.filter(({ state }) => state !== "resolved");
  const byNode = Map.groupBy(open, ({ node }) => node);
  const byId = new Map(open.map((row) => [row.id, row]));
  const concern = (id: string | null, role: NodeRole, fault: OpenFault): Concern => {
    const own = byNode.get(id)?.filter((row) => isSameFault(row, fault)) ?? [];
    // An alert that was handled while fewer GPUs had the fault is inhibited by the current one.
    const alert =
      own.find(({ explainedBy }) => explainedBy === null) ?? own[0] ?? includingAlert(fault, byNode.get(id));
    const cause = byId.get(alert?.explainedBy ?? "");
    const incident = cause?.node === null ? cause : null;
    // The leader knows how many GPUs the node has: "3 of 8 GPUs".
    const text = alert?.parts === undefined ? {} : { summary: alert.summary };
    return {
      id,
      role,
      fault: { ...fault, ...text },
      // A firing incident has already named its pending members.
      isNew: id !== null && !hasLasted(fault, alert) && incident?.state !== "firing",
      alert,
      // Acknowledging its members leaves a shared incident unacknowledged.
      handled: (isShared({ incident }) && !alert?.silenced ? null : ifHandled(alert)) ?? ifHandled(cause),
      incident,
    };
  };
  const areManySilent = faults.some(({ kind }) => kind === "many_nodes_silent");
  const ofNodes = nodes.flatMap((node) => {
    const own = joinGpuFaults(node.faults, null).flatMap(reportable);
    const found = own
      .map((fault) => concern(node.id, node.role, fault))
      .filter(({ isNew, fault }) => !isNew || reducesCapacity(node, fault, own))
      .sort((a, b) => ownFirst(a, b) || byPriority(a, b));
    const noReport = areManySilent ? null : noReportFault(node);
    // An old warning does not explain why the node is not reporting.
    if (noReport === null || found[0]?.fault.severity === "critical") return found.slice(0, 1);
    return [{ ...concern(node.id, node.role, noReport), isNew: true }];
  });
  const ofCluster = faults.map((fault) => concern(null, "server", fault));
  return [...ofNodes, ...ofCluster].sort(byPriority);
}

/** These faults get no alert of their own beside one of another kind. */
const includedIn: Readonly<Record<string, string>> = {
  validation_failed: "repair_failed",
  node_not_back: "node_out_of_service",
};

function includingAlert({ kind }: Fault, alerts: readonly AlertRow[] = []): AlertRow | null {
  return alerts.find((alert) => alert.kind === includedIn[kind]) ?? null;
}

/** Whether the fault has outlasted its alert delay. */
function hasLasted(fault: OpenFault, alert: AlertRow | null): boolean {
  return alert === null ? fault.ageSeconds >= (alertDelaySeconds(fault) ?? 0) : alert.state !== "pending";
}

/** Drops drills and `info` faults, except for unreadable GPUs, which are unavailable even before confirmation. */
function reportable(fault: OpenFault): readonly OpenFault[] {
  if (isDrill(fault)) return [];
  if (fault.severity !== "info") return [fault];
  const isUnconfirmed = areGpusUnread(fault) && fault.ageSeconds < (fault.alertAfterSeconds ?? 0);
  return isUnconfirmed ? [{ ...fault, severity: "warning" }] : [];
}

/** User rules do not change a GPU's state. */
function affectsGpu({ kind, subject }: Fault): boolean {
  return subject.startsWith("gpu:") && !kind.startsWith("custom:");
}

function areGpusUnread({ kind, subject }: Fault): boolean {
  return kind === "check_gave_no_result" && subject === "check:gpu";
}

/** Whether this fault excludes the node, one of its GPUs, or a second host with its name from the available count. */
function reducesCapacity({ state }: FaultyNode, fault: OpenFault, all: readonly OpenFault[]): boolean {
  if (state === undefined) return false;
  if (state === "healthy" || state === "degraded")
    return affectsGpu(fault) || areGpusUnread(fault) || fault.kind === "name_taken";
  return fault.severity === "critical" || all.every(({ severity }) => severity !== "critical");
}

/** A placeholder fault for an unavailable agent that has no fault to explain it yet. Otherwise null. */
function noReportFault({ role, state, link, faults, lastSeenSeconds }: FaultyNode): OpenFault | null {
  if (role !== "agent" || link === undefined) return null;
  const isUnknown = state === "unknown" && faults.length === 0;
  if (!isUnknown && !(link === "suspect" && state === "degraded")) return null;
  const [subject, summary] =
    link === "alive" ? ["node", "waiting for check results"] : ["connection", "no recent heartbeat"];
  const ageSeconds = link === "alive" ? 0 : Math.round(lastSeenSeconds ?? 0);
  return { kind: "node_unknown", subject, severity: "info", summary, action: "", ageSeconds };
}

/** Groups nodes that stopped together, and nodes with the same fault, into one cause each. */
export function joinIncidents(concerns: readonly Concern[], wallSeconds: number): readonly Cause[] {
  return [...Map.groupBy(concerns, groupOf).values()].flatMap((group): Cause[] => {
    const [first] = group;
    if (first === undefined) return [];
    // A rule can fire for several GPUs of one node.
    const nodes = [...new Set(group.flatMap(({ id }) => id ?? []))].sort(naturalOrder);
    const { incident } = first;
    if (incident !== null) {
      const ageSeconds = Math.max(0, Math.round(wallSeconds - incident.since));
      return [{ ...first, id: null, fault: { ...incident, ageSeconds }, nodes, alerts: [incident] }];
    }
    const alerts = group.flatMap(({ alert }) => alert ?? []);
    if (group.length === 1) return [{ ...first, fault: shownFault(first.fault), nodes, alerts }];
    const id = nodes.length === 1 ? first.id : null;
    return [{ ...first, id, fault: shownFault(commonFault(first, group)), nodes, alerts }];
  });
}

/** The worst fault of a node and the number of others: "GPU 1 is at 89 °C and 15 more". */
export function worstFaultText(
  faults: readonly Pick<OpenFault, "kind" | "severity" | "summary" | "backSeconds">[],
): string {
  const [worst, ...others] = faults.filter((fault) => fault.severity !== "info" && !isDrill(fault));
  if (worst === undefined) return "";
  const { summary } = shownFault(worst);
  return others.length === 0 ? summary : `${summary} and ${others.length} more`;
}

/** The unconfirmed fault that explains why a node without a confirmed one is degraded; otherwise empty. */
export function pendingFaultText({ state, faults }: Pick<FaultyNode, "state" | "faults">): string {
  if (state !== "degraded" || worstFaultText(faults) !== "") return "";
  // Older informational faults are permanent notes.
  const [newest] = faults.filter((fault) => !isDrill(fault)).sort((a, b) => a.ageSeconds - b.ageSeconds);
  return newest === undefined ? "" : `${newest.summary} (pending)`;
}

/** A key that is equal for faults with the same cause, on any node or GPU and whatever their wording. */
export function causeOf(fault: Fault): string {
  const { kind, severity, subject } = fault;
  const steps = remedyOf(fault).flatMap(({ type }) => (type === "note" ? [] : type));
  return JSON.stringify([kind, severity, subject.startsWith("gpu:") ? "gpu" : subject, xidOf(fault), steps]);
}

function groupOf({ id, role, fault, handled, incident }: Concern): string {
  if (incident !== null) return incident.id;
  if (id === null) return `cluster ${fault.kind} ${fault.subject}`;
  const { acknowledged = null, silenced = null } = handled ?? {};
  const handling = acknowledged === null ? silenced?.id : [acknowledged.by, acknowledged.reason];
  // A group shows one remedy, which must apply to all of its nodes.
  const remedy = generalRemedy({ id, fault });
  return JSON.stringify([role, causeOf(fault), remedy, handling, fault.backSeconds === undefined]);
}

function ifHandled(row: AlertRow | null | undefined): AlertRow | null {
  return row == null || (row.acknowledged === null && row.silenced === null) ? null : row;
}

function isShared({ incident }: Pick<Concern, "incident">): boolean {
  return incident !== null && isSharedFault(incident);
}

/** A shared incident is listed through its other nodes, so it must not hide an equally urgent fault of this one. */
function ownFirst(a: Concern, b: Concern): number {
  const areEqual =
    a.fault.severity === b.fault.severity &&
    a.isNew === b.isNew &&
    (a.handled === null) === (b.handled === null);
  return areEqual ? Number(isShared(a)) - Number(isShared(b)) : 0;
}

function byPriority(a: Concern, b: Concern): number {
  return Number(a.handled !== null) - Number(b.handled !== null) || byUrgency(a.fault, b.fault);
}
