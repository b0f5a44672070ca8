import { concluded } from "@ringrift/probe-kit/test-kit";
import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import { describe, expect, it } from "vitest";
import { judgeKernelLog, judgeXids, type KernelLogEvidence } from "./judge-kernel-log.ts";
import { createKernelFaults } from "./kernel-faults.ts";

const concludeKernelLog = concluded(judgeKernelLog);
const concludeXids = concluded(judgeXids);

const roster = createGpuRoster();
const evidence = (absent: boolean): KernelLogEvidence => ({
  faults: createKernelFaults("boot", roster),
  from: "/dev/kmsg",
  problem: { reason: "permission denied on /dev/kmsg", action: "Give the agent CAP_SYSLOG.", absent },
  memoryProblem: null,
  linesRead: 0,
  linesLost: 0,
});
const nobody = { logWanted: false, gpus: false };
const now = 1000;

describe("a kernel log that is there and may not be read", () => {
  it("is unknown with what to do, on any host", () => {
    expect(concludeKernelLog(evidence(false), nobody, now)).toMatchObject({
      state: "unknown",
      reason: "permission denied on /dev/kmsg",
      remedy: [{ type: "task", text: "Give the agent CAP_SYSLOG." }],
    });
  });

  it("leaves errors of GPUs unknown only where there are GPUs", () => {
    expect(concludeXids(evidence(false), nobody, roster, now)).toMatchObject({
      state: "not_applicable",
      reason: "no NVIDIA hardware found",
    });
    expect(concludeXids(evidence(false), { ...nobody, gpus: true }, roster, now).state).toBe("unknown");
  });
});

describe("a host without a kernel log", () => {
  it("is not judged by it, unless one was asked for", () => {
    expect(concludeKernelLog(evidence(true), nobody, now).state).toBe("not_applicable");
    expect(concludeKernelLog(evidence(true), { ...nobody, logWanted: true }, now).state).toBe("unknown");
  });
});

it.each([
  ["NVRM: Xid (PCI:0000:3b:00): 119, pid=1, name=python3, Timeout waiting for RPC from GSP!", "gpuFaults"],
  ["watchdog: BUG: soft lockup - CPU#3 stuck for 26s! [python3:4711]", "hostFaults"],
] as const)("a logged fault is marked shortly before it expires: %s", (message, list) => {
  const log = { ...evidence(true), problem: null };
  log.faults.take({ position: "1", bootId: "boot", at: now, message }, now);
  const windowSeconds = log.faults[list](now)[0]?.windowSeconds ?? 0;
  const marksAt = (at: number): unknown[] =>
    [...judgeXids(log, nobody, roster, at).faults, ...judgeKernelLog(log, nobody, at).faults].map(
      ({ isExpiring }) => isExpiring,
    );
  expect(marksAt(now + windowSeconds / 3)).toEqual([undefined]);
  expect(marksAt(now + windowSeconds - 120)).toEqual([true]);
});
