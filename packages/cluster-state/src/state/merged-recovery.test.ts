import { noRecovery } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { mergedRecovery } from "./merged-recovery.ts";

it("keeps a saved node_failing_jobs fault that is loaded after the node's drain was listed", () => {
  const fault = { since: 1, lastFailureAt: 1, summary: "6 consecutive jobs of 2 users failed", evidence: "" };
  const saved = { ...noRecovery, failureRecords: [{ node: "gpu-1", fault }] };
  const current = { ...noRecovery, isKnown: true, failureRecords: [{ node: "gpu-1", isExcused: true }] };
  expect(mergedRecovery(saved, current).failureRecords).toEqual([{ node: "gpu-1", isExcused: true, fault }]);
});
