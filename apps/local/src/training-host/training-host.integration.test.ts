import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createProbes, type ProbeOutcome, runProbe } from "@ringrift/probes";
import { createRunWatch } from "@ringrift/probes/internal";
import type { GpuStatus } from "@ringrift/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { type HostPlan, TrainingHost } from "./training-host.ts";
import { TrainingRun } from "./training-run.ts";

const nowSeconds = (): number => Date.now() / 1000;
/** What of the host is that of the machine which runs the tests: the space on its disk. */
const ofThisMachine = ["disks", "network-mounts"];

function create(plan: Partial<HostPlan> = {}): TrainingHost {
  const root = mkdtempSync(join(tmpdir(), "training-host-"));
  const host = new TrainingHost(root, { name: "gpu-1", ...plan });
  const timer = setInterval(() => host.tick(0.1), 100);
  onTestFinished(() => {
    clearInterval(timer);
    rmSync(root, { recursive: true });
  });
  return host;
}

/** What an agent that starts now finds. */
async function examine(host: TrainingHost): Promise<readonly ProbeOutcome[]> {
  const { RINGRIFT_HOST_ROOT = "", RINGRIFT_NVIDIA_SMI = "" } = host.environment();
  const probes = createProbes({
    hostRoot: RINGRIFT_HOST_ROOT,
    nvidiaSmi: RINGRIFT_NVIDIA_SMI,
    expectedGpus: host.gpus.length,
    nowSeconds,
  });
  const outcomes = await Promise.all(probes.map((probe) => runProbe(probe, nowSeconds)));
  for (const probe of probes) probe.close?.();
  return outcomes.filter(({ report }) => !ofThisMachine.includes(report.check));
}

const faultsOf = (outcomes: readonly ProbeOutcome[]): readonly string[] =>
  outcomes.flatMap(({ faults }) => faults.map(({ kind, subject }) => `${kind} ${subject}`));

describe("a training host of files", () => {
  it("is healthy in every check, and its GPUs have the processes of Slurm jobs", async () => {
    const jobs = [
      { id: 1, name: "training" },
      { id: 2, name: "evaluation" },
    ];
    const outcomes = await examine(create({ jobs }));
    const others = outcomes.filter(({ report }) => report.state !== "healthy");
    // The last one compares with what it saw before.
    expect(others.map(({ report }) => `${report.check} ${report.state}`)).toEqual(
      ["arrays", "drive-health", "bmc", "container-runtime", "gpu-presence"].map(
        (check) => `${check} not_applicable`,
      ),
    );
    const found = outcomes.flatMap((outcome) => outcome.jobs ?? []);
    expect(
      found.map(({ kind, id, name, user, processes }) => [kind, id, name, user, processes.length]),
    ).toEqual([
      ["slurm", "1", "training", "ada", 32],
      ["slurm", "2", "evaluation", "ada", 32],
    ]);
  });

  it("has as many GPUs and processes as wanted", async () => {
    const outcomes = await examine(create({ gpus: 16, processes: 300 }));
    expect(outcomes.flatMap(({ gpus }) => gpus ?? [])).toHaveLength(16);
    const { reason } = outcomes.find(({ report }) => report.check === "processes")?.report ?? {};
    expect(reason).toBe("300 processes, none stuck");
  });

  it("can have 22 faults at once, until it is repaired", async () => {
    const host = create();
    host.begin("many");
    const faults = faultsOf(await examine(host));
    expect(new Set(faults).size).toBe(22);
    expect(new Set(faults.map((fault) => fault.split(" ")[0])).size).toBe(5);
    host.repair();
    expect(faultsOf(await examine(host))).toEqual([]);
  });

  it("can lose a GPU without a line in the kernel log, until its driver lists it again", async () => {
    const host = create();
    host.list([5], false);
    expect(faultsOf(await examine(host))).toEqual(["gpu_lost gpu:0000:15:00.0"]);
    host.list([5], true);
    expect(faultsOf(await examine(host))).toEqual([]);
  });

  it("loses GPUs together with the job that used them", async () => {
    const host = create();
    host.begin("lost", [5]);
    const outcomes = await examine(host);
    expect(new Set(faultsOf(outcomes))).toEqual(new Set(["gpu_lost gpu:0000:15:00.0"]));
    expect(outcomes.flatMap(({ jobs }) => jobs ?? [])).toEqual([]);
    host.begin("lost");
    const unlisted = (await examine(host)).flatMap(({ gpus }) => gpus ?? []);
    expect(unlisted.map(({ state }) => state)).toEqual([
      "unhealthy",
      ...Array.from({ length: 7 }, () => "unknown"),
    ]);
  });

  it("leaves GPUs without a job idle and cool, also after a repair", async () => {
    const host = create({ freeGpus: 2 });
    host.begin("lost", [7]);
    host.repair();
    const outcomes = await examine(host);
    const gpus = outcomes.flatMap((outcome) => outcome.gpus ?? []);
    const idle = { utilizationRatio: 0, memoryUsedBytes: 0, powerWatts: 71, temperatureCelsius: 33 };
    expect(gpus.slice(5)).toMatchObject([{ powerWatts: 701.96, temperatureCelsius: 57 }, idle, idle]);
    expect(outcomes.flatMap(({ jobs }) => jobs ?? [])).toMatchObject([{ processes: { length: 48 } }]);
  });

  it.each([
    [true, ["memoryUsedBytes", "powerWatts", "temperatureCelsius", "utilizationRatio"]],
    [false, []],
  ])("moves the values of its GPUs without a fault, where it varies: %s", async (varies, moved) => {
    const host = create({ varies });
    const looks: GpuStatus[][] = [];
    for (let look = 0; look < 3; look += 1) {
      const outcomes = await examine(host);
      expect(faultsOf(outcomes)).toEqual([]);
      looks.push(outcomes.flatMap(({ gpus }) => gpus ?? []));
      host.tick(70);
    }
    const names = Object.keys(looks[0]?.[0] ?? {}) as (keyof GpuStatus)[];
    const differs = (name: keyof GpuStatus): boolean =>
      new Set(looks.map((gpus) => gpus.map((gpu) => gpu[name]).join())).size > 1;
    expect(names.filter(differs).sort()).toEqual(moved);
  });

  it("reads its drives and uses InfiniBand only while a job runs", () => {
    const host = create();
    const read = (path: string): string =>
      readFileSync(join(host.environment().RINGRIFT_HOST_ROOT ?? "", path), "utf8");
    const counts = (): readonly number[] => [
      Number(read("proc/diskstats").trim().split(" ")[3]),
      Number(read("sys/class/infiniband/mlx5_3/ports/1/counters/port_xmit_data")),
    ];
    const growing = (): readonly boolean[] => {
      const before = counts();
      host.tick(10);
      return counts().map((count, index) => count > (before[index] ?? count));
    };
    expect(growing()).toEqual([true, true]);
    host.begin("lost", [5]);
    expect(growing()).toEqual([false, false]);
  });

  it("has ranks that say their steps, and one that holds up the others", async () => {
    const run = new TrainingRun(16);
    const host = create({ jobs: [{ id: 1, name: "training", run, firstRank: 8 }] });
    run.holdUp(11);
    host.tick(0.1);
    const hostRoot = host.environment().RINGRIFT_HOST_ROOT ?? "";
    const watch = createRunWatch({ folder: "/run/ringrift/runs", hostRoot, nowSeconds, before: [] });
    const outcomes = await examine(host);
    const facts = {
      gpus: outcomes.flatMap(({ gpus }) => gpus ?? []),
      jobs: outcomes.flatMap(({ jobs }) => jobs ?? []),
      faults: [],
    };
    const { runs } = await watch.look(facts, new AbortController().signal);
    expect(runs.map(({ id, world, ranks }) => [id, world, ranks.map(({ rank }) => rank)])).toEqual([
      ["1", 16, [8, 9, 10, 11, 12, 13, 14, 15]],
    ]);
    const phases = runs.flatMap(({ ranks }) => ranks.map(({ progress }) => progress?.phase));
    expect(phases).toEqual(["step", "step", "step", "data", "step", "step", "step", "step"]);
  });
});
