import type { RequeueIntent } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { missingProposals } from "./missing-proposals.ts";
import { applyProposal, proposalText } from "./proposal.ts";
import { readDecisions } from "./value.ts";

const intent: RequeueIntent = {
  ...{ attempt: 0, startedAt: 1, since: 2, cause: "Xid 48", exclude: null, checkpointAt: null, at: 3 },
  ...{ uid: 1000, submittedAt: 0, number: 1, limit: 3 },
  job: { kind: "slurm", id: "7", name: "", user: "alice" },
  stage: "held",
};
const held = applyProposal("", proposalText({ type: "requeue", intent }));

it.each([
  ["requeue", { stage: "planned" }],
  ["requeue", { stage: "released", at: 4 }],
  ["end_requeue", { stage: "planned" }],
  ["end_requeue", { at: 4 }],
] as const)("keeps a hold on record against another leader's %s with %j", (type, fields) => {
  expect(applyProposal(held, proposalText({ type, intent: { ...intent, ...fields } }))).toBe(held);
});

it("carries an open restart into a cluster that its server joins", () => {
  expect(readDecisions(missingProposals(held, "").reduce(applyProposal, "")).requeues).toEqual([intent]);
});
