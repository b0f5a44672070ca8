import { type Check, type Clock, probeOf } from "./check.ts";
import { type Coverage, createCoverage } from "./coverage.ts";
import { type HostTrees, hostTrees } from "./host-root.ts";
import { createHostParts, type HostParts } from "./parts/host-parts.ts";
import { recheckedProbe } from "./parts/rechecked-probe.ts";
import type { Probe } from "./probe.ts";
import { createSharedStorage, type SharedStorage } from "./storage/shared-storage.ts";
import { systemSeconds } from "./system-clock.ts";

/** The time-out that the checks' own numbers are made for. */
const standardTimeoutSeconds = 5;

/** Options that every set of probes accepts. */
export interface HostOptions {
  /** Number of GPUs that this host should have. Null, the default, sets no expectation. */
  readonly expectedGpus?: number | null;
  /** This process runs in a Kubernetes pod, which changes some advice. */
  readonly isInPod?: boolean;
  /** The hardware baseline. Without one, the baseline is learned again after each start. */
  readonly parts?: HostParts;
  /** Where the host's root file system is mounted. Default: `/`. */
  readonly hostRoot?: string;
  /** Default: `proc` under `hostRoot`. */
  readonly procRoot?: string;
  /** Default: `sys` under `hostRoot`. */
  readonly sysRoot?: string;
  /** Default: `etc` under `hostRoot`. */
  readonly etcRoot?: string;
  /** Default: `run` under `hostRoot`. */
  readonly runRoot?: string;
  /** Default: `var/lib` under `hostRoot`. */
  readonly stateRoot?: string;
  /** Command line substrings. Each must match at least one running process. */
  readonly processPatterns?: readonly string[];
  /** Probe timeout. Default: 5. Slow probes (disks, processes, nvidia-smi) get 3 to 4 times as long. */
  readonly timeoutSeconds?: number;
  /** A source that this process has never had access to is listed in `details.notMonitored` instead of causing a warning. */
  readonly allowsSetupNotes?: boolean;
  /** Each probe runs only once, so the first nvidia-smi call gets the longer timeout of a retry. */
  readonly isSingleRun?: boolean;
  /** Wall clock in Unix seconds. Default: the system clock. */
  readonly nowSeconds?: () => number;
}

/** The directories, settings and shared state that are available to every check. */
export interface Host extends HostTrees, Clock {
  readonly isInPod: boolean;
  readonly expectedGpus: number | null;
  readonly processPatterns: readonly string[];
  /** By how much the user has stretched all time-outs. */
  readonly timeoutScale: number;
  readonly isSingleRun: boolean;
  readonly parts: HostParts;
  readonly coverage: Coverage;
  readonly storage: SharedStorage;
}

export function createHost(options: HostOptions): Host {
  const usual = hostTrees(options.hostRoot ?? "/");
  const parts = options.parts ?? createHostParts();
  return {
    ...usual,
    procRoot: options.procRoot ?? usual.procRoot,
    sysRoot: options.sysRoot ?? usual.sysRoot,
    etcRoot: options.etcRoot ?? usual.etcRoot,
    runRoot: options.runRoot ?? usual.runRoot,
    stateRoot: options.stateRoot ?? usual.stateRoot,
    nowSeconds: options.nowSeconds ?? systemSeconds,
    isInPod: options.isInPod ?? false,
    expectedGpus: options.expectedGpus ?? null,
    processPatterns: options.processPatterns ?? [],
    timeoutScale: (options.timeoutSeconds ?? standardTimeoutSeconds) / standardTimeoutSeconds,
    isSingleRun: options.isSingleRun ?? false,
    parts,
    storage: createSharedStorage(),
    coverage: createCoverage(parts, options.allowsSetupNotes ?? false),
  };
}

/** Creates one probe for each check. */
export function startChecks<Needs>(checks: readonly Check<Needs>[], host: NoInfer<Needs> & Host): Probe[] {
  return checks.map((check) => {
    const probe = {
      ...probeOf(check, host, host.coverage),
      timeoutSeconds: check.timeoutSeconds * host.timeoutScale,
    };
    return check.comparesParts === true ? recheckedProbe(probe, host.parts) : probe;
  });
}
