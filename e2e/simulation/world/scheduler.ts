import { after, now, sleep } from "@ringrift/health-server/test-kit";
import type { Drain } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import {
  isManualReason,
  markedReason,
  readReason,
  type ScheduledNode,
  type SchedulerAdapter,
} from "@ringrift/scheduler/internal";
import type { Environment } from "./environment.ts";
import type { Host } from "./host.ts";
import { JobQueue, type SlurmClient } from "./job-queue.ts";
import { ServiceOutage } from "./outage.ts";
import { ShortJobs } from "./short-jobs.ts";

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
  readonly at: number;
  isCanceled: boolean;
}

/** `other`: Slurm itself, a health checker, or a person who uses scontrol. */
type Origin = "automation" | "operator" | "other";

interface Reason {
  readonly text: string;
  readonly since: number;
  readonly origin: Origin;
}

/** A crash loses the changes of this period. */
const unsavedSeconds = 5;

/** A Slurm controller, as the scheduler adapter presents it. */
export class SimulatedScheduler {
  readonly outage: ServiceOutage = new ServiceOutage();
  readonly queue: JobQueue;
  readonly shortJobs: ShortJobs = new ShortJobs();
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
  /** Hosts in a maintenance reservation. */
  readonly reserved: Set<Host> = new Set();
  readonly reservedUntil: Map<Host, number> = new Map();
  /** Hosts whose boot a crash has made the controller forget, so that it still waits for it. */
  readonly forgottenBoots: Set<Host> = new Set();
  readonly #allHosts: readonly Host[];
  readonly #hosts: ReadonlyMap<string, Host>;
  readonly #reasons = new Map<Host, Reason>();
  readonly #replaced = new Map<Host, Reason | undefined>();
  readonly #changedAt = new Map<Host, number>();
  readonly #updating = new Set<Host>();
  readonly #environment: Environment;

  constructor(hosts: readonly Host[], environment: Environment) {
    this.#hosts = new Map(
      hosts.flatMap((host) => (host.schedulerName === null ? [] : [[host.schedulerName, host]])),
    );
    const inService = (): Host[] =>
      [...this.#hosts.values()].filter(
        (host) =>
          host.isPowered && !host.isRebootPending && !this.#reasons.has(host) && !this.reserved.has(host),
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

  /** A maintenance reservation. */
  reserve(host: Host, seconds: number): void {
    this.reserved.add(host);
    this.reservedUntil.set(host, now() + seconds);
    after(seconds, () => this.reserved.delete(host));
  }

  /** Like `scontrol update`. Null undrains the node. Each change ends the automation's responsibility for hidden faults. */
  setDrain(host: Host, text: string | null, origin: Origin = "other"): void {
    this.#replaced.set(host, this.#reasons.get(host));
    if (text === null) this.forgottenBoots.delete(host);
    if (text === null) this.#reasons.delete(host);
    else if (host.schedulerName !== null) this.#reasons.set(host, { text, since: Math.round(now()), origin });
    this.#changedAt.set(host, now());
    for (const fault of host.faults) fault.isHidden = false;
  }

  /** Slurm drains a node by itself, unless it is already drained. */
  remove(host: Host, reason: string): void {
    if (host.schedulerName === null || this.#reasons.has(host) || this.leaving.has(host)) return;
    this.setDrain(host, reason);
  }

  /** The controller restarts from its saved state, without its latest automatic drains and without recent boots. */
  crash(seconds: number): void {
    this.outage.begin("refuses", seconds);
    for (const [host, { origin, since }] of this.#reasons) {
      if (origin !== "automation") continue;
      if (now() - since < unsavedSeconds && this.#replaced.get(host) === undefined) this.setDrain(host, null);
      else if (now() - (host.boots.at(-1)?.at ?? 0) < 60) this.forgottenBoots.add(host);
    }
  }

  originOf(host: Host): Origin | undefined {
    return this.#reasons.get(host)?.origin;
  }

  /** False for a host outside the scheduler. */
  isOutOfService(host: Host): boolean {
    if (host.schedulerName === null) return false;
    const { drain, isDown } = this.#node(host.schedulerName, host);
    return drain !== null || isDown || this.reserved.has(host);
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
      const origin = isAutomatic ? "automation" : "operator";
      let arrival: Promise<void> | undefined;
      await call(() => {
        if (isAutomatic) record({ type: text === null ? "undrain" : "drain", node: host.id });
        if (delaySeconds === 0) return this.setDrain(host, text, origin);
        this.#updating.add(host);
        arrival = sleep(delaySeconds).then(() => {
          this.#updating.delete(host);
          this.setDrain(host, text, origin);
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
          const out = nodes().filter(({ name }) => this.isOutOfService(this.#hosts.get(name) as Host));
          const outOfService = out.map(({ name, down }) => {
            const host = this.#hosts.get(name) as Host;
            const text = this.#reasons.get(host)?.text ?? "";
            return {
              node: name,
              reason: readReason(text, "").reason || (down?.state ?? "maintenance reservation"),
              isPlanned: isManualReason(text) || this.leaving.has(host) || this.reserved.has(host),
              isRebooting: this.#isRebooting(host),
              isBusy: host.jobs > 0 && host.isPowered,
            };
          });
          return {
            inService: [...this.#hosts.keys()].filter((name) => !out.some((node) => node.name === name)),
            outOfService,
          };
        }),
      finishedJobs: () => call(() => this.shortJobs.list()),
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

  #isRebooting(host: Host): boolean {
    return (host.isRebootPending || this.forgottenBoots.has(host)) && !this.#environment.hasRebootCommand;
  }

  #node(name: string, host: Host): ScheduledNode {
    const drain = this.drainOf(host);
    const { since = now() } = host.absence ?? {};
    const isOff = !host.isPowered && !this.leaving.has(host) && now() - since > notRespondingSeconds;
    const isRebooting = this.#isRebooting(host);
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
