import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import { describe, expect, it } from "vitest";
import { judgeKernelLog, judgeXids } from "../judge-kernel-log.ts";
import { createKernelFaults } from "../kernel-faults.ts";
import { xidCatalog } from "../xid-catalog.ts";
import { gpuDriverRules } from "./gpu-rules.ts";

function host() {
  const roster = createGpuRoster();
  const faults = createKernelFaults("boot", roster);
  const evidence = { faults, from: "", problem: null, memoryProblem: null, linesRead: 0, linesLost: 0 };
  const expected = { logWanted: true, gpus: true };
  /** What both checks report once these lines were written. */
  const after = (at: number, ...messages: readonly string[]) => {
    for (const message of messages) faults.take({ position: `${at}`, bootId: "boot", at, message }, at);
    faults.settle(at);
    return [
      ...judgeXids(evidence, expected, roster, at).faults,
      ...judgeKernelLog(evidence, expected, at).faults,
    ];
  };
  return { roster, after };
}

const xid = (bus: string, code: number, text = "words") => `NVRM: Xid (PCI:0000:${bus}:00): ${code}, ${text}`;
const failed = (numbers: string) => `NVRM: GPU 0000:3b:00.0: RmInitAdapter failed! (${numbers}:100)`;
const reboot = "GPU recovery action changed from 0x0 (None) to 0x2 (Node Reboot Required)";

it("Rules of one name agree on kind and part, and bring their own summary", () => {
  for (const rule of gpuDriverRules) {
    const first = gpuDriverRules.find(({ name }) => name === rule.name);
    expect([rule.name, rule.kind, rule.part]).toEqual([rule.name, first?.kind, first?.part]);
    expect(rule.summary === first?.summary || rule.words !== undefined, rule.summary).toBe(true);
  }
});

describe("a GPU that does not start", () => {
  it.each([
    [[failed("0x24:0x1c")], /power cables/],
    [[failed("0x11:0x45")], /MSI/],
    [[failed("0x61:0x56")], /GSP firmware/],
    [[failed("0x24:0x72")], /replace the GPU/],
    [[failed("0x26:0x56")], /reinstall the driver/],
    [["NVRM: GPU memory zone movable auto onlining failed!", failed("0x25:0x40")], /online_movable/],
    [
      ["NVRM: Can't find an IRQ for your NVIDIA card!", "nvidia: probe of 0000:3b:00.0 failed with error -1"],
      /MSI/,
    ],
    [
      ["NVRM: BAR1 is 0M @ 0x0 (PCI:0000:3b:00.0)", "nvidia: probe of 0000:3b:00.0 failed with error -1"],
      /4G/,
    ],
  ])("gets the advice of its cause: %j", (lines, action) => {
    expect(host().after(0, ...lines)).toMatchObject([
      { subject: "gpu:0000:3b:00.0", action: expect.stringMatching(action) },
    ]);
  });

  it("does not get a cause that was written long before", () => {
    const { after } = host();
    after(0, "NVRM: Can't find an IRQ for your NVIDIA card!");
    expect(after(3600, failed("0x26:0x56")).at(-1)?.action).not.toContain("MSI");
  });

  it("is not one that works without its firmware", () => {
    const { after, roster } = host();
    roster.update({ busId: "0000:3b:00.0", index: 0, uuid: "", recoveryAction: undefined, seenAt: 100 });
    const line =
      "nvidia 0000:3b:00.0: Direct firmware load for nvidia/550.76/gsp_tu10x.bin failed with error -2";
    expect(after(130, line)).toEqual([]);
    expect(after(1000, line)).toHaveLength(1);
  });

  it("is well once nvidia-smi lists it", () => {
    const { after, roster } = host();
    after(0, failed("0x61:0x56"));
    roster.update({ busId: "0000:3b:00.0", index: 0, uuid: "", recoveryAction: undefined, seenAt: 90 });
    expect(after(90)).toEqual([]);
    expect(roster.refusalOf("0000:3b:00.0")).toBeUndefined();
  });
});

it("A sentence that goes on in unknown words does not take the end of the next one", () => {
  const opening = (bus: string) => `NVRM: The NVIDIA GPU 0000:${bus}:00.0 (PCI ID: 10de:2b85)`;
  const unknown = "NVRM: installed in this system says something new.";
  const known = "NVRM: installed in this system is not supported by the";
  expect(host().after(0, opening("01"), unknown, opening("02"), known)).toMatchObject([
    { subject: "gpu:0000:02:00.0" },
  ]);
});

describe("errors of one event", () => {
  it("are their cause, with the reboot that the driver asks for", () => {
    expect(host().after(0, xid("01", 154, reboot), xid("3b", 119), xid("3b", 45))).toMatchObject([
      {
        summary: expect.stringContaining("Xid 119"),
        action: expect.stringMatching(/^Drain the node, then reboot it/),
        evidence: expect.stringContaining("related errors: 154, 45"),
      },
    ]);
  });

  it("do not hide a later error of another GPU's link", () => {
    const { after } = host();
    after(0, xid("3b", 79));
    expect(after(300, xid("af", 74))).toHaveLength(2);
  });

  it("do not count against the programs that they ended", () => {
    const { after } = host();
    const ended = (name: string) =>
      xid("3b", 45, `pid=1, name=${name}, Ch 00000001 caused by previous Xid 145`);
    expect(after(0, ...["a", "b", "c"].map(ended))).toMatchObject([
      { kind: "gpu_error", summary: "GPU 0000:3b:00.0 aborted its workload after an NVLink error (Xid 145)" },
    ]);
  });
});

it("No summary of an Xid is cut, also where the GPU has no number", () => {
  const summaries = xidCatalog
    .flatMap(({ code }) => host().after(0, xid("3b", code)))
    .map(({ summary }) => summary);
  expect(summaries.filter((summary) => summary.endsWith("…"))).toEqual([]);
});
