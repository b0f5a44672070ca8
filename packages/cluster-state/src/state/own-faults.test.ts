import type { MeshStatus } from "@ringrift/mesh";
import { createFault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { meshStatus } from "../mesh-status.test.kit.ts";
import { type OwnFacts, ownFaults, unsavedVotes } from "./own-faults.ts";

const identity = { id: "coord-1", version: "1", startedAtSeconds: 0, clusterId: "c", elector: "mesh" };
const server: OwnFacts = {
  identity: { ...identity, role: "server" },
  mesh: meshStatus({ leaderId: "coord-2", statusAgeSeconds: 0 }),
  decisionAgeSeconds: 0,
  agreedFault: null,
};
const kinds = (fields: Partial<OwnFacts>) =>
  ownFaults({ ...server, ...fields }).map((fault) => [fault.kind, fault.ageSeconds]);

describe("faults in a process's own connection", () => {
  it("are absent while the leader is active, or within 5 s of a leadership transfer", () => {
    expect(kinds({})).toEqual([]);
    expect(
      kinds({ mesh: meshStatus({ leaderId: null, statusAgeSeconds: 0 }), decisionAgeSeconds: 5 }),
    ).toEqual([]);
  });

  it("include a missing or unresponsive leader, aged from its last decision", () => {
    expect(
      kinds({ mesh: meshStatus({ leaderId: null, statusAgeSeconds: 0 }), decisionAgeSeconds: 6.6 }),
    ).toEqual([["no_leader", 7]]);
    expect(kinds({ decisionAgeSeconds: 60 })).toEqual([["leader_silent", 60]]);
    expect(kinds({ decisionAgeSeconds: null })).toEqual([["leader_silent", 0]]);
  });

  it("include an agent that cannot reach any server, regardless of the leader", () => {
    const agent = { ...identity, role: "agent" } as const;
    const atAge = (statusAgeSeconds: number | null) =>
      kinds({
        identity: agent,
        mesh: meshStatus({ leaderId: null, statusAgeSeconds }),
        decisionAgeSeconds: null,
      });
    expect([atAge(5), atAge(5.6), atAge(null)]).toEqual([
      [],
      [["no_server_reached", 6]],
      [["no_server_reached", 0]],
    ]);
  });

  it("include unreadable operator decisions, with the reason", () => {
    expect(ownFaults({ ...server, agreedFault: "It is no JSON." })).toMatchObject([
      { kind: "decisions_unreadable", evidence: "It is no JSON." },
    ]);
  });
});

describe("servers that cannot write to their data directory", () => {
  const vote = "This server cannot save its vote to disk in /data (ENOSPC: no space left on device).";
  const why = "s1 cannot save its vote to disk in /data (ENOSPC: no space left on device)";
  const failing = (id: string, evidence: string) => ({
    id,
    faults: [{ ...createFault("server_cannot_save", "node", "", { evidence }), ageSeconds: 0 }],
  });

  it("explain a missing leader only if they cannot save their vote", () => {
    expect(
      unsavedVotes([
        { id: "s1", faults: failing("s1", vote).faults.map((fault) => ({ ...fault, blocksVoting: true })) },
        failing("s2", "The history file cannot be used."),
      ]),
    ).toEqual([why]);
  });

  it("do not report the cluster as leaderless if the others have a leader", () => {
    const links = [{ says: { leaderId: "s2" } }] as unknown as MeshStatus["links"];
    const mesh = meshStatus({ leaderId: null, statusAgeSeconds: 0, links });
    const [fault] = ownFaults({ ...server, mesh, decisionAgeSeconds: null, unsaved: [why] });
    expect(fault?.summary).toBe(`this server has no leader: ${why}`);
  });

  it.each([true, false])("do not hide a server that is down (reachable: %s)", (reachable) => {
    const quorum = { configured: true, held: true, have: 2, need: 2, voters: [{ id: "s3", reachable }] };
    const mesh = meshStatus({ leaderId: null, statusAgeSeconds: 0, quorum });
    const [fault] = ownFaults({ ...server, mesh, decisionAgeSeconds: null, unsaved: [why] });
    expect(fault?.summary).toBe(`the cluster has no leader: ${why}`);
    expect(fault?.action.includes("start the servers that are down")).toBe(!reachable);
  });
});
