import { decodeFrame, encodeFrame, packReport } from "@ringrift/protocol";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { decodeWithCachedLabels } from "./label-cache.ts";

const seed = Number(process.env.FUZZ_SEED ?? 1);
const maxBytes = 100_000;
const labelSets = (check: string) => ["0", "1"].map((gpu) => ({ gpu, uuid: check.repeat(120) }));

function reportText(value: number, details = {}): string {
  const checks = ["a", "b"].map((check) => ({
    check,
    state: "healthy" as const,
    reason: "",
    details,
    observedAt: 1,
    durationSeconds: 0,
    readings: labelSets(check).map((labels) => ({ name: "n", labels, source: "", observedAt: 1, value })),
  }));
  return encodeFrame(
    packReport("gpu-1", { full: true, seq: 1, sentAt: 1, version: "", startedAt: 1, checks }),
  );
}

function expectSameResult(text: string, limit = maxBytes): void {
  expect(decodeWithCachedLabels(text, limit)).toStrictEqual(decodeFrame(text, limit));
}

it("reuses the label sets of an earlier report", () => {
  const [first, second] = [1, 2].map(
    (value) => decodeWithCachedLabels(reportText(value), maxBytes) as ReturnType<typeof packReport>,
  );
  expect(second).toStrictEqual(decodeFrame(reportText(2)));
  expect(second?.readings[1]?.labels).toBe(first?.readings[1]?.labels);
});

it("handles similar text in other places, repeated keys, forbidden keys and the size limit", () => {
  const text = reportText(1);
  const list = `"labels":${JSON.stringify(labelSets("c"))},"sources":[""],`;
  expectSameResult(reportText(1, { labels: labelSets("a"), sources: [] }));
  expectSameResult(text.replace('"times"', `${list}"times"`));
  expectSameResult(text.replace('"times"', '"labels":[],"times"'));
  expectSameResult(text.replace('"labels"', '"x\\"labels"'));
  expectSameResult(text.replace('"gpu"', '"__proto__"'));
  expectSameResult(text, text.length - 1);
});

it(`agrees with decodeFrame on modified reports (FUZZ_SEED=${seed})`, async () => {
  const text = reportText(1);
  const insertions = fc.constantFrom(
    "",
    "1",
    '"',
    "\\",
    ",",
    "[",
    "]",
    "{}",
    "x".repeat(90),
    '"labels":[',
    '],"sources":',
  );
  await fc.assert(
    fc.property(fc.nat(text.length), fc.nat(3), insertions, (at, removed, inserted) =>
      expectSameResult(text.slice(0, at) + inserted + text.slice(at + removed)),
    ),
    { seed, numRuns: 2000 },
  );
});
