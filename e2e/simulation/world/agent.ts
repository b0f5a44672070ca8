import { after, type Disconnection, now, sleep } from "@ringrift/health-server/test-kit";
import { pageOf } from "@ringrift/history/internal";
import {
  type FabricLink,
  failureFaults,
  type HostActions,
  type MaintenanceRecord,
  NodeMaintenance,
} from "@ringrift/maintenance/internal";
import {
  type AgentAnswer,
  type AgentQuestion,
  createFault,
  type HistoryMessage,
  type NodeReport,
  type OpenFault,
  type RecordedEvent,
  RingRiftError,
} from "@ringrift/protocol";
import type { JobOutcome, Maintenance, ValidationResult } from "@ringrift/protocol/internal";
import type { Environment } from "./environment.ts";
import { simulateFabricTest } from "./fabric-test.ts";
import { type Fault, outage } from "./faults.ts";
import type { TrainingJob } from "./training.ts";

const initialChecksSeconds = 4;
const reportIntervalSeconds = 10;
const jobEndSeconds = 12;
const evidenceSeconds = 15;
const validationSeconds = 60;

type SavedFault = Omit<OpenFault, "ageSeconds"> & { readonly since: number };

/** What an agent can see of its host, and do to it. */
interface AgentHost {
  readonly id: string;
  readonly rack: string;
  readonly bootId: string;
  readonly activeFaults: readonly Fault[];
  readonly training: readonly TrainingJob[];
  readonly strayProcesses: number;
  readonly failsUnderLoad: boolean;
  readonly hasSlowPort: boolean;
  isForgotten: boolean;
  orderReboot(): void;
}

/** Reports a host's faults, and runs the real maintenance code. */
export class SimulatedAgent {
  readonly id: string;
  /** Since when the servers have had complete reports. Infinity while it is disconnected. */
  reportingSince: number = Number.POSITIVE_INFINITY;
  isTesting = false;
  isTestingFabric = false;
  /** On an overloaded host, inspections take this long, and the first check before a reboot has no result. */
  inspectionSeconds = 0;
  /** The boot in which a validation last passed. */
  validatedBoot = "";
  readonly reportedBoots: Set<string> = new Set();
  readonly #host: AgentHost;
  readonly #environment: Environment;
  #maintenance: NodeMaintenance | null = null;
  #record: MaintenanceRecord = { version: 1 };
  #savedFaults: readonly SavedFault[] = [];
  readonly #events: RecordedEvent[] = [];
  #runs = 0;
  #startedAt = 0;
  #reportedAt = 0;
  #seq = 0;

  constructor(host: AgentHost, environment: Environment) {
    this.id = host.id;
    this.#host = host;
    this.#environment = environment;
  }

  get hasApprovedReboot(): boolean {
    return this.#record.reboot !== undefined;
  }

  get hasFailedValidation(): boolean {
    return failureFaults(this.#record).length > 0;
  }

  /** Starts the agent, unless it is running. */
  connect(): void {
    this.#maintenance ??= this.#start();
    this.reportingSince = Math.max(now(), this.#startedAt + initialChecksSeconds);
    this.#environment.mesh.connectAgent(this);
  }

  disconnect(how: Disconnection): void {
    this.reportingSince = Number.POSITIVE_INFINITY;
    this.#environment.mesh.disconnectAgent(this.id, how);
  }

  stop(): void {
    this.#maintenance = null;
    this.#runs += 1;
    this.isTesting = false;
    this.isTestingFabric = false;
  }

  tick(): void {
    this.#maintenance?.tick();
    if (now() - this.#reportedAt >= reportIntervalSeconds) this.sendReport();
  }

  sendReport(): void {
    this.#environment.mesh.report(this);
  }

  /** Called only when a server receives the report. */
  report(): NodeReport {
    const isStarting = now() < this.reportingSince;
    // Until its checks have run, an agent reports the faults that it has saved.
    if (!isStarting) this.#savedFaults = this.#faults();
    const faults = this.#savedFaults.map(({ since, ...fault }) => ({
      ...fault,
      ageSeconds: Math.round(now() - since),
    }));
    const state = faults.some(({ severity }) => severity === "critical")
      ? "unhealthy"
      : faults.length > 0
        ? "degraded"
        : "healthy";
    this.#reportedAt = now();
    this.#host.isForgotten = false;
    this.reportedBoots.add(this.#host.bootId);
    this.#seq += 1;
    return {
      full: true,
      seq: this.#seq,
      sentAt: now(),
      version: "1.0.0",
      startedAt: this.#startedAt,
      bootId: this.#host.bootId,
      labels: { rack: this.#host.rack },
      expectedGpus: 8,
      jobs: [],
      runs: this.#host.training.flatMap((job) => (job.isRunning ? job.run() : [])),
      checks: [],
      pendingChecks: isStarting ? ["gpu", "kernel-log"] : [],
      state: isStarting && faults.length === 0 ? "unknown" : state,
      faults,
      maintenance: this.#reported(),
    };
  }

  /** The record follows the exit, after the other ranks have exited and the output was read. */
  recordJobEnd(outcome: JobOutcome): void {
    after(jobEndSeconds, () => {
      const origin = { emitter: this.id, start: 1, number: this.#events.length + 1 };
      this.#events.push({ ...origin, time: now(), epoch: null, name: "JOB_OUTCOME", data: { ...outcome } });
      this.sendReport();
    });
  }

  events(): HistoryMessage | undefined {
    return pageOf({ emitter: this.id, start: 1, upTo: 0 }, this.#events, now()) ?? undefined;
  }

  async respond(request: AgentQuestion): Promise<AgentAnswer> {
    if (request.type !== "maintenance") throw new Error(`Unexpected request: ${request.type}`);
    if (["save_evidence", "approve_reboot", "reboot", "validate"].includes(request.order.type))
      this.#environment.record({ type: "order", node: this.id });
    const rebootBy = await this.#maintenance?.execute(request.order);
    if (rebootBy !== undefined) this.#environment.record({ type: "approval", node: this.id });
    return { maintenance: this.#reported(), rebootBy };
  }

  #faults(): SavedFault[] {
    const visible = this.#host.activeFaults.filter(({ type }) => type !== outage);
    for (const fault of visible) fault.reportedAt = now();
    const failed = failureFaults(this.#record).map((fault) => ({ ...fault, since: now() }));
    return [...visible.map(reportedFault), ...failed];
  }

  #reported(): Maintenance {
    const { version: _, failure: __, retest: ___, ...reported } = this.#record;
    return reported;
  }

  #start(): NodeMaintenance {
    const run = this.#runs;
    const isRunning = (): boolean => run === this.#runs;
    this.#startedAt = now();
    after(initialChecksSeconds, () => this.sendReport());
    return new NodeMaintenance({
      host: this.#hostActions(isRunning),
      bootId: this.#host.bootId,
      nowSeconds: now,
      wallSeconds: now,
      record: () => this.#record,
      update: async (change) => {
        if (isRunning()) this.#record = { ...this.#record, ...change };
        this.sendReport();
        return null;
      },
      onFinished: () => undefined,
    });
  }

  async #testFabric(
    link: FabricLink,
    signal: AbortSignal,
    isRunning: () => boolean,
  ): Promise<ValidationResult> {
    const { record } = this.#environment;
    const node = this.id;
    record({ type: "fabricTest", node });
    [this.isTesting, this.isTestingFabric] = [true, true];
    const onTransfer = (): void => record({ type: "transfer", node });
    const result = await simulateFabricTest(this.#host, link, signal, { isRunning, onTransfer });
    [this.isTesting, this.isTestingFabric] = [false, false];
    if (result.outcome !== "could_not_test")
      record({ type: result.outcome === "passed" ? "portPassed" : "portFailed", node });
    return result;
  }

  /** The agent does not see the scheduler's jobs, and always finds slurmd, so that its checks hide no missing check of the leader. */
  #hostActions(isRunning: () => boolean): HostActions {
    const host = this.#host;
    let rebootRequests = 0;
    return {
      inspect: async () => {
        if (this.inspectionSeconds > 0) await sleep(this.inspectionSeconds);
        if (!isRunning()) throw new Error("The agent has exited.");
        return {
          occupied: host.strayProcesses > 0 ? "A process is using a GPU." : null,
          scheduler: "slurm",
          hostsServer: false,
          hasRebootCommand: this.#environment.hasRebootCommand,
        };
      },
      saveEvidence: () => sleep(evidenceSeconds).then(() => "/evidence.tar.gz"),
      reboot: async () => {
        rebootRequests += 1;
        if (this.inspectionSeconds > 0 && rebootRequests === 1)
          throw new RingRiftError("GPU usage is unknown.", { code: "NODE_BUSY" });
        host.orderReboot();
      },
      validate: async (_, signal, link) => {
        if (link !== undefined) return await this.#testFabric(link, signal, isRunning);
        this.#environment.record({ type: "validation", node: this.id });
        this.isTesting = true;
        await new Promise<void>((resolve) => {
          after(validationSeconds, () => isRunning() && resolve());
          signal.addEventListener("abort", () => resolve());
        });
        this.isTesting = false;
        const outcome = signal.aborted ? "could_not_test" : host.failsUnderLoad ? "failed" : "passed";
        if (outcome === "passed") this.validatedBoot = host.bootId;
        return { outcome, summary: "Simulated tests.", tests: [], gpus: [] };
      },
    };
  }
}

function reportedFault({ type, subject, component, since, criticalSince }: Fault): SavedFault {
  const severity = criticalSince === null ? "warning" : "critical";
  return {
    ...createFault(type.kind, subject, `${component} ${type.text}`, { severity }),
    alertAfterSeconds: type.delaySeconds,
    since,
    // Both the kernel log and nvidia-smi report it.
    ...(type.kind === "gpu_lost" && { signs: 2 }),
  };
}
