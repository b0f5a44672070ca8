import type { NodeReport } from "@ringrift/protocol";
import { unknownFacts } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { emptyReport } from "../../test/local-cluster.ts";
import { maxBatchSize, ReportBatch } from "./report-batch.ts";

const update = (fields: object = {}): string =>
  JSON.stringify({ type: "report_update", chain: 1, update: { ...emptyReport(2, false), ...fields } });
const defers = (text: string): boolean => new ReportBatch().defers({ readDeferred: () => undefined }, text);

it("defers updates with measurements, and no other fact or frame", () => {
  const facts = Object.keys(unknownFacts).filter((name) => name !== "state");
  expect(facts.filter((name) => defers(update({ [name]: [] })))).toEqual(["gpus", "runs", "resources"]);
  expect(defers(update({ checks: [{ state: "healthy" }, { state: "not_applicable" }] }))).toBe(true);
  expect(defers('{"type":"leave"}')).toBe(false);
});

it.each<NodeReport["state"]>(["degraded", "unhealthy", "evicted"])("never defers the state %s", (state) => {
  expect(defers(update({ state }))).toBe(false);
  expect(defers(update({ checks: [{ state }] }))).toBe(false);
});

it("reads a full batch early, and each update once", () => {
  const batch = new ReportBatch();
  const readDeferred = vi.fn();
  for (let index = 0; index <= maxBatchSize; index += 1) batch.defers({ readDeferred }, update());
  expect(readDeferred).toHaveBeenCalledTimes(maxBatchSize);
  batch.flush();
  batch.flush();
  expect(readDeferred).toHaveBeenCalledTimes(maxBatchSize + 1);
});
