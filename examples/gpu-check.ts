// Checks this host's NVIDIA GPUs once. Exit codes follow the Nagios plugin convention.
import { createProbes, runProbe } from "@ringrift/probes";

const exitCodes = { healthy: 0, degraded: 1, unhealthy: 2, unknown: 3, not_applicable: 3 } as const;

const probe = createProbes({
  nvidiaSmi: process.env.RINGRIFT_NVIDIA_SMI ?? "nvidia-smi",
  hostRoot: process.env.RINGRIFT_HOST_ROOT ?? "/",
  isSingleRun: true,
}).find(({ name }) => name === "gpu");
if (probe === undefined) throw new Error("The gpu probe is not registered.");

const { report, gpus, faults } = await runProbe(probe);
console.log(`${report.state === "not_applicable" ? "No GPUs found" : report.state}: ${report.reason}`);
for (const { busId, name, state } of gpus ?? []) console.log(`  ${busId} ${name}: ${state}`);
for (const { severity, summary, action } of faults) console.log(`${severity}: ${summary}\n  ${action}`);
process.exitCode = exitCodes[report.state];
