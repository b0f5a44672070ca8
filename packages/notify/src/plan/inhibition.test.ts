import type { Alert } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { alert, slackRules } from "../notification.test.kit.ts";
import { dueMessage } from "./due-message.ts";
import { Leader } from "./leader.test.kit.ts";

const parent = alert("a", { id: "parent", kind: "node_down", subject: "node" });
const child = alert("a", { id: "child", explainedBy: "parent" });

it.each<[string, Partial<Alert>, string[], string[]]>([
  ["is critical", {}, [], ["new parent"]],
  ["is a warning", { severity: "warning" }, [], ["new child"]],
  ["is about to fire", { state: "pending", presentSeconds: 59 }, [], []],
  ["stays pending", { state: "pending", presentSeconds: 60 }, [], ["new child"]],
  ["was silenced from the start", {}, ["parent"], ["new child"]],
  ["has cleared", { goneSeconds: 0 }, [], ["new child"]],
])("a critical-only receiver, when the parent of a critical alert %s", (_, fields, muted, expected) => {
  const leader = new Leader();
  leader.rules = { ...slackRules, severity: "critical" };
  leader.handled = new Set(muted);
  leader.fire({ ...parent, ...fields }, child);
  leader.run(100);
  expect(leader.listed()).toEqual(expected);
});

it("a silenced parent covers its children only for the receivers that got it", () => {
  const leader = new Leader();
  leader.fire(parent, child);
  leader.run(10);
  leader.handled = new Set(["parent"]);
  leader.run(100);
  expect(leader.notifications).toHaveLength(1);
  leader.receivers = ["slack", "late"];
  leader.run(100);
  expect(leader.listed()).toEqual(["new parent"]);
  const late = { ...slackRules, name: "late" };
  expect(leader.notifications.map((item) => dueMessage(item, late, () => false))).toEqual([null, "new"]);
});

it("a job that a lost GPU blocks is notified only if it outlasts that fault", () => {
  const leader = new Leader();
  leader.sharesCause = true;
  leader.fire(alert("a", { id: "gpu" }));
  leader.run(100);
  leader.fire(alert(null, { id: "hang", kind: "job_stuck", subject: "job:slurm:7" }));
  leader.run(400);
  expect(leader.listed()).toEqual(["new gpu"]);
  leader.resolve(({ id }) => id === "gpu");
  leader.run(2);
  expect(leader.listed()).toEqual(["new gpu", "grown hang"]);
});
