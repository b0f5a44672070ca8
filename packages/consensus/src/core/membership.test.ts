import { beforeEach, describe, expect, test } from "vitest";
import {
  give,
  hello,
  life,
  observer,
  pass,
  reported,
  reportedBy,
  reset,
  state,
} from "../../test/lone-observer.ts";
import type { Member } from "./member.ts";
import { createMembership, defaultMembershipTiming, observations } from "./membership.ts";
import { judge } from "./suspicion.ts";

beforeEach(reset);

describe("lives", () => {
  test("an older life is refused and changes nothing", () => {
    hello("n1", { boot: 200, counter: 0 });
    expect(hello("n1", life).refusal).toBe("stale");
    expect(give({ type: "close", member: "n1", incarnation: life }).refusal).toBe("stale");
    expect(give({ type: "leave", member: "n1", incarnation: life }).refusal).toBe("stale");
    expect(state("n1")).toBe("alive");
  });

  test("after a restart old reports about the member do not count", () => {
    hello("n1");
    pass(5_000);
    expect(state("n1")).toBe("down");
    hello("n1", { boot: 101, counter: 0 });
    expect(state("n1")).toBe("alive");
    expect(reported("n1", { state: "down", closedMsAgo: 1 }).refusal).toBe("stale");
  });

  test("a member that left stays left until it starts again", () => {
    hello("n1");
    give({ type: "leave", member: "n1", incarnation: life });
    expect(state("n1")).toBe("left");
    expect(give({ type: "heartbeat", member: "n1", incarnation: life }).refusal).toBe("left");
    pass(10_000);
    expect(state("n1")).toBe("left");
    hello("n1", { boot: 101, counter: 0 });
    expect(state("n1")).toBe("alive");
  });

  test("a leave that another server reports counts at once", () => {
    hello("n1");
    reported("n1", { state: "left", reason: "leave" });
    expect(observer.seen.at(-1)).toMatchObject({ to: "left", decidedBy: "s2" });
  });

  test("a heartbeat of an unknown member is refused", () => {
    expect(give({ type: "heartbeat", member: "x", incarnation: life }).refusal).toBe("unknown");
  });

  test("a new member beyond the limit replaces one that left", () => {
    observer.view = createMembership(
      { self: "s1", servers: ["s1"], timing: defaultMembershipTiming, maxMembers: 2 },
      observer.now,
    );
    hello("n1");
    hello("n2");
    give({ type: "leave", member: "n1", incarnation: life });
    hello("n3");
    expect([...observer.view.members.keys()]).toEqual(["n2", "n3"]);
  });

  test("new members beyond the limit are refused while all members are alive", () => {
    observer.view = createMembership(
      { self: "s1", servers: ["s1"], timing: defaultMembershipTiming, maxMembers: 1 },
      observer.now,
    );
    hello("n1");
    expect(hello("n2").refusal).toBe("full");
  });
});

test("a server shares ages of what it saw itself, and only of members it should see", () => {
  hello("n1");
  give({ type: "hello", member: "n2", role: "agent", incarnation: life, homes: ["s2", "s3"] });
  pass(200);
  give({ type: "close", member: "n1", incarnation: life });
  pass(100);
  expect(observations(observer.view, observer.now)).toMatchObject([
    { member: "n1", state: "suspect", reason: "close", heardMsAgo: 300, closedMsAgo: 100 },
  ]);
});

test("all other servers should see a server", () => {
  give({ type: "hello", member: "s2", role: "server", incarnation: life });
  expect(observer.view.members.get("s2")?.homes).toEqual(["s1", "s3"]);
});

describe("what another server reports", () => {
  const next = { boot: 101, counter: 0 };

  test("makes a member known, unless it has left", () => {
    reported("n1", {});
    expect(state("n1")).toBe("alive");
    reported("n2", { state: "left", reason: "leave" });
    expect(state("n2")).toBeUndefined();
  });

  test("counts as one close for a member that this server never heard", () => {
    reported("n1", { state: "suspect", reason: "close", heardMsAgo: null, closedMsAgo: 0 });
    pass(1_300);
    expect(state("n1")).toBe("suspect");
    pass(50);
    expect(state("n1")).toBe("down");
  });

  test("does not bring a member back that left, until it starts again", () => {
    hello("n1");
    give({ type: "leave", member: "n1", incarnation: life });
    reported("n1", {});
    expect(state("n1")).toBe("left");
    reported("n1", { incarnation: next });
    expect(state("n1")).toBe("alive");
  });

  test("is refused about this server, in its name, and from an unknown server", () => {
    expect(reported("s1", {}).refusal).toBe("unknown");
    expect(reportedBy("s1", "n1", {}).refusal).toBe("unknown");
    expect(reportedBy("s9", "n1", {}).refusal).toBe("unknown");
    expect(observer.view.members.size).toBe(0);
  });

  test("is refused about new members beyond the limit", () => {
    const options = { self: "s1", servers: ["s1", "s2"], timing: defaultMembershipTiming, maxMembers: 1 };
    observer.view = createMembership(options, observer.now);
    expect(reported("n1", {}).refusal).toBeNull();
    expect(reported("n2", {}).refusal).toBe("full");
    expect(reported("n1", {}).refusal).toBeNull();
  });

  test("does not make a member suspect whose link to this server is open", () => {
    hello("n1");
    reported("n1", { state: "suspect", reason: "close", heardMsAgo: null, closedMsAgo: 5 });
    expect(state("n1")).toBe("alive");
  });

  test("no longer counts as a close once the member has connected there again", () => {
    hello("n1");
    give({ type: "close", member: "n1", incarnation: life });
    reported("n1", { state: "suspect", reason: "close", heardMsAgo: null, closedMsAgo: 0 });
    reported("n1", { heardMsAgo: null });
    pass(650);
    expect(state("n1")).toBe("suspect");
  });

  test("leaves a member down that is still not heard", () => {
    hello("n1");
    pass(5_000);
    const change = { state: "suspect", reason: "close", heardMsAgo: null, closedMsAgo: 5 } as const;
    expect(reported("n1", change).transitions).toEqual([]);
    expect(state("n1")).toBe("down");
    expect(reported("n1", { ...change, incarnation: next }).transitions).toMatchObject([{ to: "suspect" }]);
  });
});

test("a second link of a member changes nothing, and one after it left is refused", () => {
  hello("n1");
  const { since } = observer.view.members.get("n1") ?? {};
  pass(500);
  expect(hello("n1")).toEqual({ transitions: [], refusal: null });
  expect(observer.view.members.get("n1")?.since).toBe(since);
  give({ type: "leave", member: "n1", incarnation: life });
  expect(hello("n1").refusal).toBe("left");
});

test("of several members that are gone, the first to go makes room", () => {
  const options = { self: "s1", servers: ["s1"], timing: defaultMembershipTiming, maxMembers: 3 };
  observer.view = createMembership(options, observer.now);
  for (const member of ["n1", "n2", "n3"]) hello(member);
  for (const member of ["n3", "n1", "n2"]) {
    pass(50);
    give({ type: "leave", member, incarnation: life });
  }
  hello("n4");
  expect([...observer.view.members.keys()]).toEqual(["n1", "n2", "n4"]);
});

test("a tick skips a member only while it would be judged alive", () => {
  hello("n1");
  const listening = { since: observer.now, stretch: 1 };
  while (state("n1") !== "down") {
    const member = observer.view.members.get("n1") as Member;
    pass(50);
    expect(state("n1")).toBe(judge(member, defaultMembershipTiming, listening, observer.now).state);
  }
});
