import { type Alert, createFault, type Notification } from "@ringrift/protocol";
import { advise, notificationSchema } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { dueMessage } from "./due-message.ts";
import { stepNotifications } from "./step-notifications.ts";

const hangOf = (id: string): Alert => ({
  ...createFault("job_stuck", `job:kubernetes:ml/${id}`, "the job is stuck"),
  id: id.slice(0, 8),
  node: null,
  state: "firing",
  since: 0,
  ageSeconds: 60,
  presentSeconds: 60,
  goneSeconds: null,
  returns: 0,
  explainedBy: null,
  told: true,
  notification: null,
});

function notificationOf(alerts: readonly Alert[]): Notification {
  const facts = { alerts, handled: () => new Set<string>(), receivers: [], sharesCause: () => true };
  return notificationSchema.parse(stepNotifications([], facts, 0).notifications[0]);
}

it("the first message about a hang waits 5 s for further jobs", () => {
  const rules = {
    name: "a",
    severity: "warning",
    remindSeconds: null,
    isQuiet: false,
    timeZone: null,
  } as const;
  const dueAfter = (ageSeconds: number) =>
    dueMessage({ ...notificationOf([hangOf("a")]), ageSeconds }, rules, () => false);
  expect([dueAfter(4), dueAfter(5)]).toEqual([null, "new"]);
});

it("a notification of many jobs with long names remains valid for the other servers", () => {
  const alerts = Array.from({ length: 50 }, (_, index) => hangOf(`${index}${"x".repeat(150)}`));
  expect(notificationOf(alerts).summary).toMatch(/^50 jobs stalled/);
});

it("a notification of hung jobs has the remedy of the node fault that blocks them", () => {
  const remedy = [advise.drain(), advise.reboot()];
  const fault = createFault("nvlink_down", "gpu:0000:3b:00.0", "NVLink down", { remedy, xid: 74 });
  const cause = { ...hangOf("cause"), ...fault, node: "gpu-1" };
  expect(notificationOf([hangOf("a"), cause])).toMatchObject({ remedy, drainAdvice: "drain", xid: 74 });
  expect(notificationOf([hangOf("a"), hangOf("b")]).remedy).toMatchObject([
    { command: "ringrift jobs --bad" },
  ]);
});
