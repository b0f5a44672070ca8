import type { LinkState } from "@ringrift/protocol";
import { beforeEach, describe, expect, test } from "vitest";
import type { Epoch } from "./epoch.ts";
import type { Observation } from "./membership-input.ts";
import { type ClusterMember, createVerdict, type Standing, stepVerdict, type Verdict } from "./verdict.ts";

const servers = ["s1", "s2", "s3"];
let verdict: Verdict;
const startMs = 1.8e9;
let now = startMs;
beforeEach(() => {
  verdict = createVerdict({ self: "s1", servers });
  now = startMs;
});

function says(from: string, state: LinkState, change: Partial<Observation> = {}): ClusterMember[] {
  const observation: Observation = {
    member: "n1",
    role: "agent",
    incarnation: { boot: 1, counter: 0 },
    homes: servers,
    state,
    reason: state === "alive" ? "heard" : "silence",
    heardMsAgo: 0,
    closedMsAgo: null,
    ...change,
  };
  return stepVerdict(verdict, { type: "view", from, observations: [observation] }, now);
}

const epochOf = (term: number): Epoch => ({ generation: 1, term });

function stand(standing: Standing, term = 1): ClusterMember[] {
  return stepVerdict(verdict, { type: "standing", standing, epoch: epochOf(term) }, now);
}

const state = (): LinkState | undefined => verdict.members.get("n1")?.state;

describe("down", () => {
  test("needs a majority of the servers that should see the member", () => {
    stand("leader");
    says("s1", "down");
    says("s3", "suspect");
    expect(state()).toBe("suspect");
    expect(says("s2", "down")).toMatchObject([{ member: "n1", state: "down", accusers: ["s1", "s2"] }]);
  });

  test("can be decided by the last running server if its backend lets it lead", () => {
    verdict = createVerdict({ self: "s1", servers, excludesFailedServers: true });
    stand("leader");
    says("s1", "left", { member: "s2", role: "server", homes: ["s1", "s3"] });
    const third = { member: "s3", role: "server", homes: ["s1", "s2"] } as const;
    says("s1", "suspect", third);
    says("s1", "down");
    expect(state()).toBe("suspect");
    expect(says("s1", "down", third)).toMatchObject([{ member: "s3", state: "down" }]);
    expect(stepVerdict(verdict, { type: "tick" }, now)).toMatchObject([{ member: "n1", state: "down" }]);
  });

  test("is decided only by a leader", () => {
    for (const server of servers) says(server, "down");
    expect(state()).toBe("suspect");
    expect(stand("leader")).toMatchObject([{ state: "down" }]);
  });

  test("does not rest on servers that the member does not connect to", () => {
    verdict = createVerdict({ self: "s1", servers: ["s1", "s2", "s3", "s4", "s5"] });
    stand("leader");
    const homes = ["s1", "s2", "s3"];
    says("s1", "alive", { homes });
    for (const server of ["s4", "s5"]) says(server, "down", { homes });
    says("s2", "down", { homes });
    expect(state()).toBe("alive");
    says("s3", "down", { homes });
    expect(state()).toBe("down");
  });

  test("does not rest on a view that is out of date", () => {
    stand("leader");
    says("s2", "down");
    now += 3_001;
    says("s1", "down");
    expect(state()).toBe("suspect");
  });

  test("stays while no leader is known, and ends when a server hears the member", () => {
    stand("leader");
    for (const server of servers) says(server, "down");
    stand("leaderless");
    now += 60_000;
    stepVerdict(verdict, { type: "tick" }, now);
    expect(state()).toBe("down");
    for (const server of servers) says(server, "alive");
    expect(state()).toBe("alive");
  });

  test("is decided by the one server where there is only one", () => {
    verdict = createVerdict({ self: "s1", servers: ["s1"] });
    stand("leader");
    says("s1", "down", { homes: ["s1"] });
    expect(state()).toBe("down");
  });
});

describe("followers", () => {
  const down: ClusterMember = {
    member: "n1",
    role: "agent",
    incarnation: { boot: 1, counter: 0 },
    state: "down",
    reason: "close",
    accusers: ["s2", "s3"],
  };

  test("adopt the leader's list whatever they see themselves", () => {
    says("s1", "alive");
    expect(stepVerdict(verdict, { type: "adopt", epoch: epochOf(4), members: [down] }, now)).toEqual([down]);
    says("s1", "alive");
    expect(state()).toBe("down");
  });

  test("refuse the list of an earlier leader", () => {
    says("s1", "alive");
    stepVerdict(verdict, { type: "adopt", epoch: epochOf(4), members: [] }, now);
    expect(stepVerdict(verdict, { type: "adopt", epoch: epochOf(3), members: [down] }, now)).toEqual([]);
    expect(state()).toBe("alive");
  });

  test("keep what they know of a newer life", () => {
    says("s1", "alive", { incarnation: { boot: 2, counter: 0 } });
    stepVerdict(verdict, { type: "adopt", epoch: epochOf(4), members: [down] }, now);
    expect(state()).toBe("alive");
  });
});

test("left counts at once, from any server that should see the member, and stays", () => {
  says("s1", "alive");
  expect(says("s2", "left", { reason: "leave" })).toMatchObject([{ state: "left", reason: "leave" }]);
  says("s3", "alive");
  expect(state()).toBe("left");
});

test("a member that left stays left for an old list of the leader, until it starts again", () => {
  says("s1", "alive");
  const members = [...verdict.members.values()];
  says("s1", "left");
  stepVerdict(verdict, { type: "adopt", epoch: epochOf(4), members }, now);
  expect(state()).toBe("left");
  const restarted = members.map((member) => ({ ...member, incarnation: { boot: 2, counter: 0 } }));
  stepVerdict(verdict, { type: "adopt", epoch: epochOf(4), members: restarted }, now);
  expect(state()).toBe("alive");
});

test("a restarted member is judged by views of its new life alone", () => {
  stand("leader");
  for (const server of servers) says(server, "down");
  says("s2", "alive", { incarnation: { boot: 2, counter: 0 } });
  expect(state()).toBe("alive");
});

test("the list is bounded: members that are gone make room, and while all are alive new ones wait", () => {
  verdict = createVerdict({ self: "s1", servers, maxMembers: 2 });
  says("s1", "alive", { member: "n1" });
  says("s1", "alive", { member: "n2" });
  says("s1", "alive", { member: "n3" });
  expect([...verdict.members.keys()]).toEqual(["n1", "n2"]);
  says("s1", "left", { member: "n1" });
  says("s1", "alive", { member: "n3" });
  expect([...verdict.members.keys()]).toEqual(["n2", "n3"]);
});

test("a member that made room has no history when it comes back", () => {
  verdict = createVerdict({ self: "s1", servers, maxMembers: 1 });
  stand("leader");
  says("s1", "alive");
  expect(verdict.flapping.size).toBe(0);
  for (const server of servers) says(server, "down");
  expect([...verdict.flapping.keys()]).toEqual(["n1"]);
  says("s1", "alive", { member: "n2" });
  expect([...verdict.members.keys()]).toEqual(["n2"]);
  expect(verdict.flapping.size).toBe(0);
});

test("the time in which views of other servers count can be set", () => {
  verdict = createVerdict({ self: "s1", servers, viewFreshMs: 500 });
  stand("leader");
  says("s2", "down");
  now += 501;
  says("s1", "down");
  expect(state()).toBe("suspect");
});

test("views of unknown servers are ignored", () => {
  stand("leader");
  expect(says("stranger", "left")).toEqual([]);
  expect(state()).toBeUndefined();
});

describe("the reason of a state", () => {
  const reason = (): unknown => verdict.members.get("n1")?.reason;

  test("is what the servers saw, and flapping only for a member that they hear", () => {
    stand("leader");
    says("s1", "suspect");
    expect(reason()).toBe("silence");
    says("s1", "alive");
    expect(reason()).toBe("heard");
    for (let returns = 0; returns < 10; returns += 1) {
      for (const server of servers) says(server, "down");
      for (const server of servers) says(server, "alive");
      now += 1_000;
    }
    expect(verdict.members.get("n1")).toMatchObject({ state: "suspect", reason: "flapping", accusers: [] });
    for (const server of servers) says(server, "suspect", { reason: "close" });
    expect([state(), reason()]).toEqual(["suspect", "close"]);
  });

  test("comes from a server that sees this state, and changes with what it sees", () => {
    stand("leader");
    says("s1", "alive");
    says("s2", "down", { reason: "close" });
    says("s3", "down", { reason: "close" });
    expect([state(), reason()]).toEqual(["down", "close"]);
    for (const server of servers) says(server, "alive");
    for (const server of servers) says(server, "alive", { reason: "relayed" });
    expect([state(), reason()]).toEqual(["alive", "relayed"]);
  });

  test("is that of a server that sees the member down while the cluster calls it suspect", () => {
    says("s1", "down", { reason: "refused" });
    expect(verdict.members.get("n1")).toMatchObject({
      state: "suspect",
      reason: "refused",
      accusers: ["s1"],
    });
  });
});

test("the servers of a state are those with a recent view of it, sorted", () => {
  stand("leader");
  says("s3", "suspect");
  now += 3_001;
  says("s2", "suspect");
  says("s1", "suspect");
  expect(verdict.members.get("n1")?.accusers).toEqual(["s1", "s2"]);
});

test("a server's own view counts however old it is, and another's for 3 s", () => {
  stand("leader");
  says("s1", "down");
  says("s2", "suspect");
  now += 60_000;
  says("s2", "down");
  expect(state()).toBe("down");
  says("s2", "alive");
  now += 3_000;
  says("s1", "down");
  expect(state()).toBe("alive");
  now += 1;
  expect(stepVerdict(verdict, { type: "tick" }, now)).toMatchObject([{ state: "suspect" }]);
});

test("a leader takes no other leader's list, and follows the one that comes after it", () => {
  stand("leader", 4);
  says("s1", "alive");
  const members = [...verdict.members.values()].map((member) => ({ ...member, state: "down" as const }));
  expect(stepVerdict(verdict, { type: "adopt", epoch: epochOf(5), members }, now)).toEqual([]);
  expect(stand("follower", 3)).toEqual([]);
  expect(verdict.standing).toBe("leader");
  stand("follower", 5);
  expect(stepVerdict(verdict, { type: "adopt", epoch: epochOf(5), members }, now)).toEqual(members);
});

test("a list that a leader sends is bounded too", () => {
  verdict = createVerdict({ self: "s1", servers, maxMembers: 1 });
  says("s1", "alive");
  const [known] = [...verdict.members.values()];
  const members = known === undefined ? [] : [{ ...known, member: "n2" }];
  expect(stepVerdict(verdict, { type: "adopt", epoch: epochOf(5), members }, now)).toEqual([]);
  expect([...verdict.members.keys()]).toEqual(["n1"]);
});

test.each(["leader", "follower", "leaderless"] as const)(
  "a tick with the own view equals that view and then a tick (%s)",
  (standing) => {
    const states = ["alive", "suspect", "down", "left"] as const;
    for (const other of states)
      for (const own of states) {
        verdict = createVerdict({ self: "s1", servers });
        stand(standing);
        says("s2", other);
        const combined = structuredClone(verdict);
        const changes = [...says("s1", own), ...stepVerdict(verdict, { type: "tick" }, now)];
        const observation = verdict.views.get("n1")?.get("s1")?.observation as Observation;
        expect(stepVerdict(combined, { type: "tick", own: [observation] }, now)).toEqual(changes);
        expect(combined).toEqual(verdict);
        expect(state() === "left").toBe(other === "left" || own === "left");
      }
  },
);
