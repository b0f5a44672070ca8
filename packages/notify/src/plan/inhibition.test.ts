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

it.each<[string, Partial<Alert>, string[]]>([
  ["is a pending warning", { state: "pending", severity: "warning" }, ["new child"]],
  ["may become an outage", { kind: "many_nodes_silent", node: null, severity: "warning" }, []],
])("a critical alert waits only for a parent that can be critical, when it %s", (_, fields, expected) => {
  const leader = new Leader();
  leader.rules = { ...slackRules, severity: "critical" };
  leader.fire({ ...parent, ...fields }, child);
  leader.run(10);
  expect(leader.listed()).toEqual(expected);
});

it.each<[string, Partial<Alert>]>([
  ["node's outage", {}],
  ["shared incident", { kind: "shared_fault", subject: "gpu_overheating@rack=r1", node: null }],
])("a %s that was delivered as a warning does not cover a critical alert", (_, fields) => {
  const leader = new Leader();
  leader.fire({ ...parent, ...fields, severity: "warning" });
  leader.run(10);
  leader.fire(child);
  leader.run(10);
  expect(leader.listed()).toEqual(["new parent", "new child"]);
});

it("a silenced parent covers nothing in a cluster whose only receiver is an Alertmanager", () => {
  const leader = new Leader();
  leader.receivers = [];
  leader.handled = new Set(["parent"]);
  leader.fire(parent, child);
  leader.run(10);
  expect(leader.alerts.filter(({ notification }) => notification !== null)).toMatchObject([{ id: "child" }]);
});

it("a rack outage covers the components of its silenced nodes", () => {
  const leader = new Leader();
  leader.handled = new Set(["parent"]);
  const rack = alert(null, { id: "rack", kind: "nodes_down_together", subject: "nodes:a" });
  leader.fire(rack, { ...parent, explainedBy: "rack" }, child);
  leader.run(100);
  expect(leader.listed()).toEqual(["new rack"]);
});

it("a hang is notified once its cause is no longer the fault in its group", () => {
  const leader = new Leader();
  leader.sharesCause = true;
  leader.fire(alert("a", { id: "gpu" }));
  leader.run(100);
  leader.fire(alert(null, { id: "hang", kind: "job_stuck", subject: "job:slurm:7" }));
  leader.run(100);
  leader.sharesCause = false;
  leader.run(2);
  expect(leader.listed()).toEqual(["new gpu", "grown hang,gpu"]);
});

it("a hang that its node fault covered is not notified when the job exits", () => {
  const leader = new Leader();
  leader.sharesCause = true;
  leader.fire(alert("a", { id: "gpu" }));
  leader.run(100);
  leader.fire(alert(null, { id: "hang", kind: "job_stuck", subject: "job:slurm:7" }));
  leader.run(400);
  leader.sharesCause = false;
  leader.change("hang", { goneSeconds: 0 });
  leader.run(20);
  expect(leader.listed()).toEqual(["new gpu"]);
});
