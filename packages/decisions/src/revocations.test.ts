import { maxAgreedLength } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { missingProposals } from "./missing-proposals.ts";
import { applyProposal, proposalText } from "./proposal.ts";
import type { Proposal } from "./proposal-schema.ts";
import { readDecisions } from "./value.ts";

const now = 1_800_000_000;
const [k1, k2] = ["11111111", "22222222"];
const revoke = (node: string, at = now, sources = [k1]): Proposal => ({
  type: "revoke",
  node,
  at,
  sources,
  credential: "node",
  mayPrune: true,
});
const readmit = (node: string, at = now): Proposal => ({ type: "readmit", node, at, sources: [k1] });
const apply = (value: string, ...proposals: Proposal[]): string =>
  proposals.map(proposalText).reduce(applyProposal, value);

it("never repeats a generation, and undoes only the latest revocation", () => {
  const returned = apply("", revoke("a"), revoke("a", now + 5), readmit("a"));
  const again = apply(returned, revoke("a", now - 100));
  expect(readDecisions(again).revocations?.get("a")).toMatchObject({ at: now + 1, isBlocked: true });
  expect(() => apply(again, readmit("a"))).toThrow("revoked again");
  expect(apply(again, { type: "unrevoke", node: "a" })).toBe(returned);
  expect(() => apply(returned, { type: "unrevoke", node: "a" })).toThrow("not revoked");
});

it("revokes nodes after other records have filled the state and their reserves", () => {
  const filler = (length: number): string[] => ["x".repeat(length)];
  let value = JSON.stringify({ acks: filler(4000), silences: filler(3000), receivers: filler(20_000) });
  expect(() => {
    for (let index = 0; ; index += 1)
      value = apply(value, { type: "retire", node: `n${index}`, reason: "", at: now });
  }).toThrow("state is full");
  value = apply(value, ...Array.from({ length: 40 }, (_, index) => revoke(`gpu-${index}`)));
  expect(value.length).toBeLessThanOrEqual(maxAgreedLength);
});

it("frees a full list only of entries whose keys were rotated out", () => {
  const name = (index: number): string => `${index}`.padStart(100, "n");
  let value = apply("", revoke("recent", now, [k1, k2]));
  expect(() => {
    for (let index = 0; ; index += 1) value = apply(value, revoke(name(index)));
  }).toThrow("list is full");
  const { revocations } = readDecisions(apply(value, revoke(name(999), now + 1, [k2])));
  expect([...(revocations?.keys() ?? [])]).toEqual(["recent", name(999)]);
});

it("stores and merges any names, times and sources (seed 1)", () => {
  let seed = 1;
  const random = (below: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
  const expected = new Map<string, object>();
  let value = "";
  for (let index = 0; index < 60; index += 1) {
    const node = index === 0 ? "__proto__" : `${"a.:@[]_-9"[random(9)]}${index}`;
    const [at, sources, isBlocked] = [1 + random(now), [k1, k2].slice(random(3)), random(2) === 0];
    value = apply(value, revoke(node, at, sources));
    if (!isBlocked) value = apply(value, { type: "readmit", node, at, sources });
    expected.set(node, { at, sources, isBlocked, credential: "node" });
  }
  expect(readDecisions(missingProposals(value, "").reduce(applyProposal, "")).revocations).toEqual(expected);
  expect(missingProposals(value, value)).toEqual([]);
});

it("readmits a node once, and keeps its key invalid for earlier and current cluster keys", () => {
  const value = apply("", revoke("a", now, [k2]), readmit("a"));
  expect(readDecisions(value).revocations?.get("a")).toMatchObject({ sources: [k2, k1], isBlocked: false });
  expect(() => apply(value, readmit("a"))).toThrow("not revoked");
});

it("drops no revocation to make room for a merged one", () => {
  const full = JSON.stringify({
    revoked: { [k1]: Array.from({ length: 120 }, (_, index) => `${"n".repeat(100)}${index} 1 0`) },
  });
  const merged = missingProposals(apply("", revoke("a", now, [k2])), full);
  expect(() => merged.reduce(applyProposal, full)).toThrow("list is full");
});
