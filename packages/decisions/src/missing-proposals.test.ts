import { complete } from "@ringrift/rules/test-kit";
import { expect, it } from "vitest";
import { missingProposals } from "./missing-proposals.ts";
import { applyProposal, proposalText } from "./proposal.ts";
import type { Proposal } from "./proposal-schema.ts";
import { readDecisions } from "./value.ts";

const decided = (...proposals: Proposal[]): string => proposals.map(proposalText).reduce(applyProposal, "");
const receiver = (name: string, target: string): Proposal => ({
  type: "set_receiver",
  receiver: complete({ type: "webhook", name, target }),
});
const own = decided(
  receiver("ops", "https://127.0.0.1/old"),
  receiver("night", "https://127.0.0.1/night"),
  { type: "retire", node: "gpu-9", reason: "sold", at: 5 },
  { type: "silence", id: "4fa1", node: "gpu-1,gpu-2", by: "root", reason: "new switch", at: 10, until: 20 },
  { type: "acknowledge", alerts: ["aaaaaaaaaa", "bbbbbbbbbb"], by: "ana", reason: "on it", at: 11 },
  { type: "acknowledge", alerts: ["cccccccccc"], by: "bo", reason: "", at: 12 },
  { type: "accept", node: "gpu-4", order: "one" },
);

it("an empty cluster receives all decisions of the standalone server", () => {
  expect(readDecisions(missingProposals(own, "").reduce(applyProposal, ""))).toEqual(readDecisions(own));
});

it("an up-to-date cluster receives nothing", () => {
  expect(missingProposals(own, own)).toEqual([]);
});

it("newer operator decisions are preserved", () => {
  const agreed = decided(receiver("ops", "https://127.0.0.1/new"), {
    type: "retire",
    node: "gpu-3",
    reason: "",
    at: 6,
  });
  const { receivers, retired } = readDecisions(missingProposals(own, agreed).reduce(applyProposal, agreed));
  expect(receivers.map(({ target }) => target)).toEqual(["https://127.0.0.1/new", "https://127.0.0.1/night"]);
  expect([...retired.keys()]).toEqual(["gpu-3", "gpu-9"]);
});

it("a newer acknowledgement or baseline update is not replaced", () => {
  const agreed = decided(
    { type: "acknowledge", alerts: ["aaaaaaaaaa"], by: "cy", reason: "", at: 30 },
    { type: "accept", node: "gpu-4", order: "two" },
  );
  const after = readDecisions(missingProposals(own, agreed).reduce(applyProposal, agreed));
  expect([...after.acknowledged.values()].map(({ by }) => by)).toEqual(["cy", "ana", "bo"]);
  expect([...after.accepts]).toEqual([["gpu-4", "two"]]);
});
