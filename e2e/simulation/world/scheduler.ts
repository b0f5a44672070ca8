import { now, sleep } from "@ringrift/health-server/test-kit";
import type { Drain } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import {
  isSlurmReason,
  markedReason,
  readReason,
  type ScheduledNode,
  type SchedulerAdapter,
} from "@ringrift/scheduler/internal";
import type { Environment } from "./environment.ts";
import type { Host } from "./host.ts";
import { JobQueue, type SlurmClient } from "./job-queue.ts";
import { ServiceOutage } from "./outage.ts";

const responseSeconds = 0.03;
const timeoutSeconds = 10;
/** Slurm marks a node that is off as not responding after this time. */
const notRespondingSeconds = 100;

/** An operator's request to repair a node. */
export interface RepairRequest {
  readonly bootId: string;
  readonly keepsDrain: boolean;
  /** The request applies while the node is drained with this reason. */
  readonly reason: string | undefined;
  isCanceled: boolean;
}

/** A period in which Slurm itself kept a node out of service. */
export interface Removal {
  readonly host: Host;
  readonly since: number;
  until: number | null;
  /** Whether the node has been in service since. */
  isResumed: boolean;
}

/** A Slurm controller, as the scheduler adapter presents it. */
export class SimulatedScheduler {
  readonly outage: ServiceOutage = new ServiceOutage();
  readonly queue: JobQueue;
  /** Hosts that an autoscaler has powered down. */
  readonly leaving: Set<Host> = new Set();
  /** The host that an operator's request is changing. */
  operatorTarget: Host | null = null;
  /** How long an automatic drain or undrain takes to reach the controller, which lets an operator overtake it. */
  updateSeconds = 0;
  /** The latest one of each host. */
  readonly repairRequests: Map<Host, RepairRequest> = new Map();
  /** When each host last approved a reboot or started a validation. */
  readonly repairBegunAt: Map<Host, number> = new Map();
  readonly removals: Removal[] = [];
  readonly #allHosts: readonly Host[];
  readonly #hosts: ReadonlyMap<string, Host>;
  readonly #reasons = new Map<Host, { readonly text: string; readonly since: number }>();
  readonly #changedAt = new Map<Host, number>();
  readonly #updating = new Set<Host>();
  readonly #environment: Environment;

  constructor(hosts: readonly Host[], environment: Environment) {
    this.#hosts = new Map(
      hosts.flatMap((host) => (host.schedulerName === null ? [] : [[host.schedulerName, host]])),
    );
    const inService = (): Host[] =>
      [...this.#hosts.values()].filter(
        (host) => host.isPowered && !host.isRebootPending && !this.#reasons.has(host),
      );
    this.queue = new JobQueue(this.outage, inService, environment);
    this.#allHosts = hosts;
    this.#environment = environment;
  }

  drainOf(host: Host): Drain | null {
    const reason = this.#reasons.get(host);
    return reason === undefined ? null : describe(host, reason.text, reason.since);
  }

  manualRepairOf(host: Host): RepairRequest | undefined {
    const request = this.repairRequests.get(host);
    return request?.isCanceled === false && request.reason === this.drainOf(host)?.reason
      ? request
      : undefined;
  }

  isInRepair(host: Host): boolean {
    if (this.manualRepairOf(host) !== undefined) return true;
    return this.drainOf(host)?.repairBoot !== undefined && !this.#isRepairExempt(host);
  }

  /** A shared incident cancels a repair that has not reached its reboot, but leaves the mark on the drain. */
  #isRepairExempt(host: Host): boolean {
    const since = this.changedAt(host);
    if ((this.repairBegunAt.get(host) ?? 0) >= since) return false;
    const rack = this.#allHosts.filter(({ rack }) => rack === host.rack);
    const hadFault = ({ faults }: Host, port: string): boolean =>
      faults.some(({ subject, clearedAt }) => subject === port && (clearedAt ?? now()) >= since);
    return (
      rack.length >= 3 &&
      host.faults.some(
        ({ type, subject }) => type.kind === "port_down" && rack.every((peer) => hadFault(peer, subject)),
      )
    );
  }

  /** Whether the servers may remove the node's drain by themselves. */
  hasManagedDrain(host: Host): boolean {
    return this.drainOf(host)?.alert != null || this.manualRepairOf(host)?.keepsDrain === false;
  }

  /** Whether an automatic drain or undrain is on its way. */
  isUpdating(host: Host): boolean {
    return this.#updating.has(host);
  }

  /** When the node was last drained or undrained. */
  changedAt(host: Host): number {
    return this.#changedAt.get(host) ?? 0;
  }

  /** Since when a server could know that the node is not drained. */
  knownUndrainedSince(host: Host): number {
    if (this.#reasons.has(host)) return Number.POSITIVE_INFINITY;
    return this.#changedAt.has(host) ? Math.max(this.changedAt(host), this.outage.until) : 0;
  }

  /** Like `scontrol update`. Null undrains the node. Each change ends the automation's responsibility for hidden faults. */
  setDrain(host: Host, text: string | null): void {
    if (text === null) this.#reasons.delete(host);
    else if (host.schedulerName !== null) this.#reasons.set(host, { text, since: Math.round(now()) });
    this.#changedAt.set(host, now());
    for (const fault of host.faults) fault.isHidden = false;
    for (const removal of this.removals.filter((each) => each.host === host)) {
      removal.until ??= now();
      removal.isResumed ||= text === null;
    }
  }

  /** Slurm drains a node by itself, unless it is already drained. */
  remove(host: Host, reason: string): void {
    if (host.schedulerName === null || this.#reasons.has(host) || this.leaving.has(host)) return;
    this.setDrain(host, reason);
    this.removals.push({ host, since: now(), until: null, isResumed: false });
  }

  /** The adapter of one server process. */
  adapter(client: SlurmClient): SchedulerAdapter {
    const call = async <Value>(action: () => Value): Promise<Value> => {
      const { mode } = this.outage;
      const failure = (): Error =>
        new SchedulerError("Slurm is not responding.", { code: "SCHEDULER_FAILED" });
      if (!client.isRunning() || mode === "refuses") throw failure();
      const value = action();
      await sleep(mode === null ? responseSeconds : timeoutSeconds);
      if (this.outage.mode === null && mode === null) return value;
      throw failure();
    };
    const change = ({ name }: ScheduledNode, action: (host: Host) => void): Promise<void> =>
      call(() => action(this.#hosts.get(name) as Host));
    const nodes = (): ScheduledNode[] => [...this.#hosts].map(([name, host]) => this.#node(name, host));
    const { record } = this.#environment;
    const update = async (node: ScheduledNode, text: string | null, isAutomatic: boolean): Promise<void> => {
      const host = this.#hosts.get(node.name) as Host;
      const delaySeconds = isAutomatic ? this.updateSeconds : 0;
      let arrival: Promise<void> | undefined;
      await call(() => {
        if (isAutomatic) record({ type: text === null ? "undrain" : "drain", node: host.id });
        if (delaySeconds === 0) return this.setDrain(host, text);
        this.#updating.add(host);
        arrival = sleep(delaySeconds).then(() => {
          this.#updating.delete(host);
          this.setDrain(host, text);
        });
      });
      await arrival;
    };
    return {
      scheduler: "slurm",
      jobControl: this.queue.control(client),
      access: async () => ({ scheduler: "slurm", problem: null, nextStep: null }),
      nodeNames: () => call(() => [...this.#hosts.keys()]),
      drains: () => call(() => nodes().flatMap(({ drain, down }) => drain ?? down ?? [])),
      serviceStates: () =>
        call(() => {
          const out = nodes().filter(({ drain, isDown }) => drain !== null || isDown);
          const reasonOf = (name: string): string | null => {
            const text = this.#reasons.get(this.#hosts.get(name) as Host)?.text;
            return text !== undefined && isSlurmReason(text) ? text : null;
          };
          const unavailable = new Map(out.map(({ name }) => [name, reasonOf(name)]));
          return { inService: [...this.#hosts.keys()].filter((name) => !unavailable.has(name)), unavailable };
        }),
      look: (name) => call(() => nodes().find((node) => node.name === name) ?? null),
      inService: (names) =>
        call(() =>
          nodes().flatMap(({ name, drain, isDown }) =>
            names.includes(name) && !drain && !isDown ? name : [],
          ),
        ),
      presence: (names) =>
        call(
          () =>
            new Map(
              names.map((name) => [
                name,
                this.leaving.has(this.#hosts.get(name) as Host) ? "leaving" : "present",
              ]),
            ),
        ),
      drain: (node, order) => update(node, markedReason(order), order.alert !== null),
      undrain: (node) => update(node, null, this.#hosts.get(node.name) !== this.operatorTarget),
      reboot: (node) =>
        change(node, (host) => {
          record({ type: "order", node: host.id });
          host.orderReboot();
        }),
    };
  }

  #node(name: string, host: Host): ScheduledNode {
    const drain = this.drainOf(host);
    const { since = now() } = host.absence ?? {};
    const isOff = !host.isPowered && !this.leaving.has(host) && now() - since > notRespondingSeconds;
    const isRebooting = host.isRebootPending && !this.#environment.hasRebootCommand;
    if (drain !== null || !(isOff || isRebooting)) return { name, drain, isDown: isOff || isRebooting };
    const state = isRebooting ? "rebooting" : "not responding";
    return { name, drain, isDown: true, down: { ...describe(host, "", Math.round(since)), state } };
  }
}

function describe({ schedulerName, jobs }: Host, text: string, since: number): Drain {
  return {
    ...readReason(text, "root"),
    node: schedulerName ?? "",
    scheduler: "slurm",
    since,
    jobs,
    jobIds: [],
  };
}
