import { type ValidationResult, validationResultSchema } from "@ringrift/protocol/internal";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { allReduce, dcgm4, dcgmFailure, gpusOf, output } from "../synthetic-output.test.kit.ts";
import { judgeDcgm } from "./dcgm-verdict.ts";
import { judgeNccl } from "./nccl-verdict.ts";
import { judgeSiteTest } from "./site-verdict.ts";
import { validationResult } from "./validation-result.ts";
import { failed, passed, untested, type Verdict } from "./verdict.ts";

const gpus = gpusOf(2);
const dcgm = (text: string): Verdict => judgeDcgm(output(text), gpus, { level: 2, allowSkipped: [] });
const nccl = (text: string): Verdict => judgeNccl(output(text), gpus, { parameters: "" });

function resultOf(verdicts: readonly Verdict[], problem?: Verdict): ValidationResult {
  const tests = verdicts.map((verdict) => ({ ...verdict, name: "test", seconds: 1, coversGpus: true }));
  return validationResultSchema.parse(validationResult(tests, gpus, problem));
}

it("passes only if at least one test ran and all passed, and keeps a failure after an abort", () => {
  const unknown = untested("", "");
  expect(resultOf([]).outcome).toBe("could_not_test");
  expect(resultOf([passed(""), unknown]).outcome).toBe("could_not_test");
  expect(resultOf([passed("")], unknown).outcome).toBe("could_not_test");
  expect(resultOf([unknown, failed("")], unknown).outcome).toBe("failed");
});

it("neither blames nor clears a GPU for a failure of the whole node", () => {
  expect(resultOf([dcgm(dcgm4()), failed("")]).gpus.map(({ outcome }) => outcome)).toEqual([
    "could_not_test",
    "could_not_test",
  ]);
});

it("says how many notes it omits", () => {
  expect(resultOf([{ ...passed(""), notes: [..."abcdefghij"] }]).tests[0]?.notes.at(-1)).toBe(
    "3 more notes were omitted.",
  );
});

it.each([
  [0, "passed"],
  [1, "failed"],
  [2, "failed"],
  [3, "could_not_test"],
  [127, "could_not_test"],
])("judges a site test's exit code %i as %s", (code, outcome) => {
  expect(judgeSiteTest(output("first\nlast\n\n", code))).toMatchObject({
    outcome,
    summary: expect.stringMatching(/last$/),
  });
});

it("gives no verdict on truncated output", () => {
  for (let end = 0; end < dcgm4().length; end += 1)
    expect(dcgm(dcgm4().slice(0, end)).outcome).toBe("could_not_test");
  for (let end = 0; end <= allReduce.indexOf("OK"); end += 1)
    expect(nccl(allReduce.slice(0, end)).outcome).toBe("could_not_test");
});

it("turns any damaged output into a valid result without control characters", async () => {
  const junk = fc.oneof(
    fc.string({ unit: "binary-ascii", maxLength: 600, size: "max" }),
    fc.constantFrom("", "-", "e999", "null", "\n"),
  );
  const property = fc.property(junk, fc.nat(700), fc.nat(9), (text, at, length) => {
    const damage = (sample: string): string => sample.slice(0, at) + text + sample.slice(at + length);
    const { tests } = resultOf([
      dcgm(damage(dcgm4())),
      dcgm(dcgm4({ second: { memory: dcgmFailure(length, at % 17, text) } })),
      nccl(damage(allReduce)),
      judgeSiteTest(output(text, length, text)),
    ]);
    expect(tests.flatMap(({ summary, notes }) => [summary, ...notes]).join()).not.toMatch(/\p{Cc}/u);
  });
  await fc.assert(property, { seed: 1, numRuns: 80 });
});
