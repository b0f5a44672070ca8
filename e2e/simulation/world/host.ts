import { after, type Disconnection, now } from "@ringrift/health-server/test-kit";
import { SimulatedAgent } from "./agent.ts";
import type { Environment } from "./environment.ts";
import { type Fault, type FaultType, outage } from "./faults.ts";
import type { TrainingJob } from "./training.ts";

export const shutdownSeconds = 15;
const bootSeconds = 150;

export interface Absence {
  readonly how: Disconnection;
  /** An ordered reboot or a planned departure. */
  readonly isPlanned: boolean;
  readonly since: number;
  until: number | null;
}

/** A GPU host: its power, faults and jobs. */
export class Host {
  readonly id: string;
  /** Null for a host outside the scheduler. */
  readonly schedulerName: string | null;
  readonly rack: string;
  readonly agent: SimulatedAgent;
  /** Including cleared ones. */
  readonly faults: Fault[] = [];
  readonly absences: Absence[] = [];
  /** Those after the first. */
  readonly boots: { readonly id: string; readonly at: number; readonly isUnexpected: boolean }[] = [];
  /** Including ended ones. */
  readonly training: TrainingJob[] = [];
  isPowered = true;
  jobs = 0;
  /** GPU processes that the scheduler does not know. */
  strayProcesses = 0;
  failsUnderLoad = false;
  hasSlowPort = false;
  /** 0 if it has never had one. */
  slowPortSince = 0;
  isRetired = false;
  /** Until a server receives its next report. */
  isForgotten = false;
  /** The last time at which it was retired or forgotten. */
  removedAt = 0;
  isRebootPending = false;
  readonly #environment: Environment;

  constructor(id: string, schedulerName: string | null, rack: string, environment: Environment) {
    this.id = id;
    this.schedulerName = schedulerName;
    this.rack = rack;
    this.#environment = environment;
    this.agent = new SimulatedAgent(this, environment);
  }

  get absence(): Absence | undefined {
    return this.absences.find(({ until }) => until === null);
  }

  get bootId(): string {
    return this.boots.at(-1)?.id ?? `${this.id}-boot-0`;
  }

  get isMember(): boolean {
    return !this.isRetired && !this.isForgotten;
  }

  get activeFaults(): Fault[] {
    return this.faults.filter(({ clearedAt }) => clearedAt === null);
  }

  inject(type: FaultType, index: number): void {
    if (!this.isPowered) return;
    const [subject, component] = type.component(index);
    const known = this.activeFaults.find(
      (fault) => fault.type.kind === type.kind && fault.subject === subject,
    );
    if (known !== undefined) known.criticalSince ??= now();
    else
      this.faults.push({
        type,
        subject,
        component,
        since: now(),
        criticalSince: type.escalates ? null : now(),
        clearedAt: null,
        isHidden: false,
        reportedAt: 0,
        confirmedAt: 0,
      });
    this.agent.sendReport();
  }

  clear(fault: Fault): void {
    fault.clearedAt = now();
    this.agent.sendReport();
  }

  /** The agent is back after this time. `silent` is a network failure, during which it keeps running. */
  disconnect(how: Disconnection, seconds: number): void {
    if (this.absence !== undefined) return;
    const absence = this.#leave(how, false);
    if (how !== "silent") this.agent.stop();
    after(seconds, () => this.isPowered && this.absence === absence && this.#return());
  }

  /** `silent` is a power failure. */
  powerOff(how: "left" | "silent", seconds: number, isPlanned: boolean = false): void {
    if (!this.isPowered) return;
    if (this.absence === undefined) this.#leave(how, isPlanned);
    this.agent.stop();
    this.isPowered = false;
    for (const job of this.training) job.become("failed");
    after(seconds, () => this.#boot(how === "silent"));
  }

  /** The agent keeps responding during the shutdown, so a second order could get through. */
  orderReboot(): void {
    this.#environment.record({ type: "reboot", node: this.id });
    this.isRebootPending = true;
    after(shutdownSeconds, () => this.isRebootPending && this.powerOff("left", bootSeconds, true));
  }

  #leave(how: Disconnection, isPlanned: boolean): Absence {
    const absence = { how, isPlanned, since: now(), until: null };
    this.absences.push(absence);
    this.agent.disconnect(how);
    if (how === "silent") this.inject(outage, 0);
    return absence;
  }

  #boot(isUnexpected: boolean): void {
    this.boots.push({ id: `${this.id}-boot-${this.boots.length + 1}`, at: now(), isUnexpected });
    this.isPowered = true;
    this.isRebootPending = false;
    for (const fault of this.activeFaults) {
      if (fault.type.reboot !== "keeps") fault.clearedAt = now();
      fault.isHidden = fault.type.reboot === "hides";
    }
    this.#environment.record({ type: "boot", node: this.id });
    this.#return();
  }

  #return(): void {
    for (const absence of this.absences) absence.until ??= now();
    for (const fault of this.activeFaults) if (fault.type === outage) fault.clearedAt = now();
    this.agent.connect();
  }
}
