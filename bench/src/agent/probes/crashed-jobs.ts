import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createProbes, type Probe, runProbe } from "@ringrift/probes";
import type { Figure } from "../../figure.ts";

const hosts = 1000;
const gpus = 8;
const daySeconds = 86_400;
const crashesPerDay = 6;
const startedAt = 1_800_000_000;
/** What the jobs of a training cluster are called, the usual ones more often. */
const programs = ["python3", "python3", "python3", "pt_main_thread", "python3.11", "xhpl"];
/** A program that uses memory that is not its own, or gives an invalid instruction. */
const firstErrors = [31, 13];
/** What the driver then writes for every GPU of the job. */
const followingErrors = [43, 45];

/** A day of jobs that crash on all GPUs of a host, in virtual time: how many hosts the checks of the kernel log call degraded. */
export async function hostsDegradedByCrashes(folder: string): Promise<Figure> {
  console.error(`  a day of crashing jobs on ${hosts} hosts`);
  const random = seeded(1);
  let crashes = 0;
  let degraded = 0;
  for (let host = 0; host < hosts; host += 1) {
    let now = startedAt;
    const log = join(folder, "crashes", `${host}.log`);
    mkdirSync(join(folder, "crashes"), { recursive: true });
    writeFileSync(log, "");
    const nowSeconds = (): number => now;
    const probes = createProbes({ nvidiaSmi: "nvidia-smi", expectedGpus: gpus, kernelLog: log, nowSeconds });
    const checks = probes.filter(({ name }) => name === "xid" || name === "kernel-log");
    const isHealthy = async (): Promise<boolean> =>
      (await statesOf(checks, nowSeconds)).every((state) => state === "healthy");
    let stayedHealthy = await isHealthy();
    if (!stayedHealthy) throw new Error("the host is not healthy before the first crash");
    for (;;) {
      now += (-Math.log(1 - random()) * daySeconds) / crashesPerDay;
      if (now > startedAt + daySeconds) break;
      appendFileSync(log, crashLines(random));
      crashes += 1;
      stayedHealthy = (await isHealthy()) && stayedHealthy;
      now += 30;
      stayedHealthy = (await isHealthy()) && stayedHealthy;
    }
    if (!stayedHealthy) degraded += 1;
    for (const { close } of probes) close?.();
  }
  return {
    name: "hosts_degraded_by_application_crashes",
    unit: "hosts",
    value: degraded,
    note: `of ${hosts} in 24 simulated hours with ${crashes} crashed jobs`,
  };
}

async function statesOf(checks: readonly Probe[], nowSeconds: () => number): Promise<string[]> {
  const outcomes = await Promise.all(checks.map((check) => runProbe(check, nowSeconds)));
  return outcomes.map(({ report }) => report.state);
}

/** One rank makes the error, and the driver ends the work of all. */
function crashLines(random: () => number): string {
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)] as Item;
  const program = pick(programs);
  const firstPid = 1000 + Math.floor(random() * 1e6);
  const line = (gpu: number, code: number): string =>
    `NVRM: Xid (PCI:0000:${(0x10 + gpu).toString(16)}:00): ${code}, pid=${firstPid + gpu}, name=${program}, Ch 00000008\n`;
  const following = pick(followingErrors);
  return [
    line(Math.floor(random() * gpus), pick(firstErrors)),
    ...Array.from({ length: gpus }, (_, gpu) => line(gpu, following)),
  ].join("");
}

/** The same numbers in each run, between 0 and 1. */
function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}
