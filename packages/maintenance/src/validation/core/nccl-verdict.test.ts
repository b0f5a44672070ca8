import { expect, it } from "vitest";
import { allReduce, gpusOf, output } from "../synthetic-output.test.kit.ts";
import { judgeNccl } from "./nccl-verdict.ts";
import type { Verdict } from "./verdict.ts";

const log = "gpu-1:7:7 [0] NCCL INFO Connected 2 rings\n";

function judge(text: string, code = 0, minBusBandwidthGBps?: number): Verdict {
  return judgeNccl(output(text, code), gpusOf(2), { parameters: "defaults", minBusBandwidthGBps });
}

it.each([
  ["current columns", allReduce],
  [
    "older columns",
    allReduce
      .replace(/root| -1 /g, "")
      .replaceAll("#wrong", "error")
      .replace(/ {7}0/g, " 2e-07"),
  ],
  ["log lines between rows", allReduce.replaceAll("\n", `\n${log}`)],
  ["log lines inside rows", allReduce.replace(/ -1| {7}0/g, `$&${log}`)],
  ["CRLF", allReduce.replaceAll("\n", "\r\n")],
])("reads the bus bandwidth of the largest size with %s", (_, text) => {
  expect(judge(text)).toMatchObject({
    outcome: "passed",
    bandwidth: { busBytesPerSecond: 300e9, setup: "2 x H100, 1.0 GiB, defaults" },
  });
});

it.each([
  ["wrong values in a row", "failed", allReduce.replace("0.10       0\n", "0.10  12\n"), 0],
  ["wrong values in the footer", "failed", allReduce.replace("0 OK", "2 FAILED"), 1],
  ["a missed NCCL_TESTS_MIN_BW", "failed", allReduce.replace("150.3", "150.3 FAILED"), 7],
  ["an ECC error", "failed", "gpu-1: Test CUDA failure 'uncorrectable ECC error encountered'", 2],
  ["an old driver", "could_not_test", "gpu-1: Test CUDA failure 'CUDA driver version is insufficient'", 2],
  ["unchecked values", "could_not_test", allReduce.replace(/ {7}0/g, " N/A"), 0],
  ["an unreadable last row", "could_not_test", allReduce.replace("300.00", "nan"), 0],
  ["one group for each GPU", "could_not_test", allReduce.replace(/30\d.00|0.10/g, "0.00"), 0],
  ["an untested GPU", "could_not_test", allReduce.replace(/.*\n/, ""), 0],
  ["an error after the footer", "could_not_test", allReduce, 3],
  ["a timeout", "could_not_test", "", 4],
])("judges %s as %s", (_, outcome, text, code) => {
  expect(judge(text, code)).toMatchObject({ outcome, nextStep: expect.any(String) });
});

it("fails below the configured minimum", () => {
  expect([300, 300.1].map((minimum) => judge(allReduce, 0, minimum).outcome)).toEqual(["passed", "failed"]);
});

it("reports no bandwidth for a single GPU", () => {
  const verdict = judgeNccl(output(allReduce.replace(/.*\n/, "")), gpusOf(1), {
    parameters: "",
    minBusBandwidthGBps: 400,
  });
  expect([verdict.outcome, verdict.bandwidth]).toEqual(["passed", undefined]);
});

it.each([
  ["# nccl-library=22602", "an illegal memory access was encountered"],
  ["NCCL version 2.26.2+cuda12.8", "unspecified launch failure"],
])("does not take a crash for a defect, and names the version from: %s", (header, error) => {
  expect(judge(`${header}\ngpu-1: Test CUDA failure '${error}'`, 2)).toMatchObject({
    outcome: "could_not_test",
    summary: expect.stringContaining("NCCL 2.26.2"),
  });
});

it("records whether the bandwidth had to meet a minimum", () => {
  const verdicts = [
    judge(allReduce),
    judge(allReduce, 0, 100),
    judge(allReduce.replace("150.3", "150.3 OK")),
  ];
  expect(verdicts.map(({ bandwidth }) => bandwidth?.hasMinimum)).toEqual([undefined, true, true]);
});
