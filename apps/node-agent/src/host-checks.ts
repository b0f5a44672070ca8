import { join } from "node:path";
import type { NodeAgentConfig } from "@ringrift/config";
import { needsFreshGpuSamples } from "@ringrift/job-watch/internal";
import { createValidationCheck } from "@ringrift/maintenance/internal";
import type { Mesh } from "@ringrift/mesh";
import { credentialFaults, credentialsReport } from "@ringrift/mesh/internal";
import type { MetricFamily } from "@ringrift/metrics";
import {
  createCustomChecks,
  createHostParts,
  createProbes,
  createSchedule,
  createTextfiles,
  type Probe,
  type ProbeOptions,
  type ProbeOutcome,
  type ScheduledCheck,
  type WatchedProbe,
  watchedProbe,
} from "@ringrift/probes";
import {
  bmcStateSchema,
  createBootCheck,
  defaultSmiIntervalSeconds,
  partsMemorySchema,
} from "@ringrift/probes/internal";
import type { ProgramContext } from "@ringrift/program";
import { type HealthCheckable, HealthCheckBase } from "@ringrift/protocol";
import { createAgentCheck } from "./agent-check.ts";
import type { AgentMemory } from "./agent-memory.ts";
import { createCheckMetrics } from "./check-metrics.ts";
import type { HostReport } from "./host-report.ts";
import { createProbeEvents } from "./probe-events.ts";

/** The default GPU check interval while a job is starting, so that its first step is reported within 30 s. */
const startingJobSeconds = 15;

export interface HostChecksOptions
  extends Pick<AgentMemory, "dataDir" | "damaged" | "files">,
    Pick<ProgramContext, "clock" | "log"> {
  readonly config: NodeAgentConfig;
  readonly mesh: Mesh;
  /** Whether the agent itself was late at any time since then. */
  readonly wasLateSince: (seconds: number) => boolean;
  readonly jobOfPod?: ProbeOptions["jobOfPod"];
  readonly hasStartingJob?: () => boolean;
  /** Where every outcome goes. */
  readonly report: HostReport;
  /** The report has something that should be sent before the next tick. */
  readonly onChange: () => void;
}

/**
 * Every check of this host: the built-in ones, the user's own, and that of the agent's credentials.
 */
export interface HostChecks extends Pick<HealthCheckable, "healthCheck"> {
  /** How many there are now. */
  readonly count: number;
  start(): void;
  /**
   * Looks for errors that the kernel has logged, and for checks that should run at once. Call it
   * often.
   */
  poll(): void;
  /**
   * Reads the user's own checks again. @throws ProbeError `CHECKS_INVALID`; nothing has changed
   * then
   */
  reload(): void;
  stop(): void;
  /**
   * Accepts the present parts of this host. Open faults about missing parts end within seconds.
   * Resolves once it is saved.
   */
  acceptParts(): Promise<void>;
  /** Brings the counts in `families` up to date. */
  refreshCounts(): Promise<void>;
  /** What is counted of the checks, and what others have left to be passed on. */
  families(): MetricFamily[];
}

/** Whether checks can be run, whatever they find. */
class CheckRuns extends HealthCheckBase {
  override expectsActivity(): boolean {
    return true;
  }
}

/** @throws ProbeError `CHECKS_INVALID` when the user's own checks cannot be read. */
export function createHostChecks(options: HostChecksOptions): HostChecks {
  const { config, dataDir, mesh, report, onChange, clock, log } = options;
  const { nowSeconds } = clock;
  const metrics = createCheckMetrics();
  const textfiles = config.metricsDir === null ? null : createTextfiles(config.metricsDir, nowSeconds);
  const parts = createHostParts(options.files.open("parts.json", partsMemorySchema));
  const probes = [
    ...createProbes({
      parts,
      hostRoot: config.hostRoot,
      nvidiaSmi: config.nvidiaSmi,
      nvidiaSmiIntervalSeconds: config.nvidiaSmiIntervalSeconds,
      expectedGpus: config.expectedGpus,
      kernelLog: config.kernelLog,
      isInPod: Boolean(process.env.KUBERNETES_SERVICE_HOST),
      allowsSetupNotes: !config.managed,
      kernelLogMemory: join(dataDir, "kernel-log.json"),
      bmcStateFile: options.files.open("bmc.json", bmcStateSchema),
      bmcCacheFile: join(dataDir, "bmc-sensors.cache"),
      processPatterns: config.processPatterns,
      timeoutSeconds: config.healthCheckTimeoutSeconds,
      clockOffsetSeconds: config.thresholds.CLOCK_OFFSET_SECONDS,
      jobOfPod: options.jobOfPod,
      serverClocks: () => mesh.serverClocks(),
      nowSeconds,
    }),
    ...(textfiles === null ? [] : [textfiles.probe]),
    createAgentCheck({
      dataDir,
      nowSeconds,
      damaged: options.damaged,
      readProblems: options.files.readProblems,
    }),
  ];
  const custom = createCustomChecks(config, nowSeconds);

  const isUnderTest = createValidationCheck(config);
  const isBooting = createBootCheck(join(config.hostRoot, "proc"));
  const watched = new WeakMap<Probe, WatchedProbe>();
  function watch(probe: Probe): WatchedProbe {
    const known = watched.get(probe);
    if (known !== undefined) return known;
    const next = watchedProbe(probe, {
      nowSeconds,
      openBefore: report.openBefore(probe.name),
      wasLateSince: options.wasLateSince,
      isUnderTest,
      isBooting,
    });
    watched.set(probe, next);
    return next;
  }
  const pollsSlowly = (config.nvidiaSmiIntervalSeconds ?? 0) > defaultSmiIntervalSeconds;
  let gpuSampledAt = nowSeconds();
  const scheduled = new WeakMap<Probe, ScheduledCheck<ProbeOutcome>>();
  /** The same object for the same probe, so that a reload leaves it alone. */
  function toSchedule(probe: Probe): ScheduledCheck<ProbeOutcome> {
    const known = scheduled.get(probe);
    if (known !== undefined) return known;
    const check = {
      name: probe.name,
      intervalSeconds:
        probe.keepsInterval === true
          ? probe.intervalSeconds
          : Math.min(probe.intervalSeconds, config.healthCheckIntervalSeconds),
      // Checks that only read files run together, and go out in one report.
      ...(probe.startsProgram === true ? {} : { phase: "host" }),
      run: () => watch(probe).run(),
      lookAgainSeconds: ({ lookAgainSeconds = Number.POSITIVE_INFINITY }: ProbeOutcome) => {
        // A user's own check may cost much.
        const forRepair = probes.includes(probe)
          ? report.lookAgainSeconds(probe.name, probe.keepsInterval)
          : undefined;
        // The schedule can wait 1.5 intervals to return to its offset, which is too long for hang detection.
        const longest = pollsSlowly && probe.name === "gpu" ? probe.intervalSeconds : lookAgainSeconds;
        return Math.min(lookAgainSeconds, longest, forRepair ?? longest);
      },
    };
    scheduled.set(probe, check);
    return check;
  }
  const credentials: ScheduledCheck<ProbeOutcome> = {
    name: "mesh-credentials",
    intervalSeconds: config.healthCheckIntervalSeconds,
    run: async () => {
      const { proof } = mesh.status();
      // Certificates expire by the host's clock.
      const wallSeconds = clock.wallSeconds();
      return {
        report: { ...credentialsReport(proof, config.thresholds, wallSeconds), observedAt: nowSeconds() },
        faults: credentialFaults(proof, config.thresholds, wallSeconds),
      };
    },
  };
  const isKeyed = config.meshKeyFile !== null || config.meshTls !== null;
  const all = (): ScheduledCheck<ProbeOutcome>[] => [
    ...[...probes, ...custom.probes].map(toSchedule),
    ...(isKeyed ? [credentials] : []),
  ];
  report.expectChecks(all().map(({ name }) => name));

  const runs = new CheckRuns();
  function addOutcome(outcome: ProbeOutcome): void {
    runs.recordSuccess();
    if (outcome.report.check === "gpu") gpuSampledAt = nowSeconds();
    report.addOutcome(outcome, nowSeconds());
    metrics.observe(outcome.report);
  }
  const schedule = createSchedule<ProbeOutcome>({
    nodeId: config.nodeId,
    checks: all(),
    onOutcome: addOutcome,
    onError: (error, check) => {
      runs.recordError(error);
      log.error({ err: error, check }, "failed to run check");
    },
  });
  /** The result of a check's first run is sent as soon as it is there. */
  function tellOnceDone(run: Promise<void>): void {
    run.then(onChange).catch((error: unknown) => log.error({ err: error }, "initial checks failed"));
  }
  const askForEvents = createProbeEvents(
    probes.filter(({ poll }) => poll !== undefined).map(watch),
    (outcomes) => {
      for (const outcome of outcomes) addOutcome(outcome);
      onChange();
    },
    (error) => log.error({ err: error }, "failed to follow the kernel log"),
  );

  return {
    healthCheck: () => runs.healthCheck(),
    get count() {
      return all().length;
    },
    start: () => tellOnceDone(schedule.start()),
    poll: () => {
      for (const { name, isOutdated } of probes) if (isOutdated?.() === true) schedule.hasten(name);
      const isSampleOld = pollsSlowly && nowSeconds() - gpuSampledAt >= defaultSmiIntervalSeconds;
      if (isSampleOld && needsFreshGpuSamples(report.runs(), nowSeconds())) schedule.hasten("gpu");
      const mayHasten =
        config.nvidiaSmiIntervalSeconds === null && nowSeconds() - gpuSampledAt >= startingJobSeconds;
      if (mayHasten && options.hasStartingJob?.()) schedule.hasten("gpu");
      askForEvents();
    },
    reload: () => {
      const before = custom.probes.map(({ name }) => name);
      custom.reload();
      const left = new Set(custom.probes.map(({ name }) => name));
      for (const name of before) {
        if (left.has(name)) continue;
        report.removeCheck(name);
        metrics.forget(name);
      }
      tellOnceDone(schedule.replace(all()));
    },
    stop: () => {
      schedule.stop();
      for (const probe of [...probes, ...custom.probes]) probe.close?.();
    },
    acceptParts: async () => {
      for (const { name, comparesParts } of probes) if (comparesParts === true) report.forgetFailures(name);
      await parts.accept();
    },
    refreshCounts: metrics.refresh,
    families: () => [
      ...metrics.families(),
      ...(textfiles?.families() ?? []).map((family) => ({ ...family, keepsName: true })),
    ],
  };
}
