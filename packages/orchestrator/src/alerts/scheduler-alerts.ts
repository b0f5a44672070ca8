// core: pure
import { isAvailable } from "@ringrift/cluster-monitor/internal";
import type { Alert, OpenFault, Scheduler } from "@ringrift/protocol";
import {
  blocksUndrain,
  isDrill,
  isSchedulerFault,
  plainRecovery,
  type Resolution,
  schedulerNames,
  schedulers,
  type UnavailableNodes,
} from "@ringrift/protocol/internal";
import type { AlertFacts } from "./alert-facts.ts";
import { delayOf } from "./alert-step.ts";
import { minShare } from "./failure-domains.ts";
import { removed } from "./resolution.ts";
import { outageFault, type Removal, removalFault, removalGroupFault } from "./scheduler-fault-text.ts";
import { leastAgents, togetherSeconds } from "./stopped-together.ts";
import { isOfWholeNode, type Visibility, visibilityOfRemoved } from "./visibility.ts";

/** A node that the scheduler took out of service, and that has or needs an alert for it. */
interface Member extends Removal {
  readonly fault: OpenFault;
  readonly alert: Alert | undefined;
  readonly isExplained: boolean;
}

interface Group {
  readonly subject: string;
  readonly members: Member[];
}

/**
 * Turns the schedulers' readings into faults for one step. They are not faults of a node's health, so they affect
 * neither its state nor any automatic action. The alerts are the only memory: without a reading, they stay as they are.
 */
export class SchedulerAlerts {
  readonly clusterFaults: OpenFault[] = [];
  readonly #before: readonly Alert[];
  readonly #facts: AlertFacts;
  readonly #members: Member[] = [];
  readonly #groups: Group[] = [];
  /** By member subject and node. */
  readonly #parents = new Map<string, string>();
  #handled: ReadonlySet<string> | undefined;

  constructor(before: readonly Alert[], facts: AlertFacts) {
    this.#before = before;
    this.#facts = facts;
    for (const scheduler of schedulers) {
      const reading = facts.schedulers?.get(scheduler);
      if (reading?.state === "unresponsive")
        this.clusterFaults.push(this.#changed(outageFault(scheduler, reading.error)));
      if (reading?.state === "listed") this.#take(scheduler, reading.unavailable);
    }
  }

  /** The faults by node. @param ofCluster The cluster's alerts after this step. */
  nodeFaults(ofCluster: readonly Alert[]): ReadonlyMap<string, readonly OpenFault[]> {
    const waiting = new Set<Member>();
    for (const { subject, members } of this.#groups) {
      const group = ofCluster.find((alert) => isGroup(alert) && alert.subject === subject);
      for (const member of members)
        if (group?.state === "firing") this.#parents.set(`${member.fault.subject} ${member.node}`, group.id);
        else if (group !== undefined) waiting.add(member);
    }
    // A node waits for its pending group, so that nodes which fail one after another are notified once.
    const faultOf = (member: Member): OpenFault =>
      waiting.has(member) ? { ...member.fault, alertAfterSeconds: 2 * delayOf(member.fault) } : member.fault;
    const byNode = Map.groupBy(this.#members, ({ node }) => node);
    return new Map(Array.from(byNode, ([node, members]) => [node, members.map(faultOf)]));
  }

  /** The ID of the group alert that replaces a node's alert. */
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
    const reading = this.#facts.schedulers?.get(scheduler);
    if (reading?.state === "absent") return removed(`The leader no longer has access to ${name}.`);
    if (reading?.state === "unresponsive") return removed("A rule turned the alert off.");
    if (reading?.state !== "listed" || alert.kind === "scheduler_unresponsive") return plainRecovery;
    const nodes = isGroup(alert) ? this.#membersOf(alert) : [alert];
    const known = new Set(this.#facts.nodes.map(({ id }) => id));
    const { length } = nodes.filter(
      ({ node }) => node !== null && (reading.unavailable.has(node) || !known.has(node)),
    );
    if (length === 0) return plainRecovery;
    const subject = !isGroup(alert) ? "The node is" : length === 1 ? "1 node is" : `${length} nodes are`;
    return removed(`${subject} not back in service in ${name}.`);
  }

  /** Including those that the outage of their node explains by now. */
  #membersOf(group: Alert): readonly Alert[] {
    const outages = new Set<string | null>(this.#before.flatMap(({ id, node }) => (node === null ? [] : id)));
    return this.#before.filter(
      (alert) =>
        alert.explainedBy === group.id || (isSchedulerFault(alert) && outages.has(alert.explainedBy)),
    );
  }

  #isKnown(alert: Alert): boolean {
    const scheduler = schedulerOf(alert);
    const state = scheduler && this.#facts.schedulers?.get(scheduler)?.state;
    return alert.kind === "scheduler_unresponsive"
      ? state !== undefined
      : state === "listed" || state === "absent";
  }

  #take(scheduler: Scheduler, unavailable: UnavailableNodes): void {
    if (![...unavailable.values()].some((reason) => reason !== null)) return;
    const agents = this.#facts.nodes.filter(({ role, state }) => role === "agent" && state !== "retired");
    const open = this.#before.filter(({ state }) => state !== "resolved");
    const byNode = Map.groupBy(open, ({ node }) => node);
    const members = agents.flatMap(({ id: node, state }): Member | [] => {
      const reason = unavailable.get(node);
      if (reason == null) return [];
      const fault = this.#changed(removalFault(scheduler, { node, reason }));
      const own = byNode.get(node) ?? [];
      const alert = own.find(({ kind, subject }) => kind === fault.kind && subject === fault.subject);
      // An offline node has its own alert, or will get one unless its shutdown was planned.
      const isExplained = state === "offline" || own.some(explainsRemoval);
      if (fault.severity === "info" || (isExplained && alert?.state !== "firing")) return [];
      return { node, reason, fault, alert, isExplained };
    });
    const isNoneUsable = !agents.some((node) => isAvailable(node) && !unavailable.has(node.id));
    const isMany = ({ length }: readonly Member[], tookLast: boolean): boolean =>
      length >= Math.min(leastAgents, agents.length * minShare) || (length > 0 && isNoneUsable && tookLast);
    for (const group of this.#findGroups(scheduler, members, isMany)) {
      this.#groups.push(group);
      const fault = removalGroupFault(scheduler, group.subject, group.members, agents.length);
      this.clusterFaults.push(this.#changed(fault));
    }
    this.#members.push(...members);
  }

  /** No node joins an acknowledged or silenced group, which would hide a new failure. */
  #findGroups(
    scheduler: Scheduler,
    all: readonly Member[],
    isMany: (members: readonly Member[], tookLast: boolean) => boolean,
  ): readonly Group[] {
    const earlier = this.#before.filter((alert) => isGroup(alert) && schedulerOf(alert) === scheduler);
    const firing = earlier
      .filter(({ state }) => state === "firing")
      .map((group) => ({ ...group, members: all.filter(({ alert }) => alert?.explainedBy === group.id) }));
    const grouped = new Set(firing.flatMap(({ members }) => members));
    const free = all.filter(
      (each) => !grouped.has(each) && !each.isExplained && !this.#isHandled(each.alert),
    );
    const growing = firing.find((group) => !this.#isHandled(group));
    growing?.members.push(...free);
    // Operators return nodes one after another, and the last ones need no alerts of their own.
    const isRecovering = (id: string): boolean =>
      this.#before.some(
        ({ explainedBy, goneSeconds }) => explainedBy === id && (goneSeconds ?? Infinity) < togetherSeconds,
      );
    const wasMany = (id: string, { length }: readonly Member[]): boolean =>
      length > 0 &&
      (isRecovering(id) ||
        length <
          this.#before.filter((alert) => alert.explainedBy === id && alert.goneSeconds === null).length);
    const groups = firing.filter(({ id, members }) => isMany(members, true) || wasMany(id, members));
    // If its alert is already firing, something else took the last usable node, such as planned maintenance.
    const tookLast = free.some(({ alert }) => alert?.state !== "firing");
    if (growing !== undefined || !isMany(free, tookLast)) return groups;
    const pending = earlier.find(({ state }) => state === "pending");
    let number = 1;
    while (earlier.some(({ subject }) => subject === `scheduler:${scheduler}:${number}`)) number += 1;
    return [...groups, { subject: pending?.subject ?? `scheduler:${scheduler}:${number}`, members: free }];
  }

  #isHandled(alert: Pick<Alert, "id"> | undefined): boolean {
    this.#handled ??= this.#facts.handled?.(this.#before);
    return alert !== undefined && this.#handled?.has(alert.id) === true;
  }

  #changed(fault: OpenFault): OpenFault {
    return this.#facts.rules?.changed(fault) ?? fault;
  }
}

function isGroup({ kind }: Alert): boolean {
  return kind === "nodes_out_of_service";
}

function schedulerOf({ subject }: Alert): Scheduler | undefined {
  return schedulers.find((name) => name === subject.split(":")[1]);
}

/** Whether an alert already says that its node cannot run jobs. */
function explainsRemoval(alert: Alert): boolean {
  if (alert.state !== "firing" || alert.goneSeconds !== null || isSchedulerFault(alert) || isDrill(alert))
    return false;
  const isHold = alert.kind === "repair_failed" || alert.kind === "inspection_required";
  return isHold || isOfWholeNode(alert.kind) || blocksUndrain(alert);
}
