import { describe, expect, it } from "vitest";
import { Candidacy, type CandidacyFacts } from "./candidacy.ts";

const start = 1_000_000;
const noView = Number.POSITIVE_INFINITY;
const election: CandidacyFacts = { canWin: true, rivals: ["b", "c"], winsAlone: false };
const etcd: CandidacyFacts = { ...election, winsAlone: true };

describe("a server with connected rivals", () => {
  it.each([
    { own: noView, peer: 60_000, defers: true },
    { own: 60_000, peer: 1_000, defers: true },
    { own: 1_000, peer: 60_000, defers: false },
    { own: 2_500, peer: 1_000, defers: false },
    { own: 60_000, peer: null, defers: false },
    { own: noView, peer: null, defers: false },
  ])("own view $own ms old, the rival's $peer ms: defers is $defers", ({ own, peer, defers }) => {
    const candidacy = new Candidacy(own, start);
    candidacy.recordPeer("b", peer, start);
    expect(candidacy.defers(election, start)).toBe(defers);
  });

  function outdated(): Candidacy {
    const candidacy = new Candidacy(60_000, start);
    candidacy.recordPeer("b", 0, start);
    expect(candidacy.defers(election, start)).toBe(true);
    return candidacy;
  }

  it("stops deferring once it has received a view", () => {
    const candidacy = outdated();
    candidacy.recordView(start + 100);
    expect(candidacy.defers(election, start + 100)).toBe(false);
    expect(candidacy.viewAgeMs(start + 400)).toBe(300);
  });

  it("does not defer to a server that has disconnected or is no rival", () => {
    const candidacy = outdated();
    expect(candidacy.defers({ ...election, rivals: ["c"] }, start)).toBe(false);
    candidacy.forgetPeer("b");
    expect(candidacy.defers(election, start)).toBe(false);
  });

  it("campaigns after 15 s in which the rival could have won", () => {
    const candidacy = outdated();
    expect(candidacy.defers({ ...election, canWin: false }, start + 59_000)).toBe(true);
    expect(candidacy.defers(election, start + 60_000)).toBe(true);
    expect(candidacy.defers(election, start + 74_999)).toBe(true);
    expect(candidacy.defers(election, start + 75_000)).toBe(false);
  });
});

describe("a starting server that can win alone", () => {
  it.each([noView, 31_000])("waits 15 s for missing servers if its view is %d ms old", (ageMs) => {
    const candidacy = new Candidacy(ageMs, start);
    expect(candidacy.defers(etcd, start + 14_999)).toBe(true);
    expect(candidacy.defers(etcd, start + 15_000)).toBe(false);
  });

  it("does not wait after a quick restart", () => {
    expect(new Candidacy(12_000, start).defers(etcd, start)).toBe(false);
  });

  it("does not wait once all servers have connected without a newer view", () => {
    const candidacy = new Candidacy(noView, start);
    expect(candidacy.viewAgeMs(start)).toBeNull();
    candidacy.recordPeer("b", null, start);
    expect(candidacy.defers(etcd, start)).toBe(true);
    candidacy.recordPeer("c", null, start);
    expect(candidacy.defers(etcd, start)).toBe(false);
  });
});
