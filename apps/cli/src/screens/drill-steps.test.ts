import type { AlertRow } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { drillSteps } from "./drill-steps.ts";

const pending = { id: "k3f9", state: "pending", severity: "critical", silenced: null } as AlertRow;
const firing: AlertRow = { ...pending, state: "firing" };
const resolved: AlertRow = { ...pending, state: "resolved" };

it("Each step of a drill is told once, also where several came at the same time", () => {
  expect(drillSteps(null, pending)).toEqual([expect.stringContaining("The leader has the fault")]);
  expect(drillSteps(pending, pending)).toEqual([]);
  expect(drillSteps(pending, firing)).toEqual(["The leader has the alert k3f9 (critical)."]);
  expect(drillSteps(firing, firing)).toEqual([]);
  expect(drillSteps(firing, resolved)[0]).toBe("The drill is over, and the alert is resolved.");
  expect(drillSteps(null, resolved)).toHaveLength(3);
});

it("A silence that would keep a real alert quiet is named", () => {
  const silenced = { id: "4fa1" } as NonNullable<AlertRow["silenced"]>;
  expect(drillSteps(pending, { ...firing, silenced })[1]).toContain("silence 4fa1");
});

it("People see who was told, and that nobody was", () => {
  const told = [
    { receiver: "slack", at: 1, state: "told" },
    { receiver: "mail", at: 1, state: "sending" },
  ] as const;
  expect(drillSteps(firing, { ...firing, told })).toEqual(["slack took the message."]);
  expect(drillSteps({ ...firing, told }, { ...firing, told })).toEqual([]);
  expect(drillSteps({ ...firing, told }, { ...resolved, told })[1]).toContain("it is over in 2 minutes");
  expect(drillSteps(firing, resolved)[1]).toMatch(/^No message was sent\. .*ringrift notify$/);
});
