import { now } from "@ringrift/health-server/test-kit";
import { type HostActions, type MaintenanceRecord, NodeMaintenance } from "@ringrift/maintenance/internal";
import type { MemberView } from "@ringrift/mesh";
import { type NodeReport, RingRiftError } from "@ringrift/protocol";
import type {
  MaintenanceAnswer,
  MaintenanceOrder,
  ValidationOutcome,
  ValidationResult,
} from "@ringrift/protocol/internal";
import { lostGpu } from "@ringrift/recovery/test-kit";
import { quietMember } from "../cluster/quiet-mesh.ts";

const unknownUsage = "GPU usage is unknown.";

type After = (seconds: number, action: () => void) => void;

/** A simulated host whose agent runs the real maintenance code. It records what happened to the hardware. */
export class VirtualRepairNode {
  readonly id: string;
  outcome: ValidationOutcome = "passed";
  gigabytesPerSecond = 230;
  testSeconds = 180;
  bootSeconds = 300;
  hasRebootCommand = false;
  /** Its data directory is lost at each boot. */
  isDiskless = false;
  isDiskFull = false;
  isFixedByReboot = true;
  hostsServer: boolean | null = false;
  inspectionSeconds = 0;
  /** How many times the last check before a reboot, and that before the tests, have no result. */
  unknownBeforeReboot = 0;
  unknownBeforeTests = 0;
  /** A job that the scheduler knows. The agent cannot see it, which is the harder case. */
  hasJob = false;
  /** A GPU process outside the scheduler. */
  hasStrayProcess = false;
  faultSince: number | null = null;
  isUp = true;
  isTesting = false;
  hasPassedThisBoot = false;
  reboots = 0;
  tests = 0;
  readonly violations: string[] = [];
  readonly #after: After;
  #boot = 1;
  #disk: MaintenanceRecord = { version: 1 };
  #record: MaintenanceRecord = this.#disk;
  #agent: NodeMaintenance | null = null;
  #agentStarts = 0;

  constructor(id: string, after: After) {
    this.id = id;
    this.#after = after;
    this.#startAgent();
  }

  member(): MemberView {
    const member = quietMember(this.id, "agent");
    return this.#agent === null ? { ...member, link: "down", hostAnswers: this.isUp } : member;
  }

  report(): Partial<NodeReport> {
    const { validation, evidence, reboot } = this.#record;
    const faults = this.faultSince === null ? [] : [{ ...lostGpu, ageSeconds: now() - this.faultSince }];
    return { faults, bootId: `boot-${this.#boot}`, maintenance: { validation, evidence, reboot } };
  }

  async receive(order: MaintenanceOrder): Promise<MaintenanceAnswer> {
    if (this.#agent === null)
      throw new RingRiftError(`${this.id} is not connected.`, { code: "NOT_CONNECTED" });
    const rebootBy = await this.#agent.execute(order);
    return { maintenance: this.#record, rebootBy };
  }

  tick(): void {
    this.#agent?.tick();
  }

  killAgent(): void {
    this.#stopAgent();
    this.#after(4, () => this.#startAgent());
  }

  /** The agent keeps responding during the shutdown, so a second request could get through. */
  requestReboot(): void {
    this.reboots += 1;
    if (this.reboots > 1) this.violations.push("second reboot");
    if (this.hasJob || this.hasStrayProcess) this.violations.push("reboot beside a job");
    this.#after(60, () => this.powerCycle());
  }

  onUndrain(isRepair: boolean): void {
    if (this.isTesting) this.violations.push("returned during a test");
    if (isRepair && !this.hasPassedThisBoot) this.violations.push("returned unvalidated");
  }

  powerCycle(): void {
    this.#stopAgent();
    this.isUp = false;
    this.hasPassedThisBoot = false;
    this.#after(this.bootSeconds, () => {
      this.isUp = true;
      this.#boot += 1;
      if (this.isFixedByReboot) this.faultSince = null;
      if (this.isDiskless) this.#disk = { version: 1 };
      this.#startAgent();
    });
  }

  #stopAgent(): void {
    this.#agent = null;
    this.#agentStarts += 1;
    this.isTesting = false;
  }

  #startAgent(): void {
    if (!this.isUp || this.#agent !== null) return;
    const start = this.#agentStarts;
    const isAlive = (): boolean => start === this.#agentStarts;
    this.#record = this.#disk;
    this.#agent = new NodeMaintenance({
      host: this.#hostActions(isAlive),
      bootId: `boot-${this.#boot}`,
      nowSeconds: now,
      wallSeconds: now,
      record: () => this.#record,
      update: async (change) => {
        if (isAlive()) this.#record = { ...this.#record, ...change };
        if (this.isDiskFull) return "The disk is full.";
        this.#disk = this.#record;
        return null;
      },
      onFinished: () => undefined,
    });
  }

  #hostActions(isAlive: () => boolean): HostActions {
    const after = this.#after;
    return {
      inspect: async () => {
        if (this.inspectionSeconds > 0)
          await new Promise<void>((resolve) => after(this.inspectionSeconds, resolve));
        return {
          occupied: this.hasStrayProcess ? "A process is using GPU 0." : null,
          scheduler: "slurm",
          hostsServer: this.hostsServer,
          hasRebootCommand: this.hasRebootCommand,
        };
      },
      saveEvidence: () => new Promise((resolve) => after(15, () => resolve("/evidence.tar.gz"))),
      reboot: async () => {
        if (this.unknownBeforeReboot-- > 0) throw new RingRiftError(unknownUsage, { code: "NODE_BUSY" });
        this.requestReboot();
      },
      validate: async (_, signal) => {
        if (this.unknownBeforeTests-- > 0)
          return { outcome: "could_not_test", summary: unknownUsage, tests: [], gpus: [], mayRetry: true };
        this.tests += 1;
        this.isTesting = true;
        if (this.hasJob || this.hasStrayProcess) this.violations.push("test beside a job");
        await new Promise<void>((resolve) => {
          after(this.testSeconds, () => isAlive() && resolve());
          signal.addEventListener("abort", () => resolve());
        });
        this.isTesting = false;
        this.hasPassedThisBoot = !signal.aborted && this.outcome === "passed";
        return this.#result(signal);
      },
    };
  }

  #result({ aborted, reason }: AbortSignal): ValidationResult {
    if (aborted) return { outcome: "could_not_test", summary: String(reason), tests: [], gpus: [] };
    const bandwidth = { busBytesPerSecond: this.gigabytesPerSecond * 1e9, setup: "8 H100" };
    return { outcome: this.outcome, summary: "Simulated tests.", tests: [], gpus: [], bandwidth };
  }
}
