import type { NodeAgentConfig } from "@ringrift/config";
import { createProbes, runProbe } from "@ringrift/probes";
import { gpuProcessRoot } from "@ringrift/probes/internal";
import type { CheckReport, ServerClock, SignalState } from "@ringrift/protocol";
import { type Finding, type FindingState, finding } from "./finding.ts";
import { gpuPollingFinding } from "./gpu-polling.ts";
import { checkProcessOwners } from "./process-owners.ts";

const states: Readonly<Record<SignalState, FindingState>> = {
  healthy: "ok",
  not_applicable: "ok",
  degraded: "warning",
  unhealthy: "failed",
  unknown: "unknown",
};

/** Those checks of the agent without which it would see little. */
export interface HostProbes {
  /** The GPUs and, where there are any, the owners of their processes. */
  gpus(): Promise<readonly Finding[]>;
  kernelLog(): Promise<Finding>;
  drives(): Promise<CheckReport>;
  bmc(): Promise<CheckReport>;
  clock(servers: readonly ServerClock[]): Promise<Finding>;
  close(): void;
}

export function createHostProbes(config: NodeAgentConfig): HostProbes {
  const nowSeconds = (): number => Date.now() / 1000;
  let clocks: readonly ServerClock[] = [];
  const probes = createProbes({
    hostRoot: config.hostRoot,
    nvidiaSmi: config.nvidiaSmi,
    expectedGpus: config.expectedGpus,
    kernelLog: config.kernelLog,
    isInPod: Boolean(process.env.KUBERNETES_SERVICE_HOST),
    timeoutSeconds: config.healthCheckTimeoutSeconds,
    clockOffsetSeconds: config.thresholds.CLOCK_OFFSET_SECONDS,
    isSingleRun: true,
    serverClocks: () => clocks,
    nowSeconds,
  });
  /** The check's report, with what to do about its worst fault. */
  async function run(
    name: string,
  ): Promise<
    CheckReport & { readonly action: string | undefined; readonly querySeconds: number | undefined }
  > {
    const probe = probes.find((one) => one.name === name);
    if (probe === undefined) throw new Error(`unknown probe ${name}`);
    const { report, faults, querySeconds } = await runProbe(probe, nowSeconds);
    return { ...report, action: faults[0]?.action, querySeconds };
  }
  return {
    gpus: async () => {
      const { state, reason, action, details, querySeconds } = await run("gpu");
      const driver = typeof details.driverVersion === "string" ? `driver ${details.driverVersion}: ` : "";
      // The hardware is there, but its tool gives no data: the agent would see nothing.
      const failed = state === "unknown" ? "failed" : states[state];
      const nvidiaSmi = finding("nvidia-smi", failed, driver + reason, action);
      const polling =
        driver === "" || querySeconds === undefined ? [] : [gpuPollingFinding(querySeconds, config)];
      return state === "not_applicable"
        ? [nvidiaSmi]
        : [nvidiaSmi, ...polling, checkProcessOwners(gpuProcessRoot(config.hostRoot))];
    },
    kernelLog: async () => {
      const { state, reason, action, details } = await run("kernel-log");
      const check = "kernel log";
      if (state === "unknown") return finding(check, "failed", reason, action);
      if (state === "not_applicable") return finding(check, "ok", `not available: ${reason}`);
      // What stands in it is for `ringrift scan`; here it matters that it can be read.
      return finding(check, "ok", `${String(details.from)} is readable`);
    },
    drives: () => run("drive-health"),
    bmc: () => run("bmc"),
    clock: async (servers) => {
      clocks = servers;
      const { state, reason, action } = await run("clock");
      return finding("clock", states[state], reason, action);
    },
    close: () => {
      for (const probe of probes) probe.close?.();
    },
  };
}
