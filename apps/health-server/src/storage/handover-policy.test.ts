import type { StorageReport } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { type HandoverFacts, HandoverPolicy } from "./handover-policy.ts";

type Peers = Readonly<Record<string, Partial<StorageReport>>>;
const peers = ["b", "c"];
const full = { canStore: false };
const etcd = { votesNeeded: null };

/** The handovers of 15 minutes. The given peers report every second, and repeat the leader's announcement. */
function run(
  reports: Peers,
  facts: Partial<HandoverFacts> = {},
  policy = new HandoverPolicy(null),
): string[] {
  const leader = { isLeader: true, isFailing: true, canVote: true, isBusy: false };
  return Array.from({ length: 900 }).flatMap((_, now) => {
    const handover = policy.latest && { ...policy.latest, ageSeconds: 0 };
    for (const [peer, report] of Object.entries(reports))
      policy.receive(peer, { canStore: true, canVote: true, handover, ...report }, now);
    const to = policy.step({ ...leader, peers, eligible: peers, votesNeeded: 2, ...facts }, now);
    return to === null ? [] : `${to} at ${now}`;
  });
}

it.each([{}, etcd])("hands over to the server that stores, once in 10 minutes (%j)", (facts) => {
  expect(run({ b: full, c: {} }, facts)).toEqual(["c at 31", "c at 646"]);
});

it.each<[string, Peers, Partial<HandoverFacts>]>([
  ["it can store", { b: {}, c: {} }, { isFailing: false }],
  ["it does not lead", { b: {}, c: {} }, { isLeader: false }],
  ["all disks are full", { b: full, c: full }, {}],
  ["the peers give no evidence", {}, {}],
  ["the election would reject the successor", { b: {}, c: full }, { eligible: ["c"] }],
  ["no majority can save a vote", { b: {}, c: { ...full, canVote: false } }, { canVote: false }],
  ["the successor misses the announcement", { b: { handover: null } }, {}],
  ["a server without a report could take the etcd key", { b: {} }, etcd],
  ["a full server could take the etcd key", { b: {}, c: { ...full, handover: null } }, etcd],
])("does nothing if %s", (_, reports, facts) => {
  expect(run(reports, facts)).toEqual([]);
});

it("ignores outdated evidence", () => {
  const policy = new HandoverPolicy(null);
  policy.receive("b", { canStore: true, canVote: true, handover: null }, 0);
  expect(run({ c: {} }, {}, policy)[0]).toBe("c at 31");
});

it("counts the handover of an earlier leader", () => {
  const policy = new HandoverPolicy(null);
  const handover = { id: 4, to: "a", ageSeconds: 100 };
  expect(policy.receive("b", { canStore: true, canVote: true, handover }, 0)).toBeNull();
  expect(run({ b: {} }, {}, policy)).toEqual(["b at 516"]);
});

it("waits briefly for a notification in progress", () => {
  expect(run({ b: {} }, { isBusy: true })[0]).toBe("b at 36");
});
