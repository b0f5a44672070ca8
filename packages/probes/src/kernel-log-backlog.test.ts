import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { emptyHost, nowSeconds, write, xid } from "@ringrift/kernel-log/test-kit";
import { watchedProbe } from "@ringrift/probe-kit";
import { createFault, type Fault } from "@ringrift/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import type { ProbeOptions } from "./agent-host.ts";
import { createProbes } from "./registry.ts";

const stamped = (message: string): string =>
  `${new Date(Date.now() - 100_000).toISOString()} node kernel: ${message}`;

/** A host whose GPU needed a reset before the start. Its nvidia-smi blocks until `respond`. */
function gpuHost() {
  const { folder, log } = emptyHost();
  const [nvidiaSmi, output] = [join(folder, "nvidia-smi"), join(folder, "smi.xml")];
  const script = `#!/bin/sh\nwhile [ -d ${folder} ] && [ ! -s ${output} ]; do sleep 0.02; done\ncat ${output}\n`;
  writeFileSync(nvidiaSmi, script, { mode: 0o755 });
  write(log, stamped(xid(119)));
  return {
    log,
    respond(action: "None" | "Reset"): void {
      const gpu = `<gpu id="00000000:3B:00.0"><uuid>GPU-1</uuid><gpu_recovery_action>${action}</gpu_recovery_action></gpu>`;
      writeFileSync(
        output,
        `<?xml version="1.0" ?>\n<nvidia_smi_log><attached_gpus>1</attached_gpus>${gpu}</nvidia_smi_log>`,
      );
    },
    start(options: Partial<ProbeOptions> = {}, openBefore: readonly Fault[] = []) {
      const files = { hostRoot: folder, kernelLog: log, kernelLogMemory: join(folder, "memory.json") };
      const probes = createProbes({ ...files, nvidiaSmi, expectedGpus: 1, nowSeconds, ...options });
      const watch = (check: string) => {
        const probe = probes.find(({ name }) => name === check);
        if (probe === undefined) throw new Error(`No check matches ${check}.`);
        // Short timeouts are meant for nvidia-smi only.
        return watchedProbe({ ...probe, timeoutSeconds: 60 }, { nowSeconds, openBefore });
      };
      onTestFinished(() => {
        for (const probe of probes) probe.close?.();
      });
      return { gpu: watch("gpu"), xids: watch("xid"), kernelLog: watch("kernel-log") };
    },
  };
}

describe("kernel lines from before the start", () => {
  it("cause no fault or event if the GPU has recovered, also after an agent restart", async () => {
    const host = gpuHost();
    for (const _ of ["first start", "restart"]) {
      const { gpu, xids } = host.start();
      expect(await xids.poll()).toBeNull();
      const runs = Promise.all([gpu.run(), xids.run()]);
      host.respond("None");
      expect((await runs)[1]).toMatchObject({ report: { state: "healthy" }, faults: [], gpuErrors: [] });
    }
  });

  it("are reported once nvidia-smi confirms them", async () => {
    const host = gpuHost();
    const { gpu, xids } = host.start();
    const runs = Promise.all([gpu.run(), xids.run()]);
    expect(await xids.poll()).toBeNull();
    host.respond("Reset");
    expect((await runs)[1]).toMatchObject({
      faults: [{ kind: "gpu_needs_reset", severity: "critical" }],
      gpuErrors: [{ xid: 119, toldBefore: false }],
    });
  });

  it.each([
    ["times out", { timeoutSeconds: 0.01 }],
    ["is missing", { nvidiaSmi: "/nowhere" }],
  ])("are reported when nvidia-smi %s", async (_, options) => {
    const { gpu, xids } = gpuHost().start(options);
    const [, { faults }] = await Promise.all([gpu.run(), xids.run()]);
    expect(faults).toMatchObject([{ kind: "gpu_needs_reset" }]);
  });

  it("are reported when the GPU check does not run", async () => {
    expect((await gpuHost().start().xids.run()).faults).toMatchObject([{ kind: "gpu_needs_reset" }]);
  });

  it("cause no driver fault if the GPU has initialized since", async () => {
    const host = gpuHost();
    writeFileSync(host.log, `${stamped("NVRM: GPU 0000:3b:00.0: RmInitAdapter failed! (0x26:0x56:1474)")}\n`);
    expect((await host.start().kernelLog.run()).faults).toHaveLength(1);
    const { gpu, kernelLog } = host.start();
    const runs = Promise.all([gpu.run(), kernelLog.run()]);
    expect(await kernelLog.poll()).toBeNull();
    host.respond("None");
    expect((await runs)[1].faults).toEqual([]);
  });

  it("are read to the end before the first verdict", async () => {
    const host = gpuHost();
    await host.start().xids.run();
    write(host.log, ...Array<string>(3000).fill(stamped("x".repeat(900))), stamped("ringrift: cleared all"));
    expect((await host.start().xids.run()).faults).toEqual([]);
  });
});

describe("a live error while nvidia-smi has not responded", () => {
  it.each([
    [79, "5e"],
    [119, "3b"],
  ])("is reported immediately, without the backlog (Xid %i on %s)", async (code, bus) => {
    const host = gpuHost();
    const { gpu, xids } = host.start();
    const runs = Promise.all([gpu.run(), xids.run()]);
    await xids.poll();
    write(host.log, xid(code, bus));
    const live = [{ subject: `gpu:0000:${bus}:00.0`, severity: "critical" }];
    const outcome = await xids.poll();
    expect(outcome?.faults).toMatchObject(live);
    expect(new Set(outcome?.gpuErrors?.map((error) => error.xid))).toEqual(new Set([code]));
    host.respond("None");
    expect((await runs)[1].faults).toMatchObject(live);
  });

  it("does not resolve a fault that was open before the restart", async () => {
    const host = gpuHost();
    const open = createFault("gpu_needs_reset", "gpu:0000:3b:00.0", "GPU 0 needs a reset");
    const { xids } = host.start({}, [open]);
    await xids.poll();
    write(host.log, xid(13, "5e"));
    expect((await xids.poll())?.faults).toContainEqual(open);
  });
});

it("a single run gives nvidia-smi the timeout of the agent's retry", async () => {
  const { gpu } = gpuHost().start({ timeoutSeconds: 0.0625, isSingleRun: true });
  expect((await gpu.run()).report.reason).toMatch(/\b1 s\b/);
});
