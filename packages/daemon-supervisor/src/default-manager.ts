import { type EventSubscriber, HealthCheckResult } from "@ringrift/protocol";
import { definedNames, EventSubscribers } from "@ringrift/protocol/internal";
import { Manager } from "./manager.ts";
import type { DaemonManager } from "./manager-options.ts";

/** The process-wide manager. Callers can query it before it has daemons, so an empty one is never healthy. */
export interface DefaultDaemonManager extends DaemonManager {
  /** Returns an unknown result if no daemon has this name. */
  getDaemonHealth(name: string): HealthCheckResult;
  /** True if the manager is running, has at least one daemon, and every critical daemon is healthy. */
  livenessProbe(): boolean;
  /** Receives `DAEMON_*` and `COORDINATOR_*` events until the returned function is called. */
  subscribe(subscriber: EventSubscriber): () => void;
}

let instance: DefaultDaemonManager | undefined;

/**
 * Returns the process-wide daemon manager, creating it on first use. Define its daemons with `reload`, then call
 * `start`. Daemons are identified by the names that your application gives them.
 *
 * @example
 * import { setTimeout } from "node:timers/promises";
 * import { defineService, getDaemonManager } from "@ringrift/daemon-supervisor";
 *
 * const DaemonType = { AUTO_SYNC: "auto_sync" } as const;
 * const dm = getDaemonManager();
 * console.log(dm.getDaemonHealth(DaemonType.AUTO_SYNC).isHealthy, dm.livenessProbe()); // false false
 *
 * await dm.reload([defineService({ name: DaemonType.AUTO_SYNC, critical: true }, { start() {}, stop() {} })]);
 * await dm.start();
 * while (!dm.readinessProbe()) await setTimeout(10);
 * console.log(dm.getDaemonHealth(DaemonType.AUTO_SYNC).isHealthy, dm.livenessProbe()); // true true
 * await dm.stop();
 */
export function getDaemonManager(): DefaultDaemonManager {
  instance ??= new DefaultManager();
  return instance;
}

class DefaultManager extends Manager implements DefaultDaemonManager {
  readonly #subscribers = new EventSubscribers();

  constructor() {
    super({ onEvent: (event) => this.#subscribers.emit(event) });
  }

  subscribe(subscriber: EventSubscriber): () => void {
    return this.#subscribers.add(subscriber);
  }

  override getDaemonHealth(name: string): HealthCheckResult {
    const names = this.daemons().map((daemon) => daemon.name);
    if (names.includes(name)) return super.getDaemonHealth(name);
    return HealthCheckResult.unknown(`daemon "${name}" is not defined; ${definedNames(names)}`);
  }

  override healthCheck(): HealthCheckResult {
    return this.#hasDaemons() ? super.healthCheck() : HealthCheckResult.unknown("no daemons are defined");
  }

  override livenessProbe(): boolean {
    return this.isRunning() && this.#hasDaemons() && super.livenessProbe();
  }

  override readinessProbe(): boolean {
    return this.#hasDaemons() && super.readinessProbe();
  }

  #hasDaemons(): boolean {
    return this.daemons().length > 0;
  }
}
