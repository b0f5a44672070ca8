import { join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { startCheck } from "@ringrift/probe-kit/test-kit";
import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import { describe, expect, it, onTestFinished } from "vitest";
import { bootId, emptyHost, nowSeconds, write, xid } from "./kernel-log.test.kit.ts";
import { createKernelLog, type KernelLogOptions } from "./kernel-log.ts";
import { kernelLogCheck, type LogNeeds, xidCheck } from "./kernel-log-checks.ts";
import { createKernelLogProbes } from "./log-probes.ts";

describe("the checks of the kernel log", () => {
  function openProbes(options: KernelLogOptions & Omit<LogNeeds, "kernelLog">) {
    const host = { ...options, kernelLog: createKernelLog(options) };
    const probes = [xidCheck, kernelLogCheck].map((check) => startCheck(check, host));
    onTestFinished(() => {
      for (const probe of probes) probe.close?.();
    });
    return probes;
  }
  function checks(log: string | null, folder: string, expectedGpus: number | null = null) {
    const probes = openProbes({
      log,
      memoryFile: null,
      expectedGpus,
      roster: createGpuRoster(),
      procRoot: join(folder, "proc"),
      sysRoot: join(folder, "sys"),
      nowSeconds,
    });
    const [xids, faults] = probes;
    if (xids === undefined || faults === undefined) throw new Error("two checks");
    return { xids, faults };
  }

  it("report the Xid and the display number of the GPU", async () => {
    const { folder, log } = emptyHost();
    const roster = createGpuRoster();
    roster.update({ busId: "0000:3b:00.0", index: 2, uuid: "", recoveryAction: undefined, seenAt: 0 });
    roster.setNumbers(new Map([["0000:3b:00.0", 3]]));
    const roots = { procRoot: join(folder, "proc"), sysRoot: join(folder, "sys") };
    const [xids] = openProbes({ log, memoryFile: null, expectedGpus: 1, roster, ...roots, nowSeconds });
    write(log, xid(79));
    expect(xids && (await runProbe(xids, nowSeconds)).faults).toMatchObject([{ gpuIndex: 3, xid: 79 }]);
  });

  it("do not apply without GPUs, tell of an error at once, and of nothing twice", async () => {
    const { folder, log } = emptyHost();
    const { xids, faults } = checks(log, folder);
    expect((await runProbe(xids, nowSeconds)).report.state).toBe("not_applicable");
    expect((await runProbe(faults, nowSeconds)).report.state).toBe("healthy");
    expect(await xids.poll?.()).toBeNull();
    write(log, xid(79), "Out of memory: Killed process 5 (python) total-vm:1kB");
    const outcome = await xids.poll?.();
    expect(outcome?.report).toMatchObject({ check: "xid", state: "unhealthy" });
    expect(outcome?.faults).toMatchObject([
      {
        kind: "gpu_lost",
        subject: "gpu:0000:3b:00.0",
        severity: "critical",
        summary: "GPU 0000:3b:00.0 fell off the bus (Xid 79)",
        action: expect.stringContaining("reboot"),
        evidence: expect.stringContaining("Xid 79, the GPU fell off the bus, process python (pid 7)"),
      },
    ]);
    expect(outcome?.report.readings).toMatchObject([
      { name: "gpu_xid_errors_total", labels: { gpu: "0000:3b:00.0", xid: "79" }, value: 1 },
    ]);
    expect(outcome?.gpuErrors).toMatchObject([
      { gpu: "0000:3b:00.0", xid: 79, bootId, severity: "critical" },
    ]);
    expect((await faults.poll?.())?.report).toMatchObject({ check: "kernel-log", state: "degraded" });
    expect([await xids.poll?.(), await faults.poll?.()]).toEqual([null, null]);
  });

  it("name network storage by its server, as the check of mounts does, and wait for a second look", async () => {
    const { folder, log } = emptyHost();
    const { faults } = checks(log, folder);
    write(log, "nfs: server nas1 not responding, still trying");
    const [fault] = (await faults.poll?.())?.faults ?? [];
    expect(fault).toMatchObject({ kind: "network_mount_down", subject: "server:nas1" });
    expect(fault && faults.isSaidOutright?.(fault)).toBe(false);
    write(log, "nfs: server nas1 OK");
    expect((await faults.poll?.())?.faults).toEqual([]);
  });

  it("name a GPU by its number as soon as nvidia-smi has told it", async () => {
    const { folder, log } = emptyHost();
    const roster = createGpuRoster();
    const [xids] = openProbes({
      log,
      memoryFile: null,
      expectedGpus: 1,
      roster,
      procRoot: join(folder, "proc"),
      sysRoot: join(folder, "sys"),
      nowSeconds,
    });
    write(log, xid(79));
    await xids?.poll?.();
    roster.update({
      busId: "00000000:3B:00.0",
      index: 5,
      uuid: "GPU-5",
      recoveryAction: null,
      seenAt: 0,
    });
    const outcome = await xids?.poll?.();
    expect(outcome?.report.readings[0]?.labels).toEqual({ gpu: "5", uuid: "GPU-5", xid: "79" });
    expect(await xids?.poll?.()).toBeNull();
  });

  it("tell of more lines of the same error after a while, with their number", async () => {
    const { folder, log } = emptyHost();
    let clock = Date.now() / 1000;
    const [xids] = openProbes({
      log,
      memoryFile: null,
      expectedGpus: 1,
      roster: createGpuRoster(),
      procRoot: join(folder, "proc"),
      sysRoot: join(folder, "sys"),
      nowSeconds: () => clock,
    });
    await xids?.poll?.();
    write(log, xid(119));
    expect((await xids?.poll?.())?.report.readings[0]?.value).toBe(1);
    write(log, xid(119), xid(119));
    clock += 1;
    expect(await xids?.poll?.()).toBeNull();
    clock += 5;
    const outcome = await xids?.poll?.();
    expect(outcome?.report.readings[0]?.value).toBe(3);
    expect(outcome?.gpuErrors).toHaveLength(1);
  });

  it("are unknown when GPUs are expected or a log was named and it can't be read", async () => {
    const { folder } = emptyHost();
    const missing = join(folder, "missing");
    for (const { xids, faults } of [checks(missing, folder), checks(missing, folder, 8)]) {
      const ofHost = await runProbe(faults, nowSeconds);
      expect(ofHost.report.state).toBe("unknown");
      expect(ofHost.faults[0]?.action).toContain("RINGRIFT_KMSG");
      // The reason is the same, so it is one fault.
      const ofGpus = await runProbe(xids, nowSeconds);
      expect(ofGpus).toMatchObject({ report: { state: "unknown" }, faults: [] });
    }
  });

  it.each([true, false])("ask for a privileged container only in a pod (%s)", async (isInPod) => {
    const { folder } = emptyHost();
    const options = { hostRoot: folder, expectedGpus: 8, isInPod, nowSeconds };
    const probes = createKernelLogProbes(options);
    onTestFinished(() => {
      for (const probe of probes) probe.close?.();
    });
    const xids = probes.find(({ name }) => name === "xid");
    const [fault] = xids === undefined ? [] : (await runProbe(xids, nowSeconds)).faults;
    expect(fault?.action).toMatch(isInPod ? /privileged: true/ : /RINGRIFT_KMSG/);
  });

  it("are healthy after an error that needs nothing, and degraded after a contained memory error", async () => {
    const { folder, log } = emptyHost();
    const { xids } = checks(log, folder, 1);
    write(log, xid(63));
    const noted = (await runProbe(xids, nowSeconds)).report;
    expect(noted.state).toBe("healthy");
    expect(noted.reason).toContain("Xid 63 on GPU 0000:3b:00.0: row remapping");
    write(log, xid(94));
    expect((await runProbe(xids, nowSeconds)).report.state).toBe("degraded");
  });

  it.each([13, 31, 43, 45])("stay healthy after Xid %i of a program, and name the program", async (code) => {
    const { folder, log } = emptyHost();
    const { xids } = checks(log, folder, 1);
    write(log, xid(code));
    const { report, faults, gpuErrors } = await runProbe(xids, nowSeconds);
    expect(report.state).toBe("healthy");
    expect(faults).toMatchObject([
      {
        kind: "gpu_program_error",
        severity: "info",
        summary: `Application error on GPU 0000:3b:00.0 (Xid ${code})`,
        evidence: expect.stringContaining("process python (pid 7)"),
      },
    ]);
    expect(gpuErrors).toMatchObject([
      {
        xid: code,
        severity: "info",
        pid: 7,
        program: "python",
        action: expect.stringContaining("not a GPU fault"),
      },
    ]);
  });

  it("name no program where the kernel line names none", async () => {
    const { folder, log } = emptyHost();
    const { xids } = checks(log, folder, 1);
    write(log, "NVRM: Xid (PCI:0000:3b:00): 31, pid='<unknown>', name=<unknown>, words");
    const [error] = (await runProbe(xids, nowSeconds)).gpuErrors ?? [];
    expect(error).toMatchObject({ xid: 31 });
    expect(error).not.toHaveProperty("pid");
    expect(error).not.toHaveProperty("program");
  });
});
