import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { concluded, readCapture, startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import type { GpuFacts } from "./gpu-facts.ts";
import { judgeGpuMemory, type ProcessView } from "./gpu-memory.ts";
import { gpuMemoryCheck } from "./gpu-memory-probe.ts";
import { createGpuRoster } from "./gpu-roster.ts";
import { createLatestGpuReport } from "./latest-gpu-report.ts";
import { parseSmi } from "./smi-parse.ts";

const concludeGpuMemory = concluded(judgeGpuMemory);

const report = parseSmi(readCapture("xml/v13-consumer.xml"));
const [gpu] = report.gpus;
if (gpu === undefined) throw new Error("no GPUs");

const GiB = 1024 ** 3;
const process = (pid: number, memoryGiB: number | null): NonNullable<GpuFacts["processes"]>[number] => ({
  pid,
  type: "C",
  name: "/usr/bin/python3",
  memoryBytes:
    memoryGiB === null ? { value: null, absence: "not_applicable", text: "N/A" } : { value: memoryGiB * GiB },
});
const facts = (usedGiB: number, fields: Partial<GpuFacts> = {}): GpuFacts => ({
  ...gpu,
  memoryUsedBytes: { value: usedGiB * GiB },
  processes: [],
  migEnabled: false,
  ...fields,
});
const host: ProcessView = { seesAll: true, gone: new Set() };
const judge = (one: GpuFacts, view: Partial<ProcessView> = {}) =>
  concludeGpuMemory([one], { ...host, ...view });

describe("GPU memory", () => {
  it("that belongs to processes is theirs, and a GPU's own is nobody's business", () => {
    expect(judge(facts(0.6)).state).toBe("healthy");
    expect(judge(facts(40, { processes: [process(7, 39.5)] }))).toMatchObject({
      state: "healthy",
      measures: [{ name: "gpu_memory_unowned_bytes", value: 0.5 * GiB }],
    });
  });

  it("without a process is a fault, as is what is left beside the processes", () => {
    expect(judge(facts(40))).toMatchObject({
      state: "degraded",
      reason: "GPU 0 has 40.0 GiB allocated with no owning process",
    });
    expect(judge(facts(40, { processes: [process(7, 10)] })).measures?.[0]?.value).toBe(30 * GiB);
  });

  it("is one fault for each GPU", () => {
    const [first, second, third] = [0, 1, 2].map((index) =>
      facts(40, { index, busId: `0000:0${index}:00.0` }),
    );
    if (first === undefined || second === undefined || third === undefined) throw new Error("no GPUs");
    const mixed = [first, second, { ...third, memoryUsedBytes: { value: 50 * GiB } }];
    expect(concludeGpuMemory(mixed, host).faults).toMatchObject([
      { subject: "gpu:0000:00:00.0", summary: "GPU 0 has 40.0 GiB allocated with no owning process" },
      { subject: "gpu:0000:01:00.0", summary: "GPU 1 has 40.0 GiB allocated with no owning process" },
      { subject: "gpu:0000:02:00.0", summary: "GPU 2 has 50.0 GiB allocated with no owning process" },
    ]);
  });

  it("of a process that has ended is without one", () => {
    const listed = facts(40, { processes: [process(7, 39.5)] });
    expect(judge(listed, { gone: new Set([7]) })).toMatchObject({
      state: "degraded",
      faults: [{ kind: "gpu_memory_held", evidence: "The processes listed by the driver have exited" }],
    });
  });

  it("of which a process of unknown size may be the owner is no fault, and no number", () => {
    const judged = judge(facts(40, { processes: [process(7, null)] }));
    expect(judged.state).toBe("healthy");
    expect(judged.measures?.[0]?.value).toBeNull();
  });

  it("that has no value with MIG is not called the memory of the host", () => {
    const memoryUsedBytes = { value: null, absence: "not_applicable", text: "N/A" } as const;
    expect(judge(facts(0, { migEnabled: true, memoryUsedBytes }))).toMatchObject({
      state: "not_applicable",
      reason: "GPU 0: with MIG enabled, memory is reported per instance",
    });
  });

  it("whose processes the driver never lists, as with MIG, is not judged", () => {
    expect(judge(facts(40, { migEnabled: true }))).toMatchObject({ state: "not_applicable", faults: [] });
  });

  it("whose processes are hidden by a container or an error is unknown, not a fault", () => {
    const states = [
      judge(facts(40), { seesAll: false }),
      judge(facts(40, { processes: null })),
      judge(facts(40, { fault: "lost" })),
      judge(facts(40, { memoryUsedBytes: { value: null, absence: "unknown", text: "ERR!" } })),
    ].map(({ state, measures }) => [state, measures?.[0]?.value]);
    expect(new Set(states.map(String))).toEqual(new Set(["unknown,"]));
  });

  it("that is little is nobody's, also where processes are hidden", () => {
    expect(judge(facts(0.5), { seesAll: false }).state).toBe("healthy");
  });

  it("of virtual GPUs belongs to their guests", () => {
    expect(judge(facts(40, { virtualization: "Host VGPU" })).state).toBe("healthy");
    expect(judge(facts(40, { virtualization: "Pass-Through" })).state).toBe("degraded");
  });
});

describe("the check of GPU memory", () => {
  let clock = 1000;
  const now = () => clock;
  function procTree(): string {
    const root = mkdtempSync(join(tmpdir(), "gpu-memory-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const write = (pid: number, file: string, text: string): void => {
      mkdirSync(join(root, String(pid)), { recursive: true });
      writeFileSync(join(root, String(pid), file), text);
    };
    const stat = (pid: number, letter: string) => `${pid} (python3) ${letter} ${"0 ".repeat(18)}100 0\n`;
    write(2, "comm", "kthreadd\n");
    write(7, "stat", stat(7, "S"));
    write(8, "stat", stat(8, "Z"));
    return root;
  }
  /** After each of two answers of nvidia-smi. */
  const statesOf = async (pid: number, ownProcRoot: string) => {
    const latest = createLatestGpuReport();
    const gpus = [facts(40, { processes: [process(pid, 39.5)] })];
    const probe = startCheck(gpuMemoryCheck, { latest, smiProcRoot: ownProcRoot, nowSeconds: now });
    const states: string[] = [];
    for (const _ of ["first", "second"]) {
      latest.set({ report: { ...report, gpus }, absent: false, at: clock });
      clock += 10;
      const { report: told } = await runProbe(probe, now);
      expect(told.readings[0]?.observedAt).toBe(clock - 10);
      states.push(told.state);
      clock += 10;
    }
    return states;
  };

  it("finds that of a process which had ended before nvidia-smi answered, and not that of one which ended after", async () => {
    const root = procTree();
    expect(await statesOf(7, root)).toEqual(["healthy", "healthy"]);
    expect(await statesOf(8, root)).toEqual(["healthy", "degraded"]);
    expect(await statesOf(9, root)).toEqual(["healthy", "degraded"]);
    writeFileSync(join(root, "2/comm"), "bash\n");
    expect(await statesOf(9, root)).toEqual(["healthy", "healthy"]);
    // As with the option hidepid, where each read is an error.
    rmSync(join(root, "2/comm"));
    mkdirSync(join(root, "2/comm"));
    expect(await statesOf(9, root)).toEqual(["healthy", "healthy"]);
  });

  it.each([
    [null, [0, 0, 0, 0]],
    [120, [0, 1, 1, 1]],
  ])(
    "at interval %s, requests a sample only if confirmation needs one",
    async (nvidiaSmiIntervalSeconds, expected) => {
      const [latest, roster] = [createLatestGpuReport(), createGpuRoster()];
      const probe = startCheck(gpuMemoryCheck, {
        latest,
        roster,
        nvidiaSmiIntervalSeconds,
        smiProcRoot: procTree(),
        nowSeconds: now,
      });
      latest.set({ report: { ...report, gpus: [facts(40, { processes: [] })] }, absent: false, at: clock });
      for (const requests of expected) {
        await runProbe(probe, now);
        expect(roster.queryRequests).toBe(requests);
      }
    },
  );

  it("waits for the first answer of nvidia-smi, and does not take an old one", async () => {
    const latest = createLatestGpuReport();
    const probe = startCheck(gpuMemoryCheck, { latest, smiProcRoot: procTree(), nowSeconds: now });
    const first = runProbe(probe, now);
    latest.set({ report: null, absent: true, at: clock });
    expect((await first).report.state).toBe("not_applicable");
    latest.set({ report: { ...report, gpus: [facts(0.1)] }, absent: false, at: clock });
    expect((await runProbe(probe, now)).report.state).toBe("healthy");
    clock += 121;
    expect((await runProbe(probe, now)).report).toMatchObject({ state: "unknown", readings: [] });
  });
});
