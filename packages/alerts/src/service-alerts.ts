// core: pure

import { schedulerNames } from "@ringrift/presentation/internal";
import type { Alert, OpenFault, Scheduler } from "@ringrift/protocol";
import {
  blocksUndrain,
  conditionSeconds,
  isDrill,
  isSchedulerFault,
  plainRecovery,
  type Resolution,
  schedulers,
} from "@ringrift/protocol/internal";
import type { AlertFacts } from "./alert-facts.ts";
import { delayOf } from "./alert-step.ts";
import { CapacityLimit, rootOf } from "./capacity-limit.ts";
import { removed } from "./resolution.ts";
import {
  capacityFault,
  capacityText,
  denialFault,
  outageFault,
  outOfServiceFault,
} from "./scheduler-fault-text.ts";
import { ServiceStates, type Unavailable } from "./service-states.ts";
import { togetherSeconds } from "./stopped-together.ts";
import { isOfWholeNode, type Visibility, visibilityOfRemoved } from "./visibility.ts";

/** A node waits this long for a pending capacity alert, so that nodes which fail together are notified once. */
const maxWaitSeconds = 360;

/** A node that is out of service without declared work. */
interface Member extends Unavailable {
  /** Its `node_out_of_service` alert. */
  readonly alert: Alert | undefined;
  /** Another alert that explains why it cannot run jobs. */
  readonly cause: Alert | undefined;
  /** The root of the cause's alert chain. */
  readonly root: Alert | undefined;
}

/** An alert whose nodes exceed the capacity limit. */
export interface CapacityLoss {
  readonly text: string;
  readonly level: number;
  /** How long a pending capacity alert has observed it. */
  readonly seconds?: number | undefined;
}

const unobserved = new ServiceStates({ drains: [] });

/**
 * Converts scheduler states to faults for one step. These are not health faults, so they affect neither a node's
 * state nor any automatic action. The alerts are the only stored state: without a reading, they do not change.
 */
export class ServiceAlerts {
  readonly clusterFaults: OpenFault[] = [];
  /** By alert ID. */
  readonly losses: Map<string, CapacityLoss> = new Map();
  readonly #before: readonly Alert[];
  readonly #facts: AlertFacts;
  readonly #states: ServiceStates;
  readonly #members: Member[] = [];
  /** The members that count toward a capacity alert, by its subject. */
  readonly #groups = new Map<string, CapacityLoss & { readonly members: ReadonlySet<Member> }>();
  /** By member subject and node. */
  readonly #parents = new Map<string, string>();

  constructor(before: readonly Alert[], facts: AlertFacts) {
    this.#before = before;
    this.#facts = facts;
    this.#states = facts.service ?? unobserved;
    for (const { scheduler, state, error = "" } of this.#states.readings) {
      if (state === "unresponsive") this.clusterFaults.push(this.#changed(outageFault(scheduler, error)));
      if (state === "forbidden") this.clusterFaults.push(this.#changed(denialFault(scheduler, error)));
      if (state === "listed" && this.#states.hasOutOfService(scheduler)) this.#collect(scheduler);
    }
  }

  /** The faults by node. @param ofCluster The cluster's alerts after this step. */
  nodeFaults(ofCluster: readonly Alert[]): ReadonlyMap<string, readonly OpenFault[]> {
    const waiting = new Set<Member>();
    for (const [subject, { members, ...loss }] of this.#groups) {
      const group = ofCluster.findLast((alert) => isGroup(alert) && alert.subject === subject);
      if (group === undefined) continue;
      this.losses.set(group.id, loss);
      // A node that fails after the notification needs its own.
      const isOpen = !this.#before.some(({ id, told }) => id === group.id && told);
      for (const member of members)
        if (group.state === "pending") waiting.add(member);
        else if (isOpen || member.alert?.explainedBy === group.id)
          this.#parents.set(`scheduler:${member.scheduler} ${member.node}`, group.id);
    }
    const alerting = this.#members.filter(
      ({ alert, cause, isAdvancing }) => alert?.state === "firing" || (cause === undefined && !isAdvancing),
    );
    const faultOf = (member: Member): OpenFault => {
      const step = mayBeStranded(member.alert) && !member.isAdvancing ? member.step : undefined;
      const fault = this.#changed(withAge(outOfServiceFault({ ...member, step }), member.alert));
      return waiting.has(member)
        ? { ...fault, alertAfterSeconds: Math.max(maxWaitSeconds, delayOf(fault)) }
        : fault;
    };
    const byNode = Map.groupBy(alerting, ({ node }) => node);
    return new Map(Array.from(byNode, ([node, members]) => [node, members.map(faultOf)]));
  }

  /** The ID of the capacity alert that replaces a node's alert. */
  parentOf(alert: Alert): string | null {
    if (alert.kind !== "node_out_of_service") return null;
    if (this.#isKnown(alert)) return this.#parents.get(`${alert.subject} ${alert.node}`) ?? null;
    return this.#before.find((other) => other.id === alert.explainedBy && isGroup(other))?.id ?? null;
  }

  /** Undefined for other alerts. */
  visibilityOf(alert: Alert): Visibility | undefined {
    if (!isSchedulerFault(alert)) return undefined;
    const isKnown = this.#isKnown(alert);
    // A brief outage or removal must not count as flapping, which would delay the resolution of a later one.
    return isKnown && alert.state === "pending"
      ? visibilityOfRemoved("")
      : { wouldList: () => isKnown, removed: null };
  }

  /** Undefined for other alerts. */
  resolutionOf(alert: Alert): Resolution | undefined {
    const scheduler = schedulerOf(alert);
    if (!isSchedulerFault(alert) || scheduler === undefined) return undefined;
    const name = schedulerNames[scheduler];
    const state = this.#stateOf(scheduler);
    if (state === "absent") return removed(`The leader no longer has access to ${name}.`);
    if (state !== "listed") return removed("A rule turned the alert off.");
    if (alert.kind === "scheduler_unresponsive") return plainRecovery;
    const members = new Set(this.#before.flatMap((each) => (each.explainedBy === alert.id ? each.node : [])));
    // The members of a group can have other alerts instead of their own.
    for (const { node, scheduler: own } of this.#members) if (own === scheduler) members.add(node);
    const known = new Map(this.#facts.nodes.map((node) => [node.id, node]));
    const { length } = [...(isGroup(alert) ? members : [alert.node])].filter((id) => {
      const node = known.get(id ?? "");
      return !node || !this.#states.isListed(node.id, scheduler) || this.#states.of(node, scheduler);
    });
    if (length === 0) return plainRecovery;
    const subject = !isGroup(alert) ? "The node is" : length === 1 ? "1 node is" : `${length} nodes are`;
    return removed(`${subject} not back in service in ${name}.`);
  }

  #stateOf(scheduler: Scheduler | undefined): string | undefined {
    return this.#states.readings.find((reading) => reading.scheduler === scheduler)?.state;
  }

  #isKnown(alert: Alert): boolean {
    const state = this.#stateOf(schedulerOf(alert));
    return alert.kind === "scheduler_unresponsive"
      ? state !== undefined
      : state === "listed" || state === "absent";
  }

  #collect(scheduler: Scheduler): void {
    const agents = this.#facts.nodes.filter(
      ({ id, role, state }) =>
        role === "agent" && state !== "retired" && this.#states.isListed(id, scheduler),
    );
    const open = this.#before.filter(({ state }) => state !== "resolved");
    const byNode = Map.groupBy(open, ({ node }) => node);
    const byId = new Map(open.map((alert) => [alert.id, alert]));
    const all = agents.flatMap((node) => this.#states.of(node, scheduler) ?? []);
    const members = all.flatMap((each): Member | [] => {
      const own = byNode.get(each.node) ?? [];
      const alert = own.find(
        ({ kind, subject }) => kind === "node_out_of_service" && subject.endsWith(scheduler),
      );
      const causes = own.filter(explainsRemoval);
      // A multi-node incident accounts for more of the lost capacity than a node's own alert.
      const cause =
        causes.find((each) => rootOf(each, byId).node === null) ??
        causes.find(({ severity }) => severity === "critical") ??
        causes[0];
      const root = cause && rootOf(cause, byId);
      return each.isPlanned ? [] : { ...each, alert, cause, root };
    });
    this.#members.push(...members);
    const isSilenced = ({ node, cause }: Member): boolean =>
      ["node_out_of_service", cause?.kind].some((kind) => kind && this.#facts.isSilenced?.(node, kind));
    const lost = members.filter((each) => !each.isAdvancing && !each.isBusy && !isSilenced(each));
    const planned = all.flatMap(({ node, isPlanned }) => (isPlanned ? node : []));
    this.#evaluateCapacity(scheduler, lost, planned, agents);
  }

  #evaluateCapacity(
    scheduler: Scheduler,
    lost: readonly Member[],
    planned: readonly string[],
    agents: AlertFacts["nodes"],
  ): void {
    const gpus = new CapacityLimit(agents, this.#states.capacity.criticalShare);
    const ids = (members: readonly Member[]): string[] => members.map(({ node }) => node);
    const lossOf = (members: readonly Member[]): CapacityLoss => ({
      text: capacityText(gpus.shareOf(ids(members)), ids(members)),
      level: gpus.levelOf(ids(members)),
    });
    const group = this.#before.find(
      (alert) => isGroup(alert) && schedulerOf(alert) === scheduler && alert.state !== "resolved",
    );
    // If its alert is already firing, planned work has taken the last usable node.
    const tookLast = (members: readonly Member[]): boolean =>
      gpus.areAll(ids(members), planned) &&
      (group !== undefined || members.some(({ alert, cause }) => (cause ?? alert)?.state !== "firing"));
    // An incident that exceeds the limit by itself is escalated instead.
    const incidents = Map.groupBy(lost, ({ root }) => root?.notification ?? root?.id);
    const escalated = new Map<string, readonly Member[]>();
    const rest = [...incidents.values()].flatMap((members) => {
      const root = members[0]?.root;
      if (root === undefined || group?.state === "firing" || !gpus.isCritical(ids(members))) return members;
      escalated.set(root.id, members);
      return [];
    });
    const ageSeconds = countedSeconds(this.#before.filter(({ id }) => !escalated.has(id)));
    for (const [id, members] of escalated)
      this.losses.set(id, { ...lossOf(members), seconds: group?.ageSeconds ?? ageSeconds });
    if (!gpus.isCritical(ids(rest)) && !tookLast(rest) && !this.#isRecovering(group, rest)) return;
    const subject = group?.subject ?? `scheduler:${scheduler}:1`;
    // It absorbs the escalated incidents when it fires, which is not a further loss.
    this.#groups.set(subject, { ...lossOf(rest), level: lossOf(lost).level, members: new Set(rest) });
    const fault = { ...capacityFault(scheduler, subject, rest, agents.length), ageSeconds };
    this.clusterFaults.push(this.#changed(withAge(fault, group)));
  }

  /** Operators return nodes one after another, and the last ones need no alerts of their own. */
  #isRecovering(group: Alert | undefined, { length }: readonly Member[]): boolean {
    if (group?.state !== "firing" || length === 0) return false;
    return this.#before.some(
      ({ node, explainedBy, goneSeconds }) =>
        explainedBy === group.id &&
        (goneSeconds === null
          ? !this.#members.some((each) => each.node === node)
          : goneSeconds < togetherSeconds),
    );
  }

  #changed(fault: OpenFault): OpenFault {
    return this.#facts.rules?.changed(fault) ?? fault;
  }
}

/** A pending alert is dropped once its node is seen in service, so time without a leader or a reading counts too. */
function withAge(fault: OpenFault, alert: Alert | undefined): OpenFault {
  return alert?.state === "pending" ? { ...fault, ageSeconds: alert.ageSeconds } : fault;
}

/** The time that these alerts have accrued toward escalation. The alert that now represents the loss inherits it. */
function countedSeconds(alerts: readonly Alert[]): number {
  const clocks = alerts.flatMap(({ goneSeconds, observed }) =>
    goneSeconds ? [] : (observed?.capacitySeconds ?? []),
  );
  return Math.max(0, ...clocks.filter((seconds) => seconds < conditionSeconds.capacity));
}

/** A firing `node_out_of_service` alert must observe its node as idle before it calls it stranded. */
export function mayBeStranded(alert: Alert | undefined): boolean {
  return alert?.state !== "firing" || alert.condition?.name === "stranded";
}

function isGroup({ kind }: Alert): boolean {
  return kind === "nodes_out_of_service";
}

function schedulerOf({ subject }: Alert): Scheduler | undefined {
  return schedulers.find((name) => name === subject.split(":")[1]);
}

/** Whether an alert already reports that its node cannot run jobs. An outage's alert may still be pending. */
function explainsRemoval(alert: Alert): boolean {
  if (alert.goneSeconds !== null || isSchedulerFault(alert) || isDrill(alert)) return false;
  if (isOfWholeNode(alert.kind)) return true;
  return alert.state === "firing" && (alert.kind === "inspection_required" || blocksUndrain(alert));
}
