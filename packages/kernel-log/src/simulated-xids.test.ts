import { join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { startCheck } from "@ringrift/probe-kit/test-kit";
import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import { expect, it, onTestFinished } from "vitest";
import { createKernelFaults } from "./core/kernel-faults.ts";
import { bootId, emptyHost, nowSeconds, write, xid } from "./kernel-log.test.kit.ts";
import { createKernelLog } from "./kernel-log.ts";
import { xidCheck } from "./kernel-log-checks.ts";

const recovered =
  "NVRM: Xid (PCI:0000:3b:00): 154, GPU recovery action changed from 0x1 (Reset) to 0x0 (None)";

it.each<[string, readonly string[], readonly number[]]>([
  ["a marked Xid", [`${xid(79)} [SIMULATED]`], []],
  ["a mark on its own line", [xid(48), xid(149, "5d"), " [SIMULATED]"], [48]],
  ["a simulated recovery", [xid(48), `${recovered} [SIMULATED]`], [48]],
  ["a process with the name of the mark", [xid(79).replace("python", "a [SIMULATED]")], [79]],
])("a log with %s has only its real faults", async (_, lines, codes) => {
  const { folder, log } = emptyHost();
  write(log, ...lines);
  const options = {
    procRoot: join(folder, "proc"),
    sysRoot: folder,
    expectedGpus: null,
    roster: createGpuRoster(),
    nowSeconds,
  };
  const kernelLog = createKernelLog({ ...options, log, memoryFile: null });
  onTestFinished(() => kernelLog.close());
  const probe = startCheck(xidCheck, { ...options, kernelLog });
  expect((await runProbe(probe, nowSeconds)).faults.map((fault) => fault.xid)).toEqual(codes);
});

it("ignores a simulated record of several lines, and neither counts nor reports it", () => {
  const faults = createKernelFaults(bootId, createGpuRoster());
  faults.take({ bootId, position: "1", at: 1, message: `${xid(149)}\n [SIMULATED]` }, 1);
  faults.settle(1);
  expect([faults.gpuFaults(1), faults.errors(1), faults.errorCounts()]).toEqual([[], [], []]);
});
