import { checkEventData } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { decisionEvents } from "./decision-events.ts";
import { applyProposal, proposalText } from "./proposal.ts";
import type { Proposal } from "./proposal-schema.ts";

const alerts = [
  { id: "aaaaaaaaaa", node: "gpu-1", summary: "GPU 5 fell off the bus" },
  { id: "bbbbbbbbbb", node: null, summary: "4 nodes went down together" },
];
const by = { by: "anna", reason: "on my way" };
const decided = (before: string, ...proposals: Proposal[]): string =>
  proposals.reduce((value, proposal) => applyProposal(value, proposalText(proposal)), before);

it("emits one event for each new acknowledgement and silence", () => {
  const first = decided("", { type: "acknowledge", alerts: ["aaaaaaaaaa"], ...by, at: 10 });
  const second = decided(
    first,
    { type: "acknowledge", alerts: ["bbbbbbbbbb", "gone000000"], ...by, at: 20 },
    { type: "silence", id: "s1", node: "gpu-1", kind: "gpu_lost", ...by, at: 20, until: 90 },
    { type: "silence", id: "s2", node: "gpu-*", label: "rack=r12", ...by, at: 20, until: 90 },
    { type: "silence", id: "s3", node: "n1,n2,n3,n4,n5", ...by, at: 20, until: 90 },
  );
  const events = decisionEvents(first, second, alerts);
  events.forEach(checkEventData);
  expect(events).toEqual([
    { name: "ALERT_ACKNOWLEDGED", data: { alertId: "bbbbbbbbbb", summary: alerts[1]?.summary, ...by } },
    {
      name: "ALERTS_SILENCED",
      data: { silenceId: "s1", nodeId: "gpu-1", what: "gpu_lost on gpu-1", until: 90, ...by },
    },
    {
      name: "ALERTS_SILENCED",
      data: { silenceId: "s2", what: "all alerts on gpu-* with the label rack=r12", until: 90, ...by },
    },
    {
      name: "ALERTS_SILENCED",
      data: { silenceId: "s3", what: "all alerts on n1, n2, n3 and 2 more", until: 90, ...by },
    },
  ]);
  expect(decisionEvents(second, second, alerts)).toEqual([]);
  expect(decisionEvents(second, first, alerts)).toEqual([]);
});

it("emits an event once the node has applied its baseline update", () => {
  const order = { type: "accept", node: "gpu-1", order: "a" } as const;
  const ordered = decided("", order, { ...order, node: "gpu-2" });
  expect(decisionEvents("", ordered, [])).toEqual([]);
  const again = decided(ordered, { ...order, order: "b" });
  expect(decisionEvents(ordered, again, [])).toEqual([]);
  const followed = decided(again, { type: "accepted", node: "gpu-1", order: "b" });
  expect(decisionEvents(again, followed, [])).toEqual([
    {
      name: "NODE_PARTS_ACCEPTED",
      data: { nodeId: "gpu-1", reason: "An operator set the node's current hardware as its baseline." },
    },
  ]);
});
