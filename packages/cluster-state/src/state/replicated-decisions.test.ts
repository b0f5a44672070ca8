import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import type { AgreedView } from "@ringrift/mesh";
import { expect, it } from "vitest";
import { ReplicatedDecisions } from "./replicated-decisions.ts";

const retiring = (...nodes: readonly string[]): string =>
  nodes.reduce(
    (value, node) => applyProposal(value, proposalText({ type: "retire", node, reason: "", at: 1 })),
    "",
  );
/** The retired nodes after a change; null if nothing changed. */
const taken = (agreed: ReplicatedDecisions, next: AgreedView): readonly string[] | null =>
  agreed.take(next) ? [...agreed.decisions.retired.keys()] : null;

it("uses the value on disk until a majority confirms one, and only confirmed values after that", () => {
  const agreed = new ReplicatedDecisions();
  expect(taken(agreed, { value: retiring("a"), stamp: "3.1", confirmed: false })).toEqual(["a"]);
  expect(agreed.confirmed).toBe(false);
  expect(taken(agreed, { value: retiring("a", "b"), stamp: "4.2", confirmed: true })).toEqual(["a", "b"]);
  expect(agreed.take({ value: retiring("c"), stamp: "5.3", confirmed: false })).toBe(false);
  expect(agreed.confirmed).toBe(true);
});

it("never reverts to an older value, regardless of its source", () => {
  const agreed = new ReplicatedDecisions();
  agreed.take({ value: retiring("a"), stamp: "10.2", confirmed: true });
  expect(agreed.take({ value: "", stamp: "9.30", confirmed: true })).toBe(false);
  expect(agreed.take({ value: "", stamp: "10.1", confirmed: true })).toBe(false);
  expect(taken(agreed, { value: "", stamp: "10.10", confirmed: true })).toEqual([]);
});

it("keeps the last value if a newer one is unreadable, and reports why", () => {
  const agreed = new ReplicatedDecisions();
  agreed.take({ value: retiring("a"), stamp: "1.1", confirmed: true });
  expect(agreed.take({ value: "{", stamp: "1.2", confirmed: true })).toBe(false);
  expect(agreed.fault).toMatch(/cannot read the replicated state.*same version/);
  expect(taken(agreed, { value: retiring("b"), stamp: "1.3", confirmed: true })).toEqual(["b"]);
  expect(agreed.fault).toBeNull();
});
