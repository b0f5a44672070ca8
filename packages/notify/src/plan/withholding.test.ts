import { type Alert, createFault } from "@ringrift/protocol";
import type { GroupMember } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { notification } from "../notification.test.kit.ts";
import { listedMembers } from "./due-message.ts";
import { newMember } from "./notification-log.ts";
import { withWithholding } from "./withholding.ts";

it("keeps the log within its stored limit when a withdrawn correction names a removed receiver", () => {
  const fault = { ...createFault("gpu_lost", "gpu:0", "GPU 0 is lost"), id: "a", node: "gpu-1" };
  const alert = { ...fault, state: "firing", automation: { isHandling: true, text: "" } } as Alert;
  const sent: GroupMember["sent"] = Array.from({ length: 20 }, (_, index) => [`receiver-${index}`, 1]);
  const member: GroupMember = {
    ...newMember(fault),
    sent,
    promisedTo: [["removed", 0]],
    escalation: "Paused.",
  };
  expect(withWithholding(member, alert, { alerts: [alert] }).sent).toEqual(sent);
});

it("resolves an alert for a receiver that got it before it began to wait for automation", () => {
  const fault = { ...createFault("gpu_lost", "gpu:0", "GPU 0 is lost"), id: "a", node: "gpu-1" };
  const automation = { isHandling: true, text: "" };
  const alert = { ...fault, state: "firing", ageSeconds: 10, automation } as Alert;
  const deadlines = new Map([
    ["pager", 600],
    ["other", 600],
  ]);
  const member = withWithholding({ ...newMember(fault), sent: [["pager", 1]] }, alert, {
    alerts: [alert],
    deadlines,
  });
  const over = notification({ isOver: true, members: [{ ...member, state: "resolved" }] });
  expect(listedMembers(over, "pager", "over")).toMatchObject([{ id: "a" }]);
  expect(listedMembers(over, "other", "over")).toEqual([]);
});
