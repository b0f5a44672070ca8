import { now, SimulatedMesh } from "@ringrift/health-server/test-kit";
import { recoveryLimits } from "@ringrift/recovery/internal";
import type { Effect, Environment } from "./environment.ts";
import { Host } from "./host.ts";
import { NodeCommands } from "./node-commands.ts";
import { Operator } from "./operator.ts";
import { alertText, receiverNames, receiverRules, SimulatedReceiver } from "./receivers.ts";
import { SimulatedScheduler } from "./scheduler.ts";
import { Servers } from "./servers.ts";
import { plannedReason, ServiceLog } from "./service-log.ts";
import type { TrainingJob } from "./training.ts";

export interface Setup {
  readonly nodes: number;
  readonly servers: number;
  /** `qualified`: agents add a domain. `lookalike`: the first host is outside the scheduler, and has the second one's short name. */
  readonly names: "exact" | "qualified" | "lookalike";
  readonly replicationLagSeconds: number;
  readonly hasRebootCommand: boolean;
  /** Limits all policies. */
  readonly scope?: "label: rack=r0" | "nodes: gpu-b*" | "label: rack=r1, elsewhere: act" | undefined;
  readonly requeue?: "off" | "advise" | "act";
  readonly requeueLimit?: number;
  readonly requeueReservations?: boolean;
  /** Other jobs are waiting, and take every node that is not reserved. */
  readonly isBusy?: boolean;
  readonly hangGraceSeconds?: number | undefined;
  /** The pager's deadline. The default fits into a scenario. */
  readonly deadlineSeconds?: number;
  /** By fault kind. */
  readonly recovery: Readonly<Record<string, "advise" | "act" | "repair">>;
}

/** The simulated cluster, and the ground truth that the guarantees are checked against. */
export class World {
  readonly setup: Setup;
  readonly hosts: readonly Host[];
  readonly scheduler: SimulatedScheduler;
  readonly receivers: readonly SimulatedReceiver[];
  readonly ownerReceiver: SimulatedReceiver;
  /** Gets critical alerts, and waits for automation. */
  readonly pager: SimulatedReceiver;
  /** Gets critical alerts only while Alertmanager is failing. */
  readonly standby: SimulatedReceiver;
  readonly deadlineSeconds: number;
  readonly servers: Servers;
  readonly operator: Operator;
  readonly commands: NodeCommands;
  readonly service: ServiceLog = new ServiceLog(this);
  readonly timeline: string[] = [];
  /** The time of the timeline's last entry. */
  changedAt = 0;
  readonly #listeners: ((effect: Effect) => void)[] = [];
  readonly #startedAt = now();

  constructor(setup: Setup, onError: (error: unknown) => void) {
    const ids = Array.from({ length: setup.servers }, (_, index) => `server-${index + 1}`);
    const environment: Environment = {
      mesh: new SimulatedMesh(ids, setup.replicationLagSeconds),
      hasRebootCommand: setup.hasRebootCommand,
      record: (effect) => {
        this.trace(effectText(effect));
        for (const listener of this.#listeners) listener(effect);
      },
      trace: (text) => this.trace(text),
    };
    const policies = Object.entries(setup.recovery).map(
      ([kind, policy]) => `  ${kind}: { recovery: ${policy}${setup.scope ? `, ${setup.scope}` : ""} }\n`,
    );
    const { hangGraceSeconds } = setup;
    const restartRules = (["requeue", "requeueLimit", "requeueReservations"] as const).flatMap((key) =>
      setup[key] ? `${key}: ${setup[key]}\n` : [],
    );
    const limits = hangGraceSeconds === undefined ? undefined : { ...recoveryLimits, hangGraceSeconds };
    this.deadlineSeconds = setup.deadlineSeconds ?? 900;
    const rules = `${receiverRules(this.deadlineSeconds)}${restartRules.join("")}capacity: { plannedReasons: ["${plannedReason}"] }\nfaults:\n${policies.join("")}`;
    this.setup = setup;
    this.hosts = Array.from({ length: setup.nodes }, (_, index) => createHost(index, setup, environment));
    this.scheduler = new SimulatedScheduler(this.hosts, environment);
    this.scheduler.queue.isBusy = setup.isBusy === true;
    this.receivers = receiverNames.map((name) => new SimulatedReceiver(name, environment));
    this.ownerReceiver = new SimulatedReceiver("owners", environment);
    this.pager = new SimulatedReceiver("pager", environment);
    this.standby = new SimulatedReceiver("standby", environment);
    this.servers = new Servers({ ...environment, ids, rules, limits, scheduler: this.scheduler, onError });
    this.operator = new Operator(this.servers);
    this.commands = new NodeCommands(this.operator, this.scheduler);
    this.onEffect((effect) => {
      if (effect.type === "approval" || effect.type === "validation")
        this.scheduler.repairBegunAt.set(this.host(effect.node), now());
    });
    this.onEffect(
      (effect) => effect.type === "boot" && this.scheduler.leaving.delete(this.host(effect.node)),
    );
  }

  async start(): Promise<void> {
    await this.servers.start();
    for (const { agent } of this.hosts) agent.connect();
    setInterval(() => {
      this.scheduler.queue.schedule();
      this.service.tick();
      for (const host of this.hosts) {
        host.agent.tick();
        if (!host.isMember) host.removedAt = now();
      }
    }, 1000);
  }

  get jobs(): readonly TrainingJob[] {
    return this.hosts.flatMap(({ training }) => training);
  }

  /** Handles a server's HTTP request. @returns the status */
  async receive(hostname: string, body: unknown): Promise<number> {
    const receiver = [...this.receivers, this.ownerReceiver, this.pager, this.standby].find(
      ({ name }) => name === hostname,
    );
    return (await receiver?.receive(body)) ?? 404;
  }

  /** By ID, or by any index. */
  host(key: string | number): Host {
    const host =
      typeof key === "number" ? this.hosts[key % this.hosts.length] : this.hosts.find(({ id }) => id === key);
    if (host === undefined) throw new Error(`There is no host ${key}.`);
    return host;
  }

  onEffect(listener: (effect: Effect) => void): void {
    this.#listeners.push(listener);
  }

  trace(text: string): void {
    this.changedAt = now();
    this.timeline.push(`${(now() - this.#startedAt).toFixed(2).padStart(8)} s  ${text}`);
  }
}

function createHost(index: number, { names }: Setup, environment: Environment): Host {
  const name = `gpu-${String.fromCharCode(97 + index)}`;
  const rack = `r${Math.floor(index / 3)}`;
  if (names === "lookalike" && index === 0) return new Host("gpu-b.lab", null, rack, environment);
  return new Host(names === "qualified" ? `${name}.dc` : name, name, rack, environment);
}

function effectText(effect: Effect): string {
  if ("job" in effect) return `${effect.type} of job ${effect.job}`;
  if (effect.type === "handover") return `${effect.from} hands over to ${effect.to}`;
  if (effect.type === "ownerNotification")
    return `to ${effect.payload.data.user}: ${effect.payload.data.title}`;
  if (effect.type !== "notification" && effect.type !== "page") return `${effect.type} of ${effect.node}`;
  const { reason, alerts } = effect.payload.data;
  return `${effect.type === "page" ? "pager" : "webhook"} (${reason}): ${alerts.map((alert) => `${alert.resolution ?? alert.severity} ${alertText(alert)}`).join(" | ")}`;
}
