import { expect, it } from "vitest";
import { describeElection, isQuorumAtRisk } from "./election-status.ts";

type Facts = Parameters<typeof describeElection>[0];

function builtin(up: number, of: number): Facts {
  const need = Math.floor(of / 2) + 1;
  const voters = Array.from({ length: of }, (_, index) => ({ id: `s${index}`, reachable: index < up }));
  return { leaderId: "s0", elector: "mesh", quorum: { held: up >= need, have: up, need, voters } };
}

function etcd(up: number, of: number, fields: Partial<NonNullable<Facts["etcd"]>> = {}): Facts {
  return {
    leaderId: "s0",
    elector: "etcd",
    quorum: { ...builtin(up, of).quorum, held: true, have: 1, need: 1 },
    etcd: { endpoints: [], state: "reachable", forSeconds: 60, unavailableTo: [], error: null, ...fields },
  };
}

it.each<[string, boolean, Facts]>([
  ["a single server", false, builtin(1, 1)],
  ["2 of 2 servers", false, builtin(2, 2)],
  ["3 of 3 servers", false, builtin(3, 3)],
  ["4 of 5 servers", false, builtin(4, 5)],
  ["3 of 5 servers", true, builtin(3, 5)],
  ["2 of 3 servers", true, builtin(2, 3)],
  ["a lost quorum with a stale leader", true, builtin(1, 3)],
  ["a quorum without a leader", true, { ...builtin(3, 3), leaderId: null }],
  ["a single server with etcd", false, etcd(1, 1)],
  ["2 of 3 servers with etcd", false, etcd(2, 3)],
  ["1 of 2 servers with etcd", true, etcd(1, 2)],
  ["1 of 2 servers cut off from etcd", true, etcd(2, 2, { unavailableTo: ["s1"] })],
  ["an unreachable etcd", true, etcd(3, 3, { state: "unreachable" })],
])("judges whether %s is at risk: %s", (_, isAtRisk, facts) => {
  expect(isQuorumAtRisk(describeElection(facts), facts.quorum)).toBe(isAtRisk);
});
