import type { ReceiverRow } from "@ringrift/protocol";
import type { ReceiverList } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { newReceiverText, receiversScreen, receiverTestText } from "./receivers-screen.ts";

const slack: ReceiverRow = {
  name: "slack",
  title: "Slack",
  type: "slack",
  target: "https://hooks.slack.com/…",
  severity: "warning",
  remindSeconds: 14_400,
  quiet: "22:00-07:00",
  timeZone: "Europe/Berlin",
  besideAlertmanager: false,
  state: "works",
  answer: "200 ok",
  waiting: 0,
};

function list(...receivers: readonly ReceiverRow[]): ReceiverList {
  return {
    schema: "ringrift.receivers/1" as const,
    receivers,
    headline: { tone: "ok", title: "", text: "" },
    timestamp: 0,
  };
}

it("The list of receivers says who gets what, and which ones fail", () => {
  const night: ReceiverRow = {
    ...slack,
    name: "night",
    type: "pagerduty",
    severity: "critical",
    remindSeconds: null,
    state: "fails",
    answer: "events.pagerduty.com answered 400 invalid key",
    advice: "Get a new key.",
    waiting: 2,
  };
  const screen = receiversScreen(list(slack, night));
  expect(screen).toContain("● working");
  expect(screen).toContain(
    "critical alerts and warnings, quiet hours 22:00-07:00 Europe/Berlin, reminders every 4 h",
  );
  expect(screen).toContain("■ failing, 2 notifications queued");
  expect(screen).toMatch(/\n\nnight: events.pagerduty.com answered 400 invalid key\nGet a new key\.$/);
});

it("Without a receiver, the list says how to add one", () => {
  expect(receiversScreen(list())).toMatch(
    /^No notification receivers configured\. To add one:\n {2}ringrift notify add slack URL/,
  );
});

it("A new receiver that Alertmanager replaces is said to be off", () => {
  expect(newReceiverText(list({ ...slack, state: "off" }))).toContain(
    "To use both, add --beside-alertmanager --replace.",
  );
});

it("A test message shows what the receiver answered, without its control characters", () => {
  const test = {
    schema: "ringrift.receiver-test/1" as const,
    receiver: "slack",
    sender: "coord-1",
    milliseconds: 12,
  };
  expect(receiverTestText({ ...test, ok: true, answer: "200 ok" })).toBe(
    "● Test notification delivered to slack in 12 ms: 200 ok. Sent by coord-1.",
  );
  expect(receiverTestText({ ...test, ok: false, answer: "404 \u001b[2Jgone" })).toMatch(
    /^■ Test notification to slack failed: 404 \P{Cc}*gone\. Sent by coord-1\.$/u,
  );
});

it.each([
  [undefined, /^Receiver slack saved: .*\nTo test/],
  [{ hasNewTarget: false }, /^Receiver slack updated: .*\nTo test/],
  [{ hasNewTarget: true }, /^Receiver slack replaced: .*\nIts previous target gets no further notifications/],
])("Adding a receiver says what it replaced: %j", (replaced, text) => {
  expect(newReceiverText({ ...list(slack), replaced })).toMatch(text);
});
