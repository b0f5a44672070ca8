import type { AuditRecord } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { RefusalLimit } from "./refusal-limit.ts";

const refusal: AuditRecord = {
  category: "refusal",
  outcome: "denied",
  actor: null,
  address: "a",
  route: "",
  summary: "",
};
const admitted = (limit: RefusalLimit, count: number, fields: Partial<AuditRecord> = {}): number =>
  Array.from({ length: count }).filter(() => limit.admits({ ...refusal, ...fields })).length;

it("admits 10 refusals per caller and interval, counts the rest, and never drops a change", () => {
  const limit = new RefusalLimit();
  expect(admitted(limit, 13)).toBe(10);
  expect(admitted(limit, 10, { actor: { name: "ada", via: "proxy", role: null } })).toBe(10);
  expect(admitted(limit, 13, { category: "change" })).toBe(13);
  expect(limit.flush()).toEqual([{ ...refusal, summary: expect.stringMatching(/ 3$/) }]);
  expect(admitted(limit, 13)).toBe(10);
});

it("shares one limit among all callers after the first 20", () => {
  const limit = new RefusalLimit();
  const counts = Array.from({ length: 40 }, (_, index) => admitted(limit, 1, { address: `${index}` }));
  expect(counts.lastIndexOf(1)).toBe(29);
  expect(admitted(limit, 1, { address: "0" })).toBe(1);
  expect(limit.flush()).toMatchObject([{ address: "various" }]);
});
