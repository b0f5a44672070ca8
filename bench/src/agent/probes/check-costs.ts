import { createProbes, runProbe } from "@ringrift/probes";
import { processCost } from "../../process-cost.ts";
import { sleep } from "../../timed.ts";

// Runs every check on the host that an agent's variables name, with pauses as between an agent's rounds. Prints JSON.

export interface CheckCost {
  readonly check: string;
  /** CPU time of one run, with that of its threads and programs. */
  readonly ms: number;
  readonly intervalSeconds: number;
  readonly readings: number;
}

const [warmUp, rounds] = [5, 40];
const pauseMs = 300;

const { env } = process;
const nowSeconds = (): number => Date.now() / 1000;
const probes = createProbes({
  hostRoot: env.RINGRIFT_HOST_ROOT ?? "/",
  nvidiaSmi: env.RINGRIFT_NVIDIA_SMI ?? "nvidia-smi",
  kernelLog: env.RINGRIFT_KMSG ?? "/dev/kmsg",
  expectedGpus: null,
  nowSeconds,
});
const costs = probes.map((probe) => ({ probe, ms: 0, readings: 0 }));
for (let round = -warmUp; round < rounds; round += 1) {
  await sleep(pauseMs);
  for (const cost of costs) {
    const ofChildren = processCost(process.pid).childSeconds;
    const before = process.cpuUsage();
    cost.readings = (await runProbe(cost.probe, nowSeconds)).report.readings.length;
    const { user, system } = process.cpuUsage(before);
    const childMs = (processCost(process.pid).childSeconds - ofChildren) * 1000;
    if (round >= 0) cost.ms += ((user + system) / 1000 + childMs) / rounds;
  }
}
for (const probe of probes) probe.close?.();
const all = costs.map(
  ({ probe, ...cost }): CheckCost => ({ ...cost, check: probe.name, intervalSeconds: probe.intervalSeconds }),
);
console.log(JSON.stringify(all));
