import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { loadConfig } from "@ringrift/config";
import { nextRanks, readingOf, toNodeRuns } from "@ringrift/job-watch/test-kit";
import type { Mesh } from "@ringrift/mesh";
import { capturePath } from "@ringrift/probe-kit/test-kit";
import type { ProgramContext } from "@ringrift/program";
import { createClock } from "@ringrift/program/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { createHostChecks } from "./host-checks.ts";
import { createHostReport } from "./host-report.ts";
import { createStateFiles } from "./state-files.ts";

const fixtures = new URL("../../../packages/probes/fixtures/", import.meta.url);
const nowSeconds = (): number => Date.now() / 1000;

/** A host whose nvidia-smi lists this many GPUs. */
function listGpus(count: number): void {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("NVIDIA_SMI_REPLAY_FILE", capturePath("xml/v12-mig.xml"));
  vi.stubEnv("NVIDIA_SMI_REPLAY_GPUS", String(count));
}

/** The checks of an agent that starts now, with its open faults of lost GPUs. */
function startChecks(dataDir: string, env: Record<string, string> = {}, clock = createClock()) {
  const config = loadConfig("node-agent", {
    env: {
      ...env,
      RINGRIFT_NVIDIA_SMI: fileURLToPath(new URL("nvidia-smi-replayer.mjs", fixtures)),
      RINGRIFT_KMSG: join(dataDir, "kernel.log"),
    },
  });
  const report = createHostReport({
    nodeId: "gpu-1",
    version: "1",
    startedAt: nowSeconds(),
    onEvent: () => undefined,
  });
  const mesh = { serverClocks: () => [], status: () => ({ proof: null }) } as unknown as Mesh;
  const log = { error: () => {} } as unknown as ProgramContext["log"];
  const checks = createHostChecks({
    config,
    dataDir,
    damaged: [],
    files: createStateFiles(dataDir, { clock: createClock(), onProblem: () => {} }),
    mesh,
    report,
    onChange: () => {},
    wasLateSince: () => false,
    hasStartingJob: () => true,
    clock,
    log,
  });
  checks.start();
  onTestFinished(() => checks.stop());
  const gpuCheck = () => report.checks().find(({ check }) => check === "gpu")?.state;
  const lost = () =>
    report
      .full(nowSeconds())
      .faults?.filter(({ kind }) => kind === "gpu_lost")
      .map(({ subject }) => subject);
  return { checks, report, gpuCheck, lost };
}

it("misses a GPU after a restart until the parts are accepted, which ends the fault before the next run", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "host-checks-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  writeFileSync(join(dataDir, "kernel.log"), "");
  listGpus(8);
  const first = startChecks(dataDir);
  await vi.waitFor(() => expect(first.gpuCheck()).toBe("healthy"));
  await vi.waitFor(
    () => expect(readFileSync(join(dataDir, "parts.json"), "utf8")).toContain("07:00.0"),
    10_000,
  );
  first.checks.stop();

  listGpus(7);
  const second = startChecks(dataDir);
  await vi.waitFor(() => expect(second.lost()).toEqual(["gpu:0000:07:00.0"]));
  await second.checks.acceptParts();
  await vi.waitFor(() => {
    second.checks.poll();
    expect([second.gpuCheck(), second.lost()]).toEqual(["healthy", []]);
  }, 10_000);
  second.checks.stop();

  const third = startChecks(dataDir);
  await vi.waitFor(() => expect([third.gpuCheck(), third.lost()]).toEqual(["healthy", []]));
});

it("checks the GPUs after 15 s while a job is starting", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "host-checks-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  listGpus(1);
  let now = nowSeconds();
  const { checks, report } = startChecks(dataDir, {}, { ...createClock(), nowSeconds: () => now });
  for (const seconds of [0, 15]) {
    now += seconds;
    await vi.waitFor(() => {
      checks.poll();
      expect(report.checks().find(({ check }) => check === "gpu")?.observedAt).toBe(now);
    }, 10_000);
  }
});

it("keeps a long nvidia-smi interval until a job's GPU becomes idle", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "host-checks-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  listGpus(1);
  const start = nowSeconds();
  let now = start;
  const env = {
    RINGRIFT_NVIDIA_SMI_INTERVAL: "2m",
    RINGRIFT_HEALTH_CHECK_INTERVAL: "0.1",
  };
  const { checks, report } = startChecks(dataDir, env, { ...createClock(), nowSeconds: () => now });
  const reportOf = (name: string) => report.checks().find(({ check }) => check === name);
  const nextRun = (name: string): Promise<void> =>
    vi.waitFor(() => {
      checks.poll();
      expect(reportOf(name)?.observedAt).toBe(now);
    }, 10_000);
  await nextRun("gpu");
  for (let step = 0; step < 5; step += 1) {
    now += 25;
    await nextRun("gpu-memory");
  }
  expect(reportOf("gpu")?.observedAt).toBe(start);
  expect(reportOf("gpu-memory")?.reason).not.toContain("no data");

  const gpus = [{ busId: "gpu-0", utilizationRatio: 0, powerWatts: 70 }];
  const readings = [readingOf(0, { status: null })];
  report.setRuns(
    toNodeRuns(nextRanks([], { readings, gpus, lastWords: () => null, outOfMemory: new Set() }, now), now),
    now,
  );
  await nextRun("gpu");
});
