import { hostname } from "node:os";
import type { CliConfig } from "@ringrift/config";
import { createCustomChecks, createProbes, createTextfiles, runProbe } from "@ringrift/probes";
import type { Fault } from "@ringrift/protocol";
import { faultSeverities, withOneAdvicePerGpu } from "@ringrift/protocol/internal";
import type { Scan } from "../screens/scan-screen.ts";
import { worstFirst } from "./checks.ts";
import { factsOfChecks, readMachine } from "./machine-facts.ts";

/** Runs every probe once, at the same time, on this host; needs no server. */
export async function scanHost(config: CliConfig): Promise<Scan> {
  const nowSeconds = (): number => Date.now() / 1000;
  const { hostRoot, nvidiaSmi, expectedGpus, kernelLog, processPatterns, metricsDir } = config;
  const probes = [
    ...createProbes({
      hostRoot,
      nvidiaSmi,
      expectedGpus,
      kernelLog,
      isInPod: Boolean(process.env.KUBERNETES_SERVICE_HOST),
      processPatterns,
      timeoutSeconds: config.healthCheckTimeoutSeconds,
      allowsSetupNotes: !config.managed,
      isSingleRun: true,
      nowSeconds,
    }),
    ...createCustomChecks(config, nowSeconds).probes,
    ...(metricsDir === null ? [] : [createTextfiles(metricsDir, nowSeconds).probe]),
  ];
  const [machine, ...outcomes] = await Promise.all([
    // It describes the system that this process sees, which in a container is not the host's.
    hostRoot === "/" ? readMachine() : {},
    ...probes.map((probe) => runProbe(probe, nowSeconds)),
  ]);
  for (const probe of probes) probe.close?.();
  return {
    host: hostname(),
    machine: { ...factsOfChecks(outcomes), ...machine },
    checks: worstFirst(outcomes.map(({ report }) => report)),
    faults: withOneAdvicePerGpu(outcomes.flatMap(({ faults }) => faults)).toSorted(
      (a, b) => rank(b) - rank(a),
    ),
  };
}

function rank({ severity }: Fault): number {
  return faultSeverities.indexOf(severity);
}
