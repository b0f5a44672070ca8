import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { compareFleet } from "@ringrift/e2e/odd-hosts";
import { killLeftovers } from "@ringrift/e2e/program";
import { version as libraryVersion } from "systeminformation";
import { type Figure, median } from "../figure.ts";
import { healthBesideBadSmi } from "./probes/bad-nvidia-smi.ts";
import { wronglyHealthyGpus } from "./probes/changed-gpus.ts";
import type { CheckCost } from "./probes/check-costs.ts";
import { hostsDegradedByCrashes } from "./probes/crashed-jobs.ts";
import { withOrdinaryHost } from "./probes/ordinary-host.ts";
import { writeSyntheticProc } from "./probes/synthetic-proc.ts";

const manyProcesses = 2_000;

/** What each check costs, and whether checks find what they must. */
export async function run(): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    return [
      ...(await hostSamples(folder)),
      ...(await trainingHostChecks()),
      await wronglyHealthyGpus(folder),
      await hostsDegradedByCrashes(folder),
      ...(await oddHosts(folder)),
      ...(await processOwners()),
      ...(await healthBesideBadSmi(folder)),
    ];
  } finally {
    await killLeftovers();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function trainingHostChecks(): Promise<Figure[]> {
  console.error("  per-check cost on a simulated host");
  const script = fileURLToPath(new URL("probes/check-costs.ts", import.meta.url));
  const asAnAgent = ["--no-opt", "--no-maglev", "--no-sparkplug"];
  const { stdout } = await withOrdinaryHost((env) =>
    promisify(execFile)(process.execPath, [...asAnAgent, script], { env: { ...process.env, ...env } }),
  );
  return (JSON.parse(stdout) as readonly CheckCost[])
    .toSorted((a, b) => b.ms / b.intervalSeconds - a.ms / a.intervalSeconds)
    .map(({ check, ms, intervalSeconds, readings }) => ({
      name: `training_host_check_${check.replaceAll("-", "_")}_cpu_ms`,
      unit: "ms",
      value: ms,
      note: `every ${intervalSeconds} s, ${readings} samples`,
    }));
}

interface HostSample {
  readonly warmMs: readonly number[];
  readonly coldMs: readonly number[];
  readonly children: boolean;
  readonly checks: readonly { readonly check: string; readonly ms: number; readonly systemMs: number }[];
}

interface OwnersSample {
  readonly right: number;
  readonly firstMs: readonly number[];
  readonly againMs: readonly number[];
}

/** All checks of the host but the GPUs', once, in milliseconds of CPU; and each by itself. */
async function hostSamples(folder: string): Promise<Figure[]> {
  console.error("  host sampling");
  const { warmMs, coldMs, checks } = await hostSample();
  const note = `${checks.length} checks, no child process`;
  const peer = { name: "systeminformation, 6 calls", ...(await librarySample()) };
  const procRoot = join(folder, "proc");
  writeSyntheticProc(procRoot, manyProcesses);
  const many = await hostSample(procRoot);
  return [
    { name: "host_sample_cpu_ms", unit: "ms", value: median(warmMs), runs: warmMs, peer },
    { name: "host_sample_cold_cpu_ms", unit: "ms", value: median(coldMs), runs: coldMs, note },
    {
      name: "host_sample_many_processes_cpu_ms",
      unit: "ms",
      value: median(many.warmMs),
      runs: many.warmMs,
      note: `${manyProcesses} processes in a copied /proc`,
    },
    ...checks.map(({ check, ms, systemMs }) => ({
      name: `host_check_${check.replaceAll("-", "_")}_cpu_ms`,
      unit: "ms",
      value: ms,
      note: `${Math.round((100 * systemMs) / ms)}% system time`,
    })),
  ];
}

async function hostSample(procRoot?: string): Promise<HostSample> {
  const script = fileURLToPath(new URL("probes/host-sample.ts", import.meta.url));
  const args = procRoot === undefined ? [script] : [script, procRoot];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const sample = JSON.parse(stdout) as HostSample;
  if (sample.children) throw new Error("a host check started a child process");
  return sample;
}

async function oddHosts(folder: string): Promise<Figure[]> {
  const plan = { hosts: 500, odd: 20, withNewerDriver: 5 };
  const note = `${plan.hosts} simulated hosts, ${plan.odd} outliers, ${plan.withNewerDriver} with a newer driver`;
  console.error(`  ${note}`);
  const { found, wrong } = await compareFleet(join(folder, "fleet"), plan);
  return [
    { name: "odd_hosts_found", unit: `of ${plan.odd}`, value: found, note },
    { name: "odd_hosts_wrong", unit: "warnings", value: wrong.length, note },
  ];
}

/** Whose work is on the GPUs: what it costs to find that for 16 processes that are new, and for as many that are known. */
async function processOwners(): Promise<Figure[]> {
  console.error("  GPU process attribution");
  const script = fileURLToPath(new URL("probes/process-owners.ts", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [script]);
  const { right, firstMs, againMs } = JSON.parse(stdout) as OwnersSample;
  return [
    { name: "gpu_owners_right", unit: "of 16", value: right },
    { name: "gpu_process_owners_ms", unit: "ms", value: median(firstMs), runs: firstMs, note: "CPU" },
    { name: "gpu_process_owners_known_ms", unit: "ms", value: median(againMs), runs: againMs, note: "CPU" },
  ];
}

/** The same by the library that a Node program would ask, its children included. */
async function librarySample(): Promise<{ readonly version: string; readonly value: number }> {
  const script = fileURLToPath(new URL("probes/library-sample.ts", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [script]);
  return {
    version: await libraryVersion(),
    value: (JSON.parse(stdout) as { readonly meanMs: number }).meanMs,
  };
}
