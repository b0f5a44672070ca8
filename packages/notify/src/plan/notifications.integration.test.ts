import type { Alert } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { alert, slackRules } from "../notification.test.kit.ts";
import { maxNotifications } from "./grouping.ts";
import { Leader } from "./leader.test.kit.ts";

const hour = 3600;

describe("what people are told", () => {
  it("is one message, a reminder every 4 hours, and the end", () => {
    const leader = new Leader();
    leader.run(1, () => leader.fire(alert("gpu-03")));
    leader.run(9 * hour);
    leader.resolve();
    leader.run(hour);
    expect(leader.messages).toEqual([
      "2 new critical gpu-03 1",
      `${2 + 4 * hour} reminder critical gpu-03 1`,
      `${2 + 8 * hour} reminder critical gpu-03 1`,
      `${1 + 9 * hour + 120} over critical gpu-03 1`,
    ]);
    expect(leader.notifications).toEqual([]);
  });

  it("is a message for each cause, where GPUs of several nodes are lost in different ways", () => {
    const leader = new Leader();
    const lost = (node: string, summary: string) =>
      alert(node, { id: node, kind: "gpu_lost", subject: "gpu:0000:3b:00.0", summary });
    leader.run(1, () =>
      leader.fire(
        lost("gpu-1", "GPU 5 is lost"),
        lost("gpu-2", "8 of 8 GPUs fell off the bus (Xid 79)"),
        lost("gpu-3", "8 of 8 GPUs fell off the bus (Xid 79)"),
      ),
    );
    leader.run(60);
    expect(leader.notifications.map(({ names }) => names)).toEqual([["gpu-1"], ["gpu-2", "gpu-3"]]);
  });

  it("is one message for a fault of 2,000 nodes, with the count and five names", () => {
    const leader = new Leader();
    leader.run(20, (second) => {
      for (let index = 0; index < 100; index += 1)
        leader.fire(
          alert(`gpu-${second * 100 + index}`, { id: `a${second * 100 + index}`, kind: "port_down" }),
        );
    });
    leader.run(600);
    expect(leader.notifications).toMatchObject([{ names: { length: 5 } }]);
    leader.resolve();
    leader.run(700);
    expect(leader.messages).toHaveLength(2);
    expect(leader.messages[0]).toMatch(/ new critical gpu-\d+ 2000$/);
  });

  it("names the nodes that join later once, not one by one", () => {
    const leader = new Leader();
    leader.run(40, (second) => {
      if (second % 10 === 0)
        leader.fire(alert(`gpu-${second}`, { kind: "port_down", subject: "port:mlx5_0" }));
    });
    leader.run(hour);
    expect(leader.messages).toEqual(["2 new critical gpu-0 1", "62 grown critical gpu-10 4"]);
  });

  it("is one notification for a node while less than a minute passes from one of its alerts to the next", () => {
    const leader = new Leader();
    const kinds = new Map([0, 50, 100, 161].map((second) => [second, `custom:${second}`]));
    leader.run(200, (second) => {
      const kind = kinds.get(second);
      if (kind !== undefined) leader.fire(alert("gpu-1", { id: `n${second}`, kind }));
    });
    expect(leader.messages).toEqual([
      "2 new critical gpu-1 1",
      "62 grown critical gpu-1 1",
      "122 grown critical gpu-1 1",
      "163 new critical gpu-1 1",
    ]);
    expect(leader.notifications).toMatchObject([
      { names: ["gpu-1"], lastedSeconds: 200 },
      { names: ["gpu-1"], lastedSeconds: 39 },
    ]);
  });

  it("does not mix faults that have nothing in common", () => {
    const leader = new Leader();
    leader.run(1, () =>
      leader.fire(alert("gpu-1"), alert("gpu-2", { kind: "disk_full", subject: "mount:/" })),
    );
    leader.run(10);
    expect(leader.messages).toHaveLength(2);
  });

  it("is over when the critical fault is, though a warning of the node stays", () => {
    const leader = new Leader();
    const warning = alert("gpu-1", { severity: "warning", kind: "overloaded", subject: "node", id: "w" });
    leader.run(2, (second) => second === 0 && leader.fire(alert("gpu-1"), warning));
    leader.resolve(({ severity }) => severity === "critical");
    leader.run(200);
    expect(leader.messages.map((text) => text.replace(/^\d+ /, ""))).toEqual([
      "new critical gpu-1 1",
      "new warning gpu-1 1",
      "over critical gpu-1 1",
    ]);
  });

  it("is said at once when it has become critical", () => {
    const leader = new Leader();
    leader.run(1, () => leader.fire(alert("gpu-1", { severity: "warning" })));
    leader.run(9);
    leader.alerts = leader.alerts.map((item) => ({ ...item, severity: "critical" }));
    leader.run(10);
    expect(leader.messages).toEqual(["2 new warning gpu-1 1", "11 grown critical gpu-1 1"]);
  });

  it("leaves out what an operator silenced, and tells it once when the silence ends first", () => {
    const leader = new Leader();
    const silenced = alert("gpu-1");
    leader.handled = new Set([silenced.id]);
    leader.run(1, () => leader.fire(silenced));
    leader.run(hour);
    expect(leader.messages).toEqual([]);
    leader.handled = new Set();
    leader.run(hour);
    expect(leader.messages).toHaveLength(1);
  });

  it("needs no reminder of an alert that somebody acknowledged, and says when it is over", () => {
    const leader = new Leader();
    const known = alert("gpu-1");
    leader.run(2, (second) => second === 0 && leader.fire(known));
    leader.handled = new Set([known.id]);
    leader.run(10 * hour);
    leader.resolve();
    leader.run(200);
    expect(leader.messages.map((text) => text.split(" ")[1])).toEqual(["new", "over"]);
  });

  it("lets warnings wait until the quiet hours are over, and critical alerts never", () => {
    const leader = new Leader();
    leader.rules = { ...slackRules, isQuiet: true };
    const [brief, long] = [alert("gpu-1"), alert("gpu-2")].map((item, index) => ({
      ...item,
      severity: "warning" as const,
      kind: `disk_${index}`,
    }));
    if (brief === undefined || long === undefined) throw new Error("no alerts");
    leader.run(1, () => leader.fire(brief, long, alert("gpu-3")));
    leader.run(hour);
    leader.resolve(({ node }) => node === "gpu-1");
    leader.run(hour);
    leader.rules = slackRules;
    leader.run(hour);
    expect(leader.messages.map((text) => text.replace(/^\d+ /, ""))).toEqual([
      "new critical gpu-3 1",
      "new warning gpu-2 1",
    ]);
  });

  it("comes once after a receiver was away for 20 minutes, first that it began and then that it is over", () => {
    const leader = new Leader();
    leader.isReached = false;
    leader.run(1, () =>
      leader.fire(alert("gpu-1"), alert("gpu-2", { kind: "disk_full", subject: "mount:/" })),
    );
    leader.run(300);
    leader.resolve(({ node }) => node === "gpu-1");
    leader.run(900);
    leader.isReached = true;
    leader.run(hour);
    expect(leader.messages.map((text) => text.replace(/^\d+ /, ""))).toEqual([
      "new critical gpu-1 1",
      "new critical gpu-2 1",
      "over critical gpu-1 1",
    ]);
  });

  it("has an end also when the alert is forgotten before the receiver is back", () => {
    const leader = new Leader();
    leader.run(3, (second) => second === 0 && leader.fire(alert("gpu-1")));
    leader.isReached = false;
    leader.resolve();
    leader.run(2 * hour);
    expect(leader.alerts).toEqual([]);
    leader.isReached = true;
    leader.run(5);
    expect(leader.messages.map((text) => text.split(" ")[1])).toEqual(["new", "over"]);
  });

  it("is told anew when faults are back soon after their end, as one message again, though somebody took care of them", () => {
    const leader = new Leader();
    const ports = (returns: number): Alert[] =>
      [1, 2, 3].map((port) =>
        alert("gpu-1", { kind: "port_down", subject: `port:${port}`, id: `p${port}${returns}`, returns }),
      );
    leader.run(3, (second) => second === 0 && leader.fire(...ports(0)));
    leader.handled = new Set(leader.alerts.map(({ id }) => id));
    leader.resolve(({ subject }) => subject !== "port:3");
    leader.run(19);
    const [first, second] = ports(1).map((port) => ({ ...port, ageSeconds: 10 }));
    if (first === undefined || second === undefined) throw new Error("no alerts");
    leader.alerts = leader.alerts.filter(({ state }) => state === "firing");
    leader.run(5, (passed) => {
      if (passed === 0) leader.fire(first);
      if (passed === 4) leader.fire(second);
    });
    leader.run(10);
    expect(leader.messages).toEqual(["2 new critical gpu-1 1", "24 new critical gpu-1 1"]);
    leader.resolve();
    leader.run(200);
    expect(leader.messages.slice(2).map((text) => text.split(" ")[1])).toEqual(["over", "over"]);
  });

  it("leaves out what follows from another alert", () => {
    const leader = new Leader();
    leader.run(1, () => leader.fire(alert("gpu-1", { kind: "node_down", subject: "node" })));
    leader.fire(
      alert("gpu-1", { id: "part", explainedBy: "kgpu100000" }),
      alert("gpu-2", { severity: "info" }),
    );
    leader.run(100);
    expect(leader.messages).toEqual(["2 new critical gpu-1 1"]);
    expect(leader.alerts.map(({ notification }) => notification !== null)).toEqual([true, false, false]);
  });

  it("keeps the words that people know until the end, though a later check says it otherwise", () => {
    const leader = new Leader();
    leader.run(3, (second) => second === 0 && leader.fire(alert("gpu-1")));
    leader.alerts = leader.alerts.map((item) => ({
      ...item,
      summary: "GPU 5 is lost",
      evidence: "nvidia-smi",
    }));
    leader.run(3);
    expect(leader.notifications).toMatchObject([
      { summary: "GPU 5 fell off the bus (Xid 79)", evidence: expect.stringContaining("Xid"), nodes: 1 },
    ]);
  });

  it("does not begin anew when a reminder does not arrive", () => {
    const leader = new Leader();
    leader.run(3, (second) => second === 0 && leader.fire(alert("gpu-1", { kind: "port_down" })));
    leader.isReached = false;
    leader.run(4 * hour);
    expect(leader.notifications[0]?.deliveries).toMatchObject([{ state: "updating", nodes: 1 }]);
    leader.isReached = true;
    leader.run(2);
    expect(leader.messages.map((text) => text.split(" ")[1])).toEqual(["new", "reminder"]);
  });

  it("gives way to new alerts when a receiver has been away for too many", () => {
    const leader = new Leader();
    leader.isReached = false;
    const fire = (second: number): void =>
      leader.fire(alert(`gpu-${second}`, { id: `c${second}`, kind: `custom:${second}`, subject: "node" }));
    for (let index = 0; index < maxNotifications; index += 1) fire(index);
    leader.run(5);
    leader.resolve();
    leader.step(700);
    expect(leader.notifications.filter(({ isOver }) => isOver)).toHaveLength(maxNotifications);
    leader.run(1, () => fire(9999));
    expect(leader.notifications).toHaveLength(maxNotifications);
    expect(leader.notifications.at(-1)).toMatchObject({ id: "c9999", isOver: false });
    expect(leader.dropped).toBe(1);
  });

  it("stays bounded, and loses nobody", () => {
    const leader = new Leader();
    for (let index = 0; index < maxNotifications + 50; index += 1)
      leader.fire(alert(`gpu-${index}`, { id: `b${index}`, kind: `custom:${index}`, subject: "node" }));
    leader.run(10);
    expect(leader.notifications).toHaveLength(maxNotifications);
    const told = new Set(leader.notifications.map(({ id }) => id));
    expect(leader.alerts.every(({ notification }) => told.has(notification ?? ""))).toBe(true);
  });
});

it("Each drill is told, and so is a real fault of its node right after it", () => {
  const leader = new Leader();
  const drill = (id: string): Alert => ({ ...alert("gpu-03"), id, kind: "drill", subject: `drill:${id}` });
  leader.run(20, (second) => second === 0 && leader.fire(drill("drill00001")));
  leader.resolve();
  leader.run(20, (second) => second === 0 && leader.fire(drill("drill00002")));
  leader.run(5, (second) => second === 0 && leader.fire(alert("gpu-03")));
  leader.run(5, (second) => second === 0 && leader.fire(drill("drill00003")));
  expect(leader.messages.map((text) => text.split(" ")[1])).toEqual(["new", "new", "new", "new"]);
});
