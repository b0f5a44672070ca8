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
  startMs,
  state,
  tickMs,
} from "../../test/lone-observer.ts";
import type { Member } from "./member.ts";
import { createMembership, defaultMembershipTiming, observations } from "./membership.ts";
import type { MembershipResult } from "./membership-input.ts";
import { defaultSuspicionTiming, judge } from "./suspicion.ts";

beforeEach(reset);

describe("silence", () => {
  test("a member is suspect after 3 missed heartbeats and down after the suspicion time", () => {
    hello("n1");
    pass(2_950);
    expect(state("n1")).toBe("alive");
    pass(50);
    expect(state("n1")).toBe("suspect");
    pass(1_250);
    expect(state("n1")).toBe("suspect");
    pass(100);
    expect(state("n1")).toBe("down");
    expect(observer.now - startMs).toBeLessThanOrEqual(4_500);
    expect(observer.seen.map(({ from, to, reason }) => [from, to, reason])).toEqual([
      [null, "alive", "heard"],
      ["alive", "suspect", "silence"],
      ["suspect", "down", "silence"],
    ]);
  });

  test("a heartbeat clears a suspicion, and even a down", () => {
    hello("n1");
    pass(3_100);
    give({ type: "heartbeat", member: "n1", incarnation: life });
    expect(state("n1")).toBe("alive");
    pass(5_000);
    expect(state("n1")).toBe("down");
    give({ type: "heartbeat", member: "n1", incarnation: life });
    expect(state("n1")).toBe("alive");
  });

  test("a member that another server hears is not suspect", () => {
    hello("n1");
    for (let second = 0; second < 20; second += 1) {
      pass(1_000);
      reported("n1", { heardMsAgo: 300 });
    }
    expect(state("n1")).toBe("alive");
    expect(observer.view.members.get("n1")?.reason).toBe("relayed");
  });

  test("all servers measure one silence, from the last that any of them heard", () => {
    hello("n1");
    pass(3_100);
    reported("n1", { heardMsAgo: 2_600 });
    pass(1_700);
    expect(state("n1")).toBe("suspect");
    pass(200);
    expect(state("n1")).toBe("down");
  });

  test("a member that pauses for four seconds is not down when it sends four pings a second", () => {
    hello("n1");
    pass(250);
    pass(4_000);
    expect(state("n1")).toBe("suspect");
    give({ type: "heartbeat", member: "n1", incarnation: life });
    expect(state("n1")).toBe("alive");
    expect(observer.seen.some(({ to }) => to === "down")).toBe(false);
  });

  test("an old heartbeat that another server reports does not end a suspicion", () => {
    hello("n1");
    pass(3_100);
    reported("n1", { heardMsAgo: 2_500 });
    expect(state("n1")).toBe("suspect");
  });
});

describe("abnormal close", () => {
  const close = (member = "n1"): MembershipResult => give({ type: "close", member, incarnation: life });

  test("the member is suspect at once, and down after the suspicion time when nothing else is known", () => {
    hello("n1");
    close();
    expect(state("n1")).toBe("suspect");
    pass(1_300);
    expect(state("n1")).toBe("suspect");
    pass(50);
    expect(state("n1")).toBe("down");
  });

  test("the same close observer.seen by two servers is down within a second", () => {
    hello("n1");
    close();
    reported("n1", { closedMsAgo: 5, state: "suspect", reason: "close" });
    pass(550);
    expect(state("n1")).toBe("suspect");
    pass(50);
    expect(state("n1")).toBe("down");
  });

  test("an old heartbeat that is reported late does not count when every server saw a close", () => {
    hello("n1");
    close();
    pass(400);
    reported("n1", { heardMsAgo: 50 });
    expect(state("n1")).toBe("alive");
    reported("n1", { closedMsAgo: 300, heardMsAgo: 350, state: "suspect", reason: "close" });
    reportedBy("s3", "n1", { closedMsAgo: 400, heardMsAgo: 450, state: "suspect", reason: "close" });
    expect(state("n1")).toBe("suspect");
    pass(600);
    expect(state("n1")).toBe("down");
  });

  test.each([
    ["says that the host closed it", "close", false],
    ["says nothing of the host when this server cut it", "silence", true],
  ])("%s", (_, reason, isCut) => {
    hello("n1");
    give({ type: "close", member: "n1", incarnation: life, isCut });
    pass(1_400);
    expect(observer.seen.at(-1)).toMatchObject({ to: "down", reason });
  });

  test("a refused connection makes it down within a second", () => {
    hello("n1");
    close();
    give({ type: "refused", member: "n1", incarnation: life });
    pass(600);
    expect(observer.seen.at(-1)).toMatchObject({ to: "down", reason: "refused" });
  });

  test("the only server needs no second witness", () => {
    observer.view = createMembership(
      { self: "s1", servers: ["s1"], timing: defaultMembershipTiming },
      observer.now,
    );
    hello("n1");
    close();
    pass(600);
    expect(state("n1")).toBe("down");
  });

  test("a reconnect in time clears it", () => {
    hello("n1");
    close();
    pass(500);
    hello("n1");
    pass(2_000, ["n1"]);
    expect(state("n1")).toBe("alive");
    expect(observer.seen.some(({ to }) => to === "down")).toBe(false);
  });

  test("a member that another server goes on hearing is not down", () => {
    hello("n1");
    close();
    for (let round = 0; round < 20; round += 1) {
      pass(500);
      reported("n1", { heardMsAgo: 100 });
    }
    expect(observer.seen.some(({ to }) => to === "down")).toBe(false);
    expect(state("n1")).toBe("alive");
  });
});

describe("an observer that is slow or stopped", () => {
  test("an observer that did not run does not count the silence meanwhile", () => {
    hello("n1");
    observer.now += 30_000;
    give({ type: "tick" });
    expect(state("n1")).toBe("alive");
  });

  test("heartbeats that were buffered while it was stopped are not passed on as new", () => {
    const heardMsAgo = (): unknown => observations(observer.view, observer.now)[0]?.heardMsAgo;
    const heartbeat = { type: "heartbeat", member: "n1", incarnation: life } as const;
    hello("n1");
    observer.now += 30_000;
    give(heartbeat);
    pass(100);
    give(heartbeat);
    expect(heardMsAgo()).toBe(30_100);
    pass(1_900, ["n1"]);
    expect(heardMsAgo()).toBe(0);
    expect(observer.seen.map(({ to }) => to)).toEqual(["alive"]);
  });

  test("a member that is down stays down when the observer resumes", () => {
    hello("n1");
    pass(5_000);
    observer.now += 2_000;
    give({ type: "tick" });
    reported("n1", { state: "down", reason: "silence", heardMsAgo: 7_000 });
    expect(state("n1")).toBe("down");
  });

  test("an observer that has just started does not call a dead member alive", () => {
    reported("n1", { state: "down", reason: "silence", heardMsAgo: 60_000 });
    expect(state("n1")).toBe("suspect");
    reportedBy("s3", "n1", { heardMsAgo: 100 });
    expect(state("n1")).toBe("alive");
  });

  test("an observer that begins to lag keeps a member suspect until a new heartbeat", () => {
    hello("n1");
    pass(3_050);
    expect(state("n1")).toBe("suspect");
    give({ type: "tick", loopLagMs: 2_000 });
    reported("n1", { heardMsAgo: 1_500 });
    expect(state("n1")).toBe("suspect");
    reported("n1", { heardMsAgo: 200 });
    expect(state("n1")).toBe("alive");
  });

  test("an observer that lags waits twice as long, for silence and for a closed connection", () => {
    const lagging = (ms: number): void => {
      for (const end = observer.now + ms; observer.now < end; ) {
        observer.now += tickMs;
        give({ type: "tick", loopLagMs: 300 });
      }
    };
    hello("silent");
    lagging(5_950);
    expect(state("silent")).toBe("alive");
    lagging(50);
    expect(state("silent")).toBe("suspect");
    lagging(2_650);
    expect(state("silent")).toBe("suspect");
    lagging(50);
    expect(state("silent")).toBe("down");
    hello("closed");
    give({ type: "close", member: "closed", incarnation: life });
    lagging(2_650);
    expect(state("closed")).toBe("suspect");
    lagging(50);
    expect(state("closed")).toBe("down");
  });

  test("an observer that did not run after a close starts its wait again", () => {
    hello("n1");
    give({ type: "close", member: "n1", incarnation: life });
    observer.now += 30_000;
    give({ type: "tick" });
    expect(state("n1")).toBe("suspect");
  });
});

describe("a connection that closed", () => {
  const closedAt = observer.now;
  const member: Member = {
    id: "n1",
    role: "agent",
    incarnation: life,
    homes: ["s1", "s2", "s3"],
    state: "suspect",
    reason: "close",
    decidedBy: "s1",
    since: closedAt,
    linked: false,
    lastHeardAt: closedAt,
    relayedAt: Number.NEGATIVE_INFINITY,
    closes: new Map([["s1", closedAt]]),
    closedByHost: true,
    refused: false,
  };
  const after = (ms: number, change: Partial<Member>): unknown => {
    const listening = { since: closedAt - 60_000, stretch: 1 };
    return judge({ ...member, ...change }, defaultSuspicionTiming, listening, closedAt + ms);
  };

  test("counts until another server hears the member at least 200 ms later", () => {
    expect(after(300, { relayedAt: closedAt + 199 })).toEqual({ state: "suspect", reason: "close" });
    expect(after(300, { relayedAt: closedAt + 200 })).toEqual({ state: "alive", reason: "relayed" });
  });

  test("does not count while another connection is open", () => {
    expect(after(300, { linked: true })).toEqual({ state: "alive", reason: "heard" });
  });

  test("counts from the newest close", () => {
    const closes = new Map([
      ["s1", closedAt],
      ["s2", closedAt + 500],
    ]);
    expect(after(1_099, { closes })).toMatchObject({ state: "suspect" });
    expect(after(1_100, { closes })).toMatchObject({ state: "down" });
  });
});
