import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type ValidationOutcome, validationResultSchema } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { judgeDcgm } from "./validation/core/dcgm-verdict.ts";
import { judgeNccl } from "./validation/core/nccl-verdict.ts";
import { validationResult } from "./validation/core/validation-result.ts";
import type { Verdict } from "./validation/core/verdict.ts";
import { gpusOf, output } from "./validation/synthetic-output.test.kit.ts";

// Judges third-party recordings, which the repository does not include. The expected outcomes are model-labelled.
const data = process.env.CONFORMANCE_DATA ?? "";
const directory = resolve(import.meta.dirname, "../../..", data, "tools/node-tests");

type Judge = (text: string) => Verdict;
const dcgm =
  (level: number, code: number, gpus = 1): Judge =>
  (text) =>
    judgeDcgm(output(text, code), gpusOf(gpus), { level, allowSkipped: [] });
const nccl =
  (code: number): Judge =>
  (text) =>
    judgeNccl(output(text, code), gpusOf(8), { parameters: "" });

const cases: readonly (readonly [file: string, outcome: ValidationOutcome, says: RegExp, judge: Judge])[] = [
  ["dcgm3-r1-pass.json", "passed", /puts no load/, dcgm(1, 0)],
  ["dcgm3-r1-pass.json", "could_not_test", /no result for memory, pcie/, dcgm(2, 0)],
  ["dcgm3-r2-pass.json", "passed", /"notes":\[\]/, dcgm(2, 0)],
  ["dcgm3-r2-pass.json", "could_not_test", /GPU 1 and 6 more/, dcgm(2, 0, 8)],
  ["dcgm3-r3-pass.json", "passed", /optional eud test was skipped/, dcgm(3, 0)],
  ["dcgm3.3.9-no-gpu.json", "could_not_test", /could not run/, dcgm(2, 226)],
  ["dcgm4.2.3-r1-config-fail.json", "could_not_test", /No hardware test ran. Persistence/, dcgm(1, 226)],
  ["dcgm4.2.3-r2-skipped.json", "could_not_test", /memory test was skipped/, dcgm(2, 226)],
  ["dcgm4.5.2-r2-skipped.json", "could_not_test", /memory test was skipped/, dcgm(2, 226)],
  ["dcgm4.5.2-r2-hardware-pass.json", "passed", /with 1 note.*Persistence/, dcgm(2, 226)],
  ["dcgm4.4.2-no-engine.txt", "could_not_test", /connection/, dcgm(2, 226)],
  ["dcgm-old-fail-EDITED.json", "could_not_test", /No hardware test ran. The persistence_mode/, dcgm(1, 226)],
  ["dcgm-health-healthy.json", "could_not_test", /no readable diagnostic report/, dcgm(2, 0)],
  ["all-reduce-8xa100.txt", "passed", /231.72 GB\/s across 8 GPUs at 1.0 GiB/, nccl(0)],
  ["all-reduce-2-nodes.txt", "passed", /182.8 GB\/s.*spanned 2 hosts.*"16 x /, nccl(0)],
  ["all-reduce-8xa100-old-columns.txt", "could_not_test", /not checked.*235260000000.*8.0 GiB/, nccl(0)],
  ["all-reduce-launch-error.txt", "could_not_test", /not enough slots/, nccl(1)],
];

it.skipIf(data === "")("has an expected outcome for every recording", () => {
  expect(new Set(readdirSync(directory))).toEqual(new Set(cases.map(([file]) => file)));
});

it.skipIf(data === "").each(cases)("judges %s as %s: %s", (file, outcome, says, judge) => {
  const verdict = judge(readFileSync(join(directory, file), "utf8"));
  const result = validationResultSchema.parse(
    validationResult([{ ...verdict, name: "test", seconds: 1, coversGpus: true }], []),
  );
  expect(result.outcome).toBe(outcome);
  expect(result.nextStep === undefined).toBe(outcome === "passed");
  expect(JSON.stringify(result)).toMatch(says);
});
