import { chmodSync, readFileSync, rmSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import timers from "node:timers/promises";
import * as probeKit from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { GpuHost, gpu, gpuHolder, gpuJob, type HostChange, jobStep } from "../host/gpu-host.test.kit.ts";
import { inspectHost } from "../host/inspect-host.ts";
import type { HostHealth } from "./core/health-verdict.ts";
import * as health from "./host-health.ts";
import * as processes from "./test-process.ts";
import { type ValidateHostOptions, validateHost } from "./validate-host.ts";

const slurm = (slurmState: string | null = "IDLE+DRAIN"): HostChange => ({
  processes: { 10: { name: "slurmd" } },
  slurmState,
});
const kubelet = { processes: { 11: { name: "kubelet" } } };
const tests = ["first", "second"].map((name) => ({ name, command: ["ringrift-stand-in"] }));
const twoTests = {
  files: {
    "etc/ringrift/maintenance.yaml": JSON.stringify({
      dcgm: { enabled: false },
      nccl: { enabled: false },
      tests,
    }),
  },
};
const success: processes.TestRun = {
  end: "exited",
  code: 0,
  killedBy: null,
  stdout: "",
  stderr: "",
  isTruncated: false,
  survivors: [],
};
const until = (holds: () => boolean): Promise<void> =>
  vi.waitFor(() => expect(holds()).toBe(true), { interval: 1 });

/** The guards that are waiting for their next poll. Fake timers do not cover `node:timers/promises`. */
const sleepers = new Set<{ remainingMs: number; wake(): void }>();
const readHealth = vi.fn<health.ReadHealth>();
const healthWith = (...faults: Fault[]): HostHealth => ({
  faults,
  agentFaults: [],
  timedOut: [],
  incomplete: [],
  isBooting: false,
});
beforeEach(() => {
  vi.spyOn(health, "createHealthReader").mockReturnValue(
    readHealth.mockReset().mockResolvedValue(healthWith()),
  );
  sleepers.clear();
  vi.spyOn(AbortSignal, "timeout").mockImplementation(() => new AbortController().signal);
  vi.spyOn(timers, "setTimeout").mockImplementation(async (remainingMs = 0, _, { signal } = {}) => {
    signal?.throwIfAborted();
    const { promise, resolve } = Promise.withResolvers<void>();
    const sleeper = { remainingMs, wake: () => sleepers.delete(sleeper) && resolve() };
    sleepers.add(sleeper);
    signal?.addEventListener("abort", sleeper.wake);
    await promise;
    signal?.throwIfAborted();
  });
  syncBuiltinESMExports();
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Resolves when the first of two tests is running, or when the validation has been refused. */
async function start(changes: readonly HostChange[] = [], options: ValidateHostOptions = {}) {
  const host = new GpuHost(twoTests, ...changes);
  const exit = Promise.withResolvers<processes.TestRun>();
  const runTest = vi.spyOn(processes, "runTestProcess").mockImplementation((_, signal) => {
    signal.addEventListener("abort", () => exit.resolve({ ...success, end: "aborted", code: null }));
    return exit.promise;
  });
  let isOver = false;
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const result = validateHost({ ...host.options, signal: stop.signal, ...options }).finally(() => {
    isOver = true;
  });
  await until(() => isOver || runTest.mock.calls.length > 0);
  return {
    host,
    stop,
    result,
    async wait(seconds: number): Promise<void> {
      for (let second = 0; second < seconds; second += 1) {
        const guards = [...sleepers];
        for (const guard of guards) guard.remainingMs -= 1000;
        for (const guard of guards) if (guard.remainingMs <= 0) guard.wake();
        await until(() => isOver || sleepers.size === guards.length);
      }
    },
    /** Lets the tests exit. Resolves with the outcome and the number of tests that were started. */
    async finish(run: Partial<processes.TestRun> = {}): Promise<[string, number]> {
      exit.resolve({ ...success, ...run });
      const { outcome } = await result;
      expect(sleepers.size).toBe(0);
      return [outcome, runTest.mock.calls.length];
    },
  };
}
const [passed, refused, aborted] = [
  ["passed", 2],
  ["could_not_test", 0],
  ["could_not_test", 1],
];
const assumed = { assumeDrained: true };

it.each<[string, HostChange[], unknown, ValidateHostOptions?]>([
  ["no scheduler", [{ slurmState: null }], passed],
  ["a drained Slurm node", [slurm()], passed],
  ["a drained Slurm node that is down", [slurm("DOWN+DRAIN")], passed],
  ["no drain, whatever the operator assumes", [slurm("IDLE")], refused, assumed],
  ["a node that is only down", [slurm("DOWN")], refused],
  ["a draining node", [slurm("MIXED+DRAIN")], refused, assumed],
  ["a completing job", [slurm("IDLE+COMPLETING+DRAIN")], refused],
  ["no response from Slurm", [slurm(null)], refused],
  ["no response from Slurm and an assumed drain", [slurm(null)], passed, assumed],
  ["a kubelet", [slurm(), kubelet], refused],
  ["a kubelet and an assumed drain", [kubelet], passed, assumed],
  ["a job step", [jobStep], refused, assumed],
  ["a GPU process", [gpuJob], refused],
  ["a hung driver", [{ gpus: null }], refused],
  ["a missing GPU", [{ gpus: [gpu()] }], ["failed", 0]],
  ["an invalid configuration", [{ files: { "etc/ringrift/maintenance.yaml": "typo: 1" } }], refused],
  ["a lock that cannot be written", [{ files: { run: "" } }], refused],
  [
    "the lock of a previous boot",
    [{ files: { [`run/ringrift/validation/${process.pid}.1.old`]: "" } }],
    passed,
  ],
  ["no GPUs for its site tests", [{ gpus: [] }], passed, { expectedGpus: null }],
  [
    "no GPUs for its GPU tests",
    [{ gpus: [], files: { "etc/ringrift/maintenance.yaml": "dcgm: { path: ringrift-stand-in }" } }],
    refused,
    { expectedGpus: null },
  ],
  ["an aborted request", [], refused, { signal: AbortSignal.abort() }],
])("decides whether to start with %s", async (_, changes, expected, options) => {
  const { wait, finish } = await start(changes, options);
  await wait(3);
  expect(await finish()).toEqual(expected);
});

const ownTest: HostChange = {
  ...gpuJob,
  processes: { 70: { name: "burn", parent: process.pid, holds: "/dev/nvidia0" } },
  files: { [`proc/${process.pid}/stat`]: readFileSync("/proc/self/stat", "latin1") },
};
it.each<[string, number, HostChange, unknown]>([
  ["a job step", 1, jobStep, aborted],
  ["a GPU process", 1, gpuJob, aborted],
  ["a GPU process whose files are hidden", 5, { ...gpuJob, processes: { 70: { name: "python" } } }, aborted],
  ["an open GPU and a hung driver", 1, { ...gpuHolder, gpus: null }, aborted],
  ["an undrain", 1, slurm("IDLE"), aborted],
  ["no response from Slurm", 3, slurm(null), aborted],
  ["a monitoring tool", 5, gpuHolder, passed],
  ["its own GPU process", 5, ownTest, passed],
  ["a GPU process that has exited", 5, { gpus: [gpu(), gpu([70])] }, passed],
  ["the loss of a GPU", 0, { gpus: [gpu()] }, ["failed", 2]],
])("decides whether to continue after %s for %i s", async (_, seconds, change, expected) => {
  const { host, wait, finish } = await start([slurm()]);
  await wait(1);
  host.change(change);
  await wait(seconds);
  expect(await finish()).toEqual(expected);
});

it("tolerates brief outages of Slurm and the driver, with a monitoring tool that was already running", async () => {
  const { host, wait, finish } = await start([slurm(), gpuHolder]);
  const [outage, recovery] = [
    { ...slurm(null), gpus: null },
    { ...slurm(), gpus: [gpu(), gpu()] },
  ];
  for (const change of [outage, recovery, outage, recovery]) {
    host.change(change);
    await wait(2);
  }
  expect(await finish()).toEqual(passed);
});

it("stops when it can no longer check for jobs", async () => {
  const { host, wait, finish } = await start();
  rmSync(join(host.options.hostRoot, "proc"), { recursive: true });
  await wait(1);
  expect(await finish()).toEqual(aborted);
});

it.each([{}, slurm()])("stops on the caller's signal (%#)", async (change) => {
  const { stop, finish } = await start([change]);
  stop.abort("Undrained.");
  expect(await finish()).toEqual(aborted);
});

it("does not pass if it is aborted as its last test exits", async () => {
  const stop = new AbortController();
  const { finish } = await start([], {
    signal: stop.signal,
    onProgress: ({ test }) => test === "second" && stop.abort(),
  });
  expect(await finish()).toEqual(["could_not_test", 2]);
});

it("starts no further test beside one that cannot be killed", async () => {
  expect(await (await start()).finish({ survivors: [70] })).toEqual(aborted);
});

it("occupies the host and excludes a second validation until it ends", async () => {
  const { host, stop, finish } = await start();
  expect(await validateHost({ ...host.options, signal: stop.signal })).toMatchObject({
    outcome: "could_not_test",
  });
  expect((await inspectHost(host.options)).occupied).not.toBeNull();
  expect(await finish()).toEqual(passed);
  expect((await inspectHost(host.options)).occupied).toBeNull();
});

it("does not rely on a lock that other users can remove", async () => {
  const { host, finish } = await start();
  await finish();
  for (const [mode, outcome] of [
    [0o777, "could_not_test"],
    [0o755, "passed"],
  ] as const) {
    chmodSync(join(host.options.hostRoot, "run/ringrift/validation"), mode);
    expect(await validateHost(host.options)).toMatchObject({ outcome });
  }
});

it("yields to a validation that claims the host at the same moment", async () => {
  const { host, finish } = await start();
  await finish();
  const { validationClaimants } = probeKit;
  const spy = vi
    .spyOn(probeKit, "validationClaimants")
    .mockImplementation((trees) => validationClaimants(trees).flatMap((own) => [own, { ...own, pid: 1 }]));
  const result = await validateHost(host.options).finally(() => spy.mockRestore());
  expect(result).toMatchObject({
    outcome: "could_not_test",
    summary: expect.stringContaining("Another validation"),
  });
  expect(await validateHost(host.options)).toMatchObject({ outcome: "passed" });
});

const broken = createFault("gpu_broken", "gpu:0000:11:00.0", "GPU 1 is broken");
const linkDown = createFault("nvlink_down", broken.subject, "GPU 1 has an NVLink down");
it.each([
  ["a critical fault, without stressing the node", [broken], [], 0],
  ["a warning, even if the tests hide it", [linkDown], [], 2],
  ["a fault that the load has caused", [], [broken], 2],
])("fails for %s", async (_, before, after, testCount) => {
  for (const faults of [before, after]) readHealth.mockResolvedValueOnce(healthWith(...faults));
  const { finish, result } = await start();
  expect(await finish()).toEqual(["failed", testCount]);
  expect((await result).gpus.map(({ outcome }) => outcome)).toEqual(["could_not_test", "failed"]);
});

it("starts no test beside a job that began during the health checks", async () => {
  const host = new GpuHost(twoTests);
  readHealth.mockImplementation(async () => {
    host.change(gpuJob);
    return healthWith();
  });
  expect(await validateHost(host.options)).toMatchObject({
    outcome: "could_not_test",
    tests: [],
    mayRetry: true,
  });
});

it.each<[string, boolean | undefined, HostChange]>([
  ["a slow driver", true, { gpus: null }],
  ["a job", true, jobStep],
  ["an invalid configuration", undefined, { files: { "etc/ringrift/maintenance.yaml": "typo: 1" } }],
])("after %s, allows a repair to retry: %s", async (_, mayRetry, change) => {
  expect((await (await start([change])).result).mayRetry).toBe(mayRetry);
});

it("names MIG as the reason why a GPU test could not run", async () => {
  const gpus = [gpu(), `<mig_mode><current_mig>Enabled</current_mig></mig_mode>${gpu()}`];
  const { finish, result } = await start([
    { gpus, files: { "etc/ringrift/maintenance.yaml": "dcgm: { path: ringrift-stand-in }" } },
  ]);
  await finish({ code: 226 });
  expect((await result).summary).toContain("MIG is enabled on GPU 1");
});
