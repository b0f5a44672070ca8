import { expect, it } from "vitest";
import { dcgm4, dcgmFailure, gpusOf, output } from "../synthetic-output.test.kit.ts";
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
  ["an unknown severity", "could_not_test", "memory", dcgmFailure(3, 0)],
  ["an unknown status", "could_not_test", "memory", { status: "Maybe" }],
  ["a skipped test", "could_not_test", "pcie", { status: "Skip" }],
])("judges %s as %s, for that GPU only", (_, outcome, test, result) => {
  const verdict = judge(dcgm4({ second: { [test]: result } }), 226);
  expect(outcomes(verdict)).toEqual([outcome, "passed", outcome]);
  expect(verdict.notes).toHaveLength(outcome === "passed" ? 1 : 0);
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
  ["Persistence Mode", ["the reason"], "passed"],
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
