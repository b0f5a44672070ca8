import * as fc from "fast-check";
import { expect, it } from "vitest";
import { dcgm4, dcgmFailure, dcgmLevel3, gpusOf, output } from "../synthetic-output.test.kit.ts";
import { judgeDcgm } from "./dcgm-verdict.ts";
import type { Verdict } from "./verdict.ts";

function judge(text: string, code = 0, allowSkipped: readonly string[] = []): Verdict {
  return judgeDcgm(output(text, code), gpusOf(2), { level: 2, allowSkipped });
}

const outcomes = ({ outcome, gpus }: Verdict): unknown => [
  outcome,
  gpus?.get(0)?.outcome,
  gpus?.get(1)?.outcome,
];
const thermal = (seconds: string): object =>
  dcgmFailure(1, 9, `Thermal violations totaling ${seconds} seconds started at 0.0 seconds`);

it.each([
  ["a memory error", "failed", "memory", dcgmFailure(2, 10)],
  ["a pending row remap", "failed", "software", dcgmFailure(6, 10)],
  ["low PCIe bandwidth", "failed", "pcie", dcgmFailure(4, 13)],
  ["a hardware test that fails without a reason", "failed", "memory", { status: "Fail" }],
  ["a thermal violation of 10.0 s", "failed", "memory", thermal("10.0")],
  ["a thermal violation of 0.0 s", "passed", "memory", thermal("0.0")],
  ["correctable errors to monitor", "passed", "memory", dcgmFailure(1, 10)],
  ["disabled persistence mode", "passed", "software", dcgmFailure(5, 8)],
  ["a setting that fails a hardware test", "could_not_test", "memory", dcgmFailure(5, 10)],
  ["a missing library", "could_not_test", "software", dcgmFailure(4, 4)],
  ["a failed CUDA call", "could_not_test", "memory", dcgmFailure(1, 6)],
  ["an ECC error from CUDA", "failed", "memory", dcgmFailure(1, 6, "'uncorrectable ECC error encountered'")],
  [
    "a missing value taken for a count",
    "could_not_test",
    "memory",
    dcgmFailure(2, 10, "Detected 9223372036854775794 errors"),
  ],
  ["an Xid of the test program", "could_not_test", "memory", dcgmFailure(4, 5, "Detected XID 31 for GPU 1")],
  ["an Xid of the hardware", "failed", "memory", dcgmFailure(4, 5, "Detected XID 48 for GPU 1")],
  [
    "an allocation error without a category",
    "could_not_test",
    "memory",
    { status: "Fail", warnings: "Couldn't allocate 75%" },
  ],
  ["an unknown severity", "could_not_test", "memory", dcgmFailure(3, 0)],
  ["an unknown status", "could_not_test", "memory", { status: "Maybe" }],
  ["a skipped test", "could_not_test", "pcie", { status: "Skip" }],
])("judges %s as %s, for that GPU only", (_, outcome, test, result) => {
  const verdict = judge(dcgm4({ second: { [test]: result } }), 226);
  expect(outcomes(verdict)).toEqual([outcome, "passed", outcome]);
  expect(verdict.notes).toHaveLength(outcome === "passed" ? 1 : 0);
});

const coded = (error_id: number, error_severity: number, error_category: number): object => ({
  warnings: [{ error_id, error_severity, error_category, warning: "A message." }],
});
const notRun: Readonly<Record<string, object>> = {
  "no memory to test": coded(56, 4, 8),
  "a failed CUDA call": coded(51, 1, 6),
  "an internal error": coded(44, 4, 16),
  "an unknown error": coded(1, 3, 0),
  "an abort": coded(47, 5, 8),
  "disabled ECC": coded(55, 5, 10),
  "no usable clocks": coded(75, 1, 10),
  "a low power limit": coded(72, 5, 14),
  "an NCCL error": coded(129, 6, 15),
  "a crashed test program": { warnings: "Detected XID 31 for GPU 1" },
  "an allocation error of version 3": { warnings: "Couldn't allocate at least 75.0% of GPU memory" },
  "a skip of version 3": { warnings: "Skipping test Memory because ECC is not enabled on GPU 1" },
};

it.each(["Pass", "Warn", "Fail"])("does not pass a test that did not run, with the status %s", (status) => {
  for (const [name, result] of Object.entries(notRun))
    expect(outcomes(judge(dcgm4({ second: { memory: { ...result, status } } }), 226)), name).toEqual([
      "could_not_test",
      "passed",
      "could_not_test",
    ]);
});

it.each<[string, object]>([
  ["could_not_test", { info: ["Free memory is less than 75% of total memory. Skipping memtest."] }],
  ["could_not_test", { info: "GPU 1 Skipping p2p tests, GPU 1 Not enough memory to run memtest." }],
  ["could_not_test", coded(56, 4, 8)],
  ["failed", { warnings: "CUDA reports 'uncorrectable ECC error encountered'" }],
  ["passed", { info: ["This card does not support the L1 cache test. Skipping test."] }],
  ["passed", { info: "Unable to run concurrent pair bandwidth test without 2 or more gpus. Skipping" }],
  ["passed", { info: ["Skipping PCI-E link check for GPU 1 in pstate 8"] }],
  ["could_not_test", { warnings: "No valid GPUs passed to plugin" }],
  ["failed", coded(30, 4, 13)],
  ["passed", { warnings: "Clocks are being throttled." }],
  ["passed", coded(77, 4, 8)],
  ["passed", coded(5, 1, 10)],
  ["passed", coded(29, 5, 8)],
  ["passed", coded(46, 5, 13)],
  ["passed", coded(68, 5, 3)],
])("judges Pass as %s with %j, in a GPU's result or in the summary", (outcome, fields) => {
  expect(judge(dcgm4({ second: { memory: fields } })).outcome).toBe(outcome);
  expect(judgeLevel3(dcgmLevel3("memory", [{}, {}], { status: "Pass", ...fields }), 0, twins).outcome).toBe(
    outcome,
  );
});

it.each([undefined, { status: "Pass" }])(
  "does not pass a test without results, with the summary %j",
  (summary) => {
    const report = JSON.parse(dcgm4());
    report["DCGM Diagnostic"].test_categories[1].tests.push({
      name: "targeted_stress",
      test_summary: summary,
    });
    expect(judge(JSON.stringify(report)).outcome).toBe("could_not_test");
  },
);

it("needs the power readings only for the power test, and the readings of deployment checks", () => {
  const outcomeOf = (test: string): string =>
    judgeLevel3(dcgmLevel3(test, [coded(11, 1, 14)]), 0, ["A100"]).outcome;
  expect(["targeted_power", "pcie"].map(outcomeOf)).toEqual(["could_not_test", "passed"]);
  expect(judge(dcgm4({ second: { software: coded(27, 1, 16) } })).outcome).toBe("could_not_test");
});

it("an allowed skip covers one in the info messages, but no defect", () => {
  const outcomeOf = (memory: object): string => judge(dcgm4({ second: { memory } }), 0, ["memory"]).outcome;
  expect(outcomeOf({ info: "ECC Memory is not turned on or is unsupported. Skipping test." })).toBe("passed");
  expect(outcomeOf({ ...dcgmFailure(2, 10), status: "Skip" })).toBe("failed");
});

it("does not count a CPU's result for the GPU with the same ID", () => {
  expect(outcomes(judge(dcgm4({ second: { memory: { entity_group: "CPU" } } })))).toEqual([
    "could_not_test",
    "passed",
    "could_not_test",
  ]);
});

it("identifies GPUs by serial number, and does not accept another node's", () => {
  const second = { memory: dcgmFailure(2, 10) };
  expect(outcomes(judge(dcgm4({ second, serials: ["1650001", "1650000"] })))).toEqual([
    "failed",
    "failed",
    "passed",
  ]);
  expect(judge(dcgm4({ second, serials: ["9990000", "9990001"] }))).toMatchObject({
    outcome: "could_not_test",
    nextStep: expect.stringContaining("dcgm.host"),
  });
});

it("clears no GPU if only a test's summary fails", () => {
  expect(outcomes(judge(dcgm4({ summary: dcgmFailure(2, 12) }), 226))).toEqual([
    "failed",
    undefined,
    undefined,
  ]);
});

it("allows configured skips, but not of every hardware test", () => {
  const [skip, allowed] = [{ status: "Skip" }, ["PCIe", "GPU Memory"]];
  expect(judge(dcgm4({ second: { pcie: skip } }), 0, allowed).outcome).toBe("passed");
  expect(judge(dcgm4({ second: { pcie: skip, memory: skip } }), 0, allowed).outcome).toBe("could_not_test");
});

it.each([
  [0, "passed"],
  [205, "failed"],
  [217, "could_not_test"],
  [204, "could_not_test"],
  [226, "could_not_test"],
])("judges exit code %i after text and a clean report as %s", (code, outcome) => {
  expect(judge(`Warning: {text}\n${dcgm4()}`, code).outcome).toBe(outcome);
});

it.each([
  ["Persistence Mode", [{ warnings: "the reason", error_severity: 5 }], "passed"],
  ["Persistence Mode", ["the reason, for GPU 0"], "passed"],
  ["Page Retirement/Row Remap", "the reason", "failed"],
])("reads version 3 with a failure of %s: %j", (name, warnings, outcome) => {
  const tests = [
    { name: "GPU Memory", results: [{ gpu_ids: "0,1", status: "Pass" }] },
    { name: "PCIe", results: ["0", 1].map((gpu_id) => ({ gpu_id, status: "Pass" })) },
  ];
  const test_categories = [
    { category: "Deployment", tests: [{ name, results: [{ status: "Fail", warnings }] }] },
    null,
    { category: "Hardware", tests },
  ];
  const verdict = judge(JSON.stringify({ "DCGM GPU Diagnostic": { test_categories } }), 226);
  expect(verdict.outcome).toBe(outcome);
  expect(JSON.stringify(verdict)).toContain("the reason");
});

function judgeLevel3(text: string, code: number, models: readonly string[]): Verdict {
  const gpus = gpusOf(models.length).map((gpu) => ({ ...gpu, name: models[gpu.index] ?? "" }));
  return judgeDcgm(output(text, code), gpus, { level: 3, allowSkipped: [] });
}
const [fail, skip, twins] = [{ status: "Fail" }, { status: "Skip" }, ["A100", "A100"]];
const replays = dcgmFailure(2, 13, "GPU 1 has too many PCIe replays");

it.each<[string, object[], object?]>([
  ["its own result", [fail, replays]],
  ["every result", [replays, replays]],
  ["the test's summary", [fail, fail], replays],
  ["a shared result", [{ ...replays, entity_id: "0,1" }, fail]],
])("blames only the GPU that is named in %s", (_, results, summary) => {
  const verdict = judgeLevel3(dcgmLevel3("pcie", results, summary), 205, twins);
  expect(outcomes(verdict)).toEqual(["failed", "could_not_test", "failed"]);
  expect(verdict.summary).toMatch(/^GPU 1: .*replays/);
});

it.each([
  [2, 10, "The memory copy utilization for the GPU: 1 is greater than 10%."],
  [2, 4, "A library is unusable."],
  [2, 8, "IMEX is not ready."],
])("does not take severity %i in category %i for a defect: %s", (severity, category, text) => {
  const verdict = judgeLevel3(
    dcgmLevel3("nvbandwidth", [fail, dcgmFailure(severity, category, text)]),
    205,
    twins,
  );
  expect(verdict).toMatchObject({ outcome: "could_not_test", summary: expect.stringContaining(text) });
});

it.each([
  ["nvbandwidth", "passed", [skip, skip], twins],
  ["nvbandwidth", "passed", [skip, {}], ["L4", "H100"]],
  ["nvbandwidth", "could_not_test", [skip, {}], twins],
  ["nvbandwidth", "could_not_test", [{ ...dcgmFailure(5, 8), ...skip }, skip], twins],
  ["pulse_test", "passed", [skip, skip], twins],
  ["targeted_power", "passed", [skip, skip], ["NVIDIA H20", "NVIDIA H20"]],
  ["targeted_power", "could_not_test", [skip, skip], ["NVIDIA H200", "NVIDIA H200"]],
  ["diagnostic", "could_not_test", [skip, skip], twins],
])("judges a skip of %s as %s: %j on %j", (test, outcome, results, models) => {
  const verdict = judgeLevel3(dcgmLevel3(test, results), 0, models);
  expect([verdict.outcome, verdict.notes?.join().includes("only for some")]).toEqual([
    outcome,
    outcome === "passed",
  ]);
});

function judgeSpeeds(speeds: readonly number[], models = speeds.map(() => "A100")): Verdict {
  const results = speeds.map((speed) => ({
    info: [`calculated at approximately ${speed.toFixed(2)} gigaflops`],
  }));
  return judgeLevel3(dcgmLevel3("diagnostic", results), 0, models);
}

it.each([
  [[100, 80], []],
  [[100, 79], [1]],
  [[0, 100, 100, 100], [0]],
  [
    [30, 30, 30, 100, 100],
    [0, 1, 2],
  ],
  [[140, 100, 100, 100], []],
])("among GPUs with %j GFLOPS, fails %j", (speeds, slow) => {
  const { outcome, gpus = [] } = judgeSpeeds(speeds);
  expect([...gpus].flatMap(([index, gpu]) => (gpu.outcome === "failed" ? index : []))).toEqual(slow);
  expect(outcome).toBe(slow.length > 0 ? "failed" : "passed");
});

it("says when compute speed was not judged", () => {
  for (const verdict of [judge(dcgm4()), judgeSpeeds([100]), judgeSpeeds([30, 100], ["L4", "H100"])])
    expect(verdict).toMatchObject({ outcome: "passed", summary: expect.stringContaining("not judged") });
  expect(judgeSpeeds([100, 100]).summary).not.toContain("not judged");
});

it("reads the figures of both versions among other remarks", async () => {
  await fc.assert(
    fc.property(fc.nat(1e7), fc.nat(900), fc.string(), fc.boolean(), (gigaflops, pcie, remark, isList) => {
      const lines = [
        `approximately ${gigaflops}.10 gigaflops`,
        remark,
        `Host to GPU bandwidth:\t\t${pcie}.00 GB/s`,
      ];
      const report = dcgmLevel3("pcie", [{ info: isList ? lines : lines.join(", ") }]);
      expect(judgeLevel3(report, 0, ["A100"]).speeds?.get(0)).toEqual({
        gigaflops,
        pcieBytesPerSecond: pcie * 1e9,
      });
    }),
    { seed: 1, numRuns: 50 },
  );
});
