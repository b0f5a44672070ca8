import type { Notification, ReceiverRow, ReceiverTest } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { ReceiverNews } from "./receiver-news.ts";
import { completeReceiver } from "./settings.ts";

const wall = 1_000_000;
const slack = (target: string) => [
  completeReceiver({ type: "slack", target: `https://example.org/${target}` }),
];
const tested = (ok: boolean) =>
  ({
    receiver: "slack",
    ok,
    answer: ok ? "200" : "it returned 404",
    advice: "Check the address or key.",
  }) as ReceiverTest;
/** Its message went out so many seconds ago. */
const message = (ago: number, state = "told") =>
  [
    { ageSeconds: 500, deliveries: [{ receiver: "slack", state, at: 500 - ago }] },
  ] as unknown as Notification[];

function setUp(getsList = false) {
  const news = new ReceiverNews();
  news.setReceivers(slack("a"), 0);
  const at = (now: number, works: boolean | null = null): Partial<ReceiverRow> =>
    news.stateOf({ name: "slack", getsList }, { works, answer: "" }, now, wall + now);
  return { news, at };
}

it("knows nothing before a message or a test was taken, and then remembers when that was", () => {
  const { news, at } = setUp();
  news.takeMessages(message(5, "sending"), 100);
  expect(at(100)).toEqual({ state: "unknown", answer: "" });
  news.takeMessages(message(30), 100);
  news.takeMessages(message(60), 100);
  news.takeMessages([], 5000);
  expect(at(5000)).toMatchObject({ state: "works", lastMessageAt: wall + 70 });
});

it("lets a failed test count until something newer is taken", () => {
  const { news, at } = setUp();
  news.takeTest(tested(false), 100);
  news.takeMessages(message(30), 101);
  expect(at(900, true)).toMatchObject({ state: "fails", advice: expect.stringContaining("address or key") });
  news.takeMessages(message(1), 901);
  expect(at(901).state).toBe("works");
});

it("does not let a good test hide that the leader's messages fail", () => {
  const { news, at } = setUp();
  news.takeTest(tested(true), 100);
  expect([at(100).state, at(100, false).state]).toEqual(["works", "fails"]);
});

it("lets the leader's next call outdate a failed test of a receiver that gets no messages", () => {
  const { news, at } = setUp(true);
  news.takeTest(tested(false), 100);
  expect([at(130, true).state, at(170, true).state, at(170).state]).toEqual(["fails", "works", "fails"]);
});

it("says nothing of a new target because of the old one", () => {
  const { news, at } = setUp();
  news.takeTest(tested(true), 50);
  news.setReceivers(slack("a"), 60);
  expect(at(60).state).toBe("works");
  news.setReceivers(slack("b"), 100);
  news.takeMessages(message(30), 101);
  expect(at(101).state).toBe("unknown");
});
