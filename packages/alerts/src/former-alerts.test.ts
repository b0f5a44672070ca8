import {
  applyProposal,
  type OperatorDecisions,
  proposalText,
  readDecisions,
} from "@ringrift/decisions/internal";
import type { Alert } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { openAlert } from "./alert-step.ts";
import { fault } from "./alerts.test.kit.ts";
import { FormerAlerts } from "./former-alerts.ts";

const alert = (id: string, fields: Partial<Alert> = {}): Alert => ({
  ...openAlert({ id, node: "gpu-1", returns: 0 }, fault("gpu_lost"), 100_000),
  ...fields,
});
const [before, now] = ["aaaaaaaaaa", "bbbbbbbbbb"];
const ofAna = { type: "acknowledge", by: "ana", reason: "on it", at: 200 } as const;
const acknowledged = (...alerts: string[]): OperatorDecisions =>
  readDecisions(applyProposal("", proposalText({ ...ofAna, alerts })));

it("an acknowledgement moves to its fault's new alert ID, even after the leader has removed it", () => {
  const former = new FormerAlerts([alert(before)]);
  expect(former.next(acknowledged(before), [])).toBeNull();
  expect(former.next(acknowledged(), [alert(now)])).toEqual({ ...ofAna, alerts: [now] });
});

it("it moves only once, so that an operator can remove it", () => {
  const former = new FormerAlerts([alert(before)]);
  expect(former.next(acknowledged(before, now), [alert(now)])).toBeNull();
  expect(former.next(acknowledged(before), [alert(now)])).toBeNull();
});

it.each<[string, readonly Alert[]]>([
  ["an alert that kept its id", [alert(before)]],
  ["a fault that began later", [alert(now, { since: 201 })]],
  ["a fault that came back", [alert(before, { state: "resolved" }), alert(now)]],
  ["another node", [alert(now, { node: "gpu-2" })]],
  ["more GPUs", [alert(now, { parts: 2 })]],
])("it does not move to %s", (_, alerts) => {
  expect(new FormerAlerts([alert(before)]).next(acknowledged(before), alerts)).toBeNull();
});
