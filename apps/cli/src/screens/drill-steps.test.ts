import type { AlertRow, ReceiverRow } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { drillOutcome, drillSteps, withEarlierMessages } from "./drill-steps.ts";

const pending = { id: "k3f9", state: "pending", severity: "critical", silenced: null } as AlertRow;
const firing: AlertRow = { ...pending, state: "firing" };
const resolved: AlertRow = { ...pending, state: "resolved" };

it("Each step of a drill is told once, also where several came at the same time", () => {
  expect(drillSteps(null, pending)).toEqual([expect.stringContaining("The leader received the fault")]);
  expect(drillSteps(pending, pending)).toEqual([]);
  expect(drillSteps(pending, firing)).toEqual(["Alert k3f9 is firing (critical)."]);
  expect(drillSteps(firing, firing)).toEqual([]);
  expect(drillSteps(firing, resolved)[0]).toBe("The drill finished and the alert is resolved.");
  expect(drillSteps(null, resolved)).toHaveLength(2);
});

it("A silence that would keep a real alert quiet is named", () => {
  const silenced = { id: "4fa1" } as NonNullable<AlertRow["silenced"]>;
  expect(drillSteps(pending, { ...firing, silenced })[1]).toContain("silence 4fa1");
});

it("People see who was told", () => {
  const told = [
    { receiver: "slack", at: 1, state: "told" },
    { receiver: "mail", at: 1, state: "sending" },
  ] as const;
  expect(drillSteps(firing, { ...firing, told })).toEqual(["Notification delivered to slack."]);
  expect(drillSteps({ ...firing, told }, { ...firing, told })).toEqual([]);
});

const receiver = (name: string, state: ReceiverRow["state"], type = name): ReceiverRow =>
  ({ name, type, state, answer: state === "fails" ? "404 Not Found" : "" }) as ReceiverRow;
const over: AlertRow = { ...resolved, acknowledged: null };
const silence = { id: "4fa1" } as NonNullable<AlertRow["silenced"]>;

it.each([
  ["No receivers are configured.", over, [receiver("heartbeat", "works")]],
  ["Delivery to slack failed: 404 Not Found.", over, [receiver("slack", "fails")]],
  [
    "Delivery to mail is unconfirmed.",
    { ...over, told: [{ receiver: "mail", at: 1, state: "sending" }] },
    [receiver("mail", "unknown")],
  ],
  ["Silence 4fa1 matches the drill.", { ...over, silenced: silence }, [receiver("slack", "works")]],
  [
    "Delivery to alertmanager failed: 404 Not Found.",
    over,
    [receiver("alertmanager", "fails"), receiver("slack", "off")],
  ],
] as const)("A drill without a message says why: %s", (why, alert, receivers) => {
  expect(drillOutcome(alert, receivers)).toMatchObject({
    hasArrived: false,
    text: `No notification was delivered. ${why}`,
  });
});

it("A drill has arrived once one receiver has it, and names those that fail", () => {
  const told = [{ receiver: "slack", at: 1, state: "told" }] as const;
  expect(
    drillOutcome({ ...over, told }, [receiver("slack", "works"), receiver("mail", "fails")]),
  ).toMatchObject({
    hasArrived: true,
    text: expect.stringMatching(/^Delivery to mail failed: 404 Not Found\. A resolved/),
  });
  expect(drillOutcome(over, [receiver("alertmanager", "works")]).hasArrived).toBe(true);
});

it("A message that was seen to arrive counts, though the servers no longer list it at the end", () => {
  const before: AlertRow = { ...firing, told: [{ receiver: "slack", at: 1, state: "told" }] };
  expect(drillOutcome(withEarlierMessages(before, over), [receiver("slack", "works")]).hasArrived).toBe(true);
  expect(withEarlierMessages(before, before)).toEqual(before);
  expect(withEarlierMessages(null, over)).toEqual(over);
});
