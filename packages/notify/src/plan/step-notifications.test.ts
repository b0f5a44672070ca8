import { advise } from "@ringrift/protocol/internal";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { alert } from "../notification.test.kit.ts";
import { maxNotifications } from "./grouping.ts";
import { Leader } from "./leader.test.kit.ts";

function notified(nodes: string, severity: "warning" | "critical" = "critical"): Leader {
  const leader = new Leader();
  leader.fire(...[...nodes].map((node) => alert(node, { severity })));
  leader.run(10);
  expect(leader.messages.splice(0)).toHaveLength(1);
  return leader;
}

it.each([
  ["another node, after the first has recovered", "a", alert("z")],
  ["the same node, after its first fault has cleared", "a", alert("a", { id: "disk", kind: "disk_full" })],
])("an alert on %s has its own notification", (_, nodes, next) => {
  const leader = notified(nodes);
  leader.resolve(({ node }) => node === "a");
  leader.fire(next);
  leader.run(2);
  expect(leader.messages).toEqual([`12 new critical ${next.node} 1`]);
});

it("an alert does not hide behind a silenced one on its node", () => {
  const leader = notified("a");
  leader.handled = new Set([alert("a").id]);
  leader.fire(alert("a", { id: "disk", kind: "disk_full" }));
  leader.run(2);
  expect(leader.messages).toEqual(["12 new critical a 1"]);
});

it("an update names the new node of a large group, also if another has recovered", () => {
  const leader = notified("abcdefg");
  leader.resolve(({ node }) => node === "a");
  leader.fire(alert("z"));
  leader.run(300);
  expect(leader.messages).toEqual(["66 grown critical z 7"]);
});

it.each([
  ["a", "z"],
  ["abcdef", "z"],
  ["abcdefg", "tuvwxyz"],
])("a grouped warning that becomes critical is notified, also long after nodes %s did", (earlier, later) => {
  const leader = notified(earlier + later, "warning");
  for (const node of earlier) leader.setSeverity(node, "critical");
  leader.run(10);
  expect(leader.messages).toEqual([expect.stringContaining(`new critical a ${earlier.length}`)]);
  leader.resolve(({ severity }) => severity === "critical");
  leader.run(700);
  leader.setSeverity("z", "critical");
  leader.run(2);
  expect(leader.messages.at(-1)).toMatch(/^72\d (new|grown) critical z 1$/);
});

it("resolved warnings do not name the node whose alert has become critical", () => {
  const leader = notified("abc", "warning");
  leader.setSeverity("a", "critical");
  leader.run(10);
  leader.resolve(({ node }) => node !== "a");
  leader.run(400);
  expect(leader.messages).toEqual(["12 new critical a 1", "140 over warning b 2"]);
});

it("a warning does not join a group at the moment that it becomes critical", () => {
  const leader = notified("a", "warning");
  leader.setSeverity("a", "critical");
  leader.fire(alert("b", { severity: "warning" }));
  leader.run(10);
  expect(leader.messages).toEqual(["11 grown critical a 1", "12 new warning b 1"]);
});

it("two warnings of one node are both notified when they become critical at different times", () => {
  const leader = notified("a", "warning");
  const kinds: string[] = [];
  leader.onDelivery = ({ kind, severity }) => kinds.push(`${severity} ${kind}`);
  leader.fire(alert("a", { id: "disk", kind: "disk_full", severity: "warning" }));
  leader.run(10);
  leader.alerts = leader.alerts.map((each) =>
    each.id === "disk" ? { ...each, severity: "critical" } : each,
  );
  leader.run(100);
  leader.setSeverity("a", "critical");
  leader.run(100);
  expect(kinds).toEqual(["critical disk_full", "critical gpu_lost"]);
});

it("a silenced warning that becomes critical is notified only when the silence ends", () => {
  const leader = notified("abc", "warning");
  leader.handled = new Set([alert("a").id]);
  for (const node of "ab") leader.setSeverity(node, "critical");
  leader.run(400);
  leader.handled = new Set();
  leader.run(400);
  expect(leader.messages).toEqual(["12 new critical b 1", "412 new critical a 1"]);
});

it.each([
  [[], ["62 grown critical a 1"]],
  [["disk"], []],
])(
  "a critical alert that outlasts the notified fault of its node is notified, unless acknowledged: %j",
  (handled, messages) => {
    const leader = notified("a");
    leader.fire(alert("a", { id: "disk", kind: "disk_full" }));
    leader.run(10);
    leader.handled = new Set(handled);
    leader.resolve(({ id }) => id !== "disk");
    leader.run(900);
    expect(leader.messages).toEqual(messages);
  },
);

it.each(["ab", "abcdefgh"])(
  "nodes %s alternate between warning and critical without further notifications",
  (nodes) => {
    const leader = notified(nodes);
    leader.run(700, (second) => {
      for (const node of nodes) leader.setSeverity(node, second % 2 === 0 ? "warning" : "critical");
    });
    expect(leader.messages).toEqual([]);
  },
);

function crowded(warnings: number, critical: number): Leader {
  const leader = new Leader();
  for (let index = 0; index < warnings + critical; index += 1) {
    const severity = index < critical ? "critical" : "warning";
    leader.fire(alert(`n${index}`, { id: `${index}`, kind: `custom:${index}`, severity }));
  }
  for (const seconds of [0, 30, 61]) leader.step(seconds);
  leader.messages.length = 0;
  return leader;
}

it.each(["n1", "z", null])(
  "among many open alerts, a critical one on %s has its own notification",
  (node) => {
    const leader = crowded(maxNotifications, 200);
    leader.fire(alert(node));
    leader.run(2);
    expect(leader.messages).toEqual([expect.stringContaining(`new critical ${node}`)]);
  },
);

it.each(["n1", "z", null])(
  "at the limit of open notifications, a critical alert on %s sends an update",
  (node) => {
    const leader = crowded(1, maxNotifications - 1);
    leader.fire(alert(node));
    leader.run(2);
    expect(leader.messages).toEqual([expect.stringContaining("grown critical")]);
  },
);

it("after any sequence of faults, each node with a critical alert is named within the group interval", async () => {
  const change = fc.record({
    node: fc.constantFrom(..."abcde"),
    to: fc.constantFrom("warning", "critical", "resolved" as const),
    waitSeconds: fc.constantFrom(0, 1, 20, 70),
    isReached: fc.boolean(),
  });
  const property = fc.property(fc.array(change, { minLength: 5, maxLength: 15 }), (changes) => {
    const leader = new Leader();
    const delivered = new Set<string>();
    leader.onDelivery = ({ severity, node, nodes, names }, firing) => {
      const named: readonly unknown[] = nodes > 1 ? names : [node];
      for (const each of firing)
        if (severity === "critical" && named.includes(each.node)) delivered.add(each.id);
    };
    for (const [index, { node, to, waitSeconds, isReached }] of changes.entries()) {
      leader.isReached = isReached;
      if (to === "resolved") leader.resolve((each) => each.node === node);
      else if (leader.alerts.some((each) => each.node === node && each.state === "firing"))
        leader.setSeverity(node, to);
      else leader.fire(alert(node, { id: `${index}`, severity: to }));
      leader.step(0);
      leader.step(waitSeconds);
    }
    leader.isReached = true;
    leader.step(60);
    const critical = leader.alerts.filter(
      ({ state, severity }) => state === "firing" && severity === "critical",
    );
    expect(critical.filter(({ id }) => !delivered.has(id))).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it("a notification has the advice of the alert that provides its text, and of no earlier one", () => {
  const advice = { drainAdvice: "drain", remedy: [advise.drain()], xid: 63, gpuIndex: 5 } as const;
  const leader = new Leader();
  leader.fire(alert("a", { severity: "warning", ...advice }));
  leader.run(10);
  expect(leader.notifications).toMatchObject([advice]);
  const none = { drainAdvice: undefined, remedy: undefined, xid: undefined, gpuIndex: undefined };
  leader.change(alert("a").id, { severity: "critical", ...none });
  leader.run(1);
  expect(leader.notifications).toMatchObject([none]);
});
