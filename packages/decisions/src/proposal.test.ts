import { describe, expect, it } from "vitest";
import { applyProposal, proposalText } from "./proposal.ts";
import type { Proposal } from "./proposal-schema.ts";
import { maxRetired } from "./retirements.ts";
import { readDecisions } from "./value.ts";

const retire = (node: string, reason = "", at = 100): Proposal => ({ type: "retire", node, reason, at });
const unretire = (node: string): Proposal => ({ type: "unretire", node });
const applied = (value: string, ...proposals: readonly Proposal[]): string =>
  proposals.reduce((before, proposal) => applyProposal(before, proposalText(proposal)), value);
const withCode = (code: string, message = /./) =>
  expect.objectContaining({ code, message: expect.stringMatching(message) });

describe("operator decisions", () => {
  it("start with no retired nodes", () => {
    expect([...readDecisions("").retired]).toEqual([]);
  });

  it("record the node, reason and time of a retirement until it is reverted", () => {
    const value = applied("", retire("gpu-1", "sent back", 7), retire("gpu-2"));
    expect(Object.fromEntries(readDecisions(value).retired)).toEqual({
      "gpu-1": { reason: "sent back", at: 7 },
      "gpu-2": { reason: "", at: 100 },
    });
    expect([...readDecisions(applied(value, unretire("gpu-1"))).retired.keys()]).toEqual(["gpu-2"]);
  });

  it("are byte-identical after a repeated proposal", () => {
    const value = applied("", retire("gpu-1", "sent back"));
    expect(applied(value, retire("gpu-1", "sent back", 999))).toBe(value);
    expect(applied(value, retire("gpu-1"))).toBe(value);
    expect(applied(value, unretire("gpu-2"))).toBe(value);
    expect(applied("", unretire("gpu-2"))).toBe("");
  });

  it("keep the first reason, and report it on a conflict", () => {
    const value = applied("", retire("gpu-1", "sent back"));
    expect(() => applied(value, retire("gpu-1", "burnt"))).toThrow(
      withCode("ALREADY_RETIRED", /"sent back"/),
    );
  });

  it("preserve fields from a newer version", () => {
    const value = JSON.stringify({ silences: [1], retired: { a: { reason: "", at: 1, by: "eve" } } });
    expect(JSON.parse(applied(value, retire("b"), unretire("b")))).toEqual(JSON.parse(value));
  });

  it("hold at most 256 retired nodes", () => {
    const nodes = Array.from({ length: maxRetired }, (_, index) => retire(`gpu-${index}`));
    const full = applied("", ...nodes);
    expect(() => applied(full, retire("one-more"))).toThrow(withCode("TOO_MANY_RETIRED", /one-more/));
    expect(applied(full, retire("gpu-3"))).toBe(full);
  });

  it.each([
    ["invalid JSON", "{"],
    ["no proposal that is known", '{"type":"explode","node":"a"}'],
    ["a name that is no node's", proposalText(retire("a b"))],
    ["a name that JavaScript keeps for itself", proposalText(retire("__proto__"))],
    ["a reason of two lines", proposalText(retire("a", "one\ntwo"))],
    ["a reason too long", proposalText(retire("a", "x".repeat(201)))],
    ["more than it should say", '{"type":"unretire","node":"a","force":true}'],
  ])("reject %s", (_, proposal) => {
    expect(() => applyProposal("", proposal)).toThrow(withCode("PROPOSAL_INVALID"));
  });

  it.each(["[]", "{", '{"retired":{"a":{}}}', '{"retired":[]}'])(
    "refuses to guess what %s means",
    (value) => {
      expect(() => readDecisions(value).retired).toThrow(withCode("DECISIONS_UNREADABLE"));
      expect(() => applyProposal(value, proposalText(retire("a")))).toThrow(withCode("DECISIONS_UNREADABLE"));
    },
  );
});

describe("baseline updates", () => {
  const accept = (type: "accept" | "accepted", node: string, order: string): string =>
    proposalText({ type, node, order });

  it("are pending until the node has applied the latest one, and do not affect retired nodes", () => {
    const retired = applyProposal("", proposalText({ type: "retire", node: "gpu-9", reason: "", at: 7 }));
    const first = applyProposal(retired, accept("accept", "gpu-1", "a"));
    const second = applyProposal(first, accept("accept", "gpu-1", "b"));
    expect([...readDecisions(second).accepts]).toEqual([["gpu-1", "b"]]);
    expect(applyProposal(second, accept("accepted", "gpu-1", "a"))).toBe(second);
    const closed = applyProposal(second, accept("accepted", "gpu-1", "b"));
    expect([...readDecisions(closed).accepts]).toEqual([]);
    expect([...readDecisions(closed).retired.keys()]).toEqual(["gpu-9"]);
  });

  it("are rejected beyond 64 pending ones", () => {
    let value = "";
    for (let node = 1; node <= 64; node += 1)
      value = applyProposal(value, accept("accept", `gpu-${node}`, "a"));
    expect(() => applyProposal(value, accept("accept", "gpu-65", "a"))).toThrow(/limit of 64 pending/);
    expect(readDecisions(applyProposal(value, accept("accept", "gpu-64", "b"))).accepts.get("gpu-64")).toBe(
      "b",
    );
  });
});
