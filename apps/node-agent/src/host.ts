import { EventEmitter } from "node:events";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import type { NodeAgentConfig } from "@ringrift/config";
import { createDaemonManager, type DaemonManager, loadDaemonsFile } from "@ringrift/daemon-supervisor";
import { daemonFaults } from "@ringrift/daemon-supervisor/internal";
import {
  createJobRas,
  createJobStacks,
  createPodJobs,
  type JobStackWatch,
} from "@ringrift/job-watch/internal";
import { readPodLabels } from "@ringrift/kubernetes-client";
import type { StageDefinition } from "@ringrift/pipeline";
import { Circuits, circuitFaults, stageFaults } from "@ringrift/pipeline/internal";
import type { ProgramContext } from "@ringrift/program";
import type { EventOccurrence, Fault, JobOwner } from "@ringrift/protocol";
import { errorText, type SomeFacts } from "@ringrift/protocol/internal";
import { readPodEnd } from "@ringrift/scheduler/internal/job-ends";
import type { AgentMemory } from "./agent-memory.ts";
import { createDrills, type Drills } from "./drills.ts";
import { createHostReport, type HostReport } from "./host-report.ts";
import { createHostRuns, type HostRuns } from "./host-runs.ts";
import { InventoryRecorder } from "./inventory-recorder.ts";
import { OwnDelay } from "./own-delay.ts";
import { createStageSources, type StageSources } from "./stage-sources.ts";

interface HostSignals {
  /** Something happened on the host. */
  event: [EventOccurrence];
  /** The report has something that should be sent before the next tick. */
  change: [];
}

/** What an agent knows of its host and does there, apart from its checks. It needs no server. */
export class Host extends EventEmitter<HostSignals> {
  readonly report: HostReport;
  readonly daemons: DaemonManager;
  readonly drills: Drills;
  readonly runs: HostRuns;
  readonly stacks: JobStackWatch;
  readonly ras: ReturnType<typeof createJobRas>;
  readonly jobOfPod: (pod: JobOwner) => Promise<string | null>;
  readonly delay: OwnDelay;
  readonly #memory: AgentMemory;
  readonly #circuits: Circuits;
  readonly #nodeId: string;
  readonly #inventory = new InventoryRecorder();
  readonly #nowSeconds: () => number;
  readonly #stageSources: StageSources;
  /** Whether training pauses while the circuit breaker of a stage is open. */
  #pausing: ReadonlyMap<string, boolean> = new Map();

  /** @throws RingRiftError when the file of daemons cannot be used */
  constructor(config: NodeAgentConfig, context: ProgramContext, memory: AgentMemory) {
    super();
    const { nodeId, thresholds, daemonsFile, hostRoot, jobStacks, pySpy, ncclRas } = config;
    const { log, clock, version, startedAtSeconds } = context;
    const { nowSeconds, wallSeconds } = clock;
    this.#memory = memory;
    this.#nodeId = nodeId;
    this.#nowSeconds = nowSeconds;
    this.#circuits = new Circuits(thresholds, nodeId, memory.stages.memory());
    this.delay = new OwnDelay(nowSeconds());
    const saved = memory.loadCondition((late) => this.report.restore(late));
    this.report = createHostReport({
      nodeId,
      version,
      startedAt: startedAtSeconds,
      wallAheadSeconds: () => wallSeconds() - nowSeconds(),
      thresholds,
      onEvent: (event) => this.emit("event", event),
      saved,
    });
    const { expectedGpus, labels } = config;
    this.report.set({ expectedGpus, labels, provider: labels.provider ?? null });
    if (config.ephemeral) this.report.set({ ephemeral: true });
    this.daemons = createDaemonManager({
      definitions: daemonsFile === null ? [] : loadDaemonsFile(daemonsFile),
      nodeId,
      // Without daemons there is nothing to outlive this process.
      ...(daemonsFile === null ? {} : { stateDir: join(memory.dataDir, "supervisor") }),
      onEvent: (event) => {
        this.emit("event", event);
        this.emit("change");
      },
      log: (level, message, fields) => log[level](fields ?? {}, message),
    });
    this.jobOfPod = createPodJobs({
      jobLabels: config.jobLabels ?? [],
      readLabels: readPodLabels,
      nowSeconds,
      onError: (error) =>
        log.warn(
          `Failed to read pod labels, so pods are grouped into jobs by MASTER_ADDR only. The agent needs permission to get pods. ${errorText(error)}`,
        ),
    });
    const warn = (message: string): void => log.warn(message);
    this.stacks = createJobStacks({ jobStacks, pySpy, hostRoot, nowSeconds, warn });
    this.ras = createJobRas({ jobStacks, ncclRas, hostRoot, nowSeconds });
    this.runs = createHostRuns({
      nodeId,
      hostRoot,
      folder: config.runsFolder,
      readJobOutput: config.readJobOutput,
      jobErrors: config.jobErrors,
      jobOfPod: this.jobOfPod,
      nowSeconds,
      wallSeconds,
      before: saved?.ranks ?? [],
      endedBefore: saved?.endedRuns,
      endedJobsBefore: saved?.endedJobs,
      readPodEnd,
      warn,
      report: this.report,
      withStacks: (runs) => this.ras.decorate(this.stacks.decorate(runs)),
      reported: () => memory.stages.runs(nowSeconds()),
      onEvent: (event) => this.emit("event", event),
      onChange: () => this.emit("change"),
      onError: (error) => log.error({ err: error }, "failed to read training runs"),
    });
    this.#stageSources = createStageSources({
      nodeId,
      stages: memory.stages,
      onSignal: (stage, ok) => this.noteStage(stage, ok),
      clock,
      log,
    });
    this.drills = createDrills({
      nodeId,
      gpus: () => this.report.gpus(),
      nowSeconds,
      setFaults: (faults) => this.setFaults("drill", faults),
    });
  }

  /** Takes over the definitions of the pipeline's stages, and looks at the sources that they name. */
  watchStages(definitions: readonly StageDefinition[]): void {
    this.#pausing = new Map(definitions.map(({ name, pauses = false }) => [name, pauses]));
    this.#circuits.keepOnly(this.#pausing);
    this.#memory.stages.define(definitions);
    this.#stageSources.watch(definitions);
  }

  stopStages(): void {
    this.#stageSources.stop();
  }

  /** Whether the agent itself was late at any time since then. */
  readonly wasLateSince = (seconds: number): boolean => this.delay.wasLateSince(seconds, this.#nowSeconds());

  /** Takes over facts that no check finds. */
  set(facts: SomeFacts): void {
    this.report.set(facts);
    this.emit("change");
  }

  /** Takes over all faults of one source that is no check. */
  setFaults(source: string, faults: readonly Fault[]): void {
    this.report.setFaults(source, faults, this.#nowSeconds());
    this.emit("change");
  }

  /** Notes that a trainer reported. @param ok whether its stage succeeded, where it says so */
  noteStage(stage: string, ok: boolean | null): void {
    this.#memory.saveStages();
    if (ok !== null)
      this.#record(this.#circuits.record(stage, ok, this.#pausing.get(stage) === true, this.#nowSeconds()));
    this.emit("change");
  }

  /** Does what depends on time alone; to be called about once a second. */
  tick(): void {
    this.#record(this.#circuits.tick(this.#nowSeconds()));
    this.drills.tick();
    this.runs.findLaunches();
    this.#recordInventory();
  }

  /** Takes what daemons, stages and the agent itself say now into the report. */
  renew(now: number): void {
    const { report } = this;
    const daemons = this.daemons.daemons();
    const stages = this.#memory.stages.reports(now);
    const circuits = this.#circuits.statuses(now);
    report.set({ daemons, stages, circuits });
    report.setFaults("daemons", daemonFaults(daemons), now);
    report.setFaults("delay", this.delay.faults(now), now);
    report.setFaults("stages", [...stageFaults(stages), ...circuitFaults(circuits, stages)], now);
  }

  /** Measures how long a thread takes to answer, by a file that needs no disk. */
  readonly askThread = (): void => {
    const answered = this.delay.askThread(this.#nowSeconds());
    if (answered === null) return;
    const done = (): void => answered(this.#nowSeconds());
    stat("/proc").then(done, done);
  };

  #recordInventory(): void {
    const { report } = this;
    const driver = report.checks().find(({ check }) => check === "gpu")?.details.driverVersion;
    const inventory = this.#inventory.next(report.gpus(), driver, report.faults(), this.#nowSeconds());
    if (inventory !== null)
      this.emit("event", { name: "GPU_INVENTORY", data: { nodeId: this.#nodeId, ...inventory } });
  }

  #record(events: readonly EventOccurrence[]): void {
    for (const event of events) this.emit("event", event);
  }
}
