import type { Alert, Notification } from "@ringrift/protocol";
import { advise, withRemedy } from "@ringrift/protocol/internal";
import { node } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { lostGpu } from "../mesh-status.test.kit.ts";
import { adviseOn } from "./notification-advice.ts";

const gate = { state: "paused", reasons: ["nodes_offline:50%"] } as const;
const drain = withRemedy(lostGpu, [advise.drain(), advise.reboot()]);
const notification = { ...drain, id: "n", node: "b" } as Notification;
const alertOf = (id: string, fields: Partial<Alert> = {}): Alert =>
  ({ ...drain, node: id, notification: "n", state: "firing", ...fields }) as Alert;
const job = { kind: "slurm", id: "7", name: "", user: "", startedAt: null, gpus: 8, processes: [] } as const;

it("gives advice that applies to all nodes of a notification, with a command that drains each", () => {
  const nodes = [
    node({ id: "a", jobs: [{ ...job, memoryBytes: null } as never] }),
    node({ id: "b", state: "unhealthy", faults: [drain] }),
    node({ id: "c", state: "unhealthy" }),
    node({ id: "d", state: "unhealthy" }),
  ];
  const others = [alertOf("c", { state: "resolved" }), alertOf("d", { kind: "disk_full" })];
  expect(adviseOn(notification, [alertOf("a"), alertOf("b"), ...others], nodes, gate)).toEqual({
    effects: ["1 of them is unhealthy.", "Training is paused: 50% of nodes are unhealthy or offline."],
    action:
      "Drain the nodes. Save a support bundle before any reset or reboot: run `sudo ringrift bundle` on each node. Reboot each node.",
    command: `scontrol update nodename=a,b state=drain reason='GPU 5 fell off the bus'`,
  });
  expect(adviseOn(notification, [alertOf("b")], nodes, gate).effects[0]).toBe("The node is unhealthy.");
  expect(adviseOn({ ...notification, node: null }, [], nodes, gate)).toEqual({
    effects: ["Training is paused: 50% of nodes are unhealthy or offline."],
    action: "Drain the node, then reboot it.",
    command: null,
  });
});

it("reports whether the nodes are drained, and offers no command to drain them again", () => {
  const drain = {
    node: "b",
    scheduler: "slurm",
    by: "root",
    reason: "",
    since: 7440,
    alert: "k3f9x2m1aa",
  } as const;
  const drains = [{ ...drain, jobs: 1, jobIds: ["88121"] }];
  const nodes = [
    node({ id: "a", jobs: [{ ...job, memoryBytes: null } as never] }),
    node({ id: "b", state: "unhealthy", faults: [lostGpu] }),
  ];
  const running = { state: "running", reasons: [] } as const;
  const advise = (alerts: readonly Alert[], recovery: Parameters<typeof adviseOn>[4], ageSeconds = 60) =>
    adviseOn({ ...notification, since: 7400, ageSeconds }, alerts, nodes, running, recovery);
  expect(advise([alertOf("b")], { drains, undrained: [] })).toEqual({
    effects: [
      "The node is unhealthy.",
      "Drained by RingRift Health in Slurm at 02:04 UTC. Job 88121 is still running.",
    ],
    action:
      "Save a support bundle before any reset or reboot. Reboot the node. This also terminates the running jobs.",
    command: "ssh b sudo ringrift bundle -o - > b.tar.gz",
  });
  // A reminder on the next day.
  expect(advise([alertOf("b")], { drains, undrained: [] }, 86_400).effects[1]).toContain(
    "at 1970-01-01 02:04 UTC.",
  );
  expect(advise([alertOf("a"), alertOf("b")], { drains, undrained: [] })).toMatchObject({
    effects: ["1 of them is unhealthy.", "1 of them is drained. 1 job is still running."],
    command: expect.stringContaining("nodename=a state=drain"),
  });
  const undrained = [
    { node: "b", why: "hour", reason: "Not drained. 6 nodes were drained in the last hour." },
  ];
  expect(advise([alertOf("b")], { drains: [], undrained }).effects).toContain(undrained[0]?.reason);
});

it("warns that an undrained node can still get jobs, and offers the command even if it is idle", () => {
  const nodes = [node({ id: "b", state: "unhealthy", faults: [drain] })];
  const schedulable = [{ node: "b", state: "unhealthy", scheduler: "kubernetes" }] as const;
  const running = { state: "running", reasons: [] } as const;
  expect(
    adviseOn(notification, [alertOf("b")], nodes, running, { drains: [], undrained: [], schedulable }),
  ).toEqual({
    effects: ["Unhealthy, not drained: Kubernetes can still schedule jobs here."],
    action: expect.stringContaining("ringrift manual bundle"),
    command: "kubectl cordon b",
  });
});

it.each([
  [
    "bc",
    "scontrol update nodename=b state=drain reason='GPU 0 is lost'; scontrol update nodename=c state=drain reason='GPU 1 is lost'",
  ],
  ["bcdefghij", "scontrol update nodename=b,c,d,e,f,g,h,i,j state=drain reason=gpu_lost"],
])("no drain reason names another node's GPU: nodes %s", (ids, command) => {
  const alerts = [...ids].map((id, index) => alertOf(id, { summary: `GPU ${index} is lost` }));
  const nodes = [...ids].map((id) => node({ id, jobs: [{ ...job, memoryBytes: null } as never] }));
  expect(adviseOn(notification, alerts, nodes, gate).command).toBe(command);
});

it("offers `ringrift drain` where the servers can drain, and a repair of one node at a time", () => {
  const nodes = ["a", "b"].map((id) => node({ id, state: "unhealthy", faults: [drain] }));
  const schedulable = nodes.map(({ id, state }) => ({ node: id, state, scheduler: "slurm" as const }));
  const recovery = { drains: [], undrained: [], schedulable, remedies: { repairable: ["a", "b"] } };
  const one = adviseOn(notification, [alertOf("b")], nodes, gate, recovery);
  expect(one.command).toBe("ringrift drain b --reason 'GPU 5 fell off the bus'");
  expect(one.action).toContain("ringrift repair b");
  expect(adviseOn(notification, [alertOf("a")], nodes, gate, recovery).action).toMatch(
    /one node first.*repair a`$/,
  );
});

it("describes the members of a shared incident", () => {
  const parent = alertOf("", { id: "n", node: null, kind: "shared_fault", action: "" });
  const members = ["a", "b"].map((id) =>
    alertOf(id, { notification: null, explainedBy: "n", goneSeconds: null }),
  );
  const nodes = ["a", "b", "c"].map((id) => node({ id, state: "unhealthy" }));
  const { effects } = adviseOn({ ...notification, ...parent }, [parent, ...members], nodes, gate);
  expect(effects[0]).toBe("2 of them are unhealthy.");
});

it.each([
  ["k3f9x2m1aa", true],
  [null, false],
])("under a drain for the alert %s, announces its repair: %s", (alert, isAnnounced) => {
  const drains = [
    { node: "b", scheduler: "slurm", by: "", reason: "", since: 0, alert, jobs: 0, jobIds: [] },
  ] as const;
  const repairs = [{ node: "b", alert: "k3f9x2m1aa", kind: null, state: "running", steps: [] }] as const;
  const timed = { ...notification, since: 0, ageSeconds: 0 };
  const { effects } = adviseOn(timed, [alertOf("b")], [node({ id: "b" })], gate, {
    drains,
    repairs,
    undrained: [],
  });
  expect(effects.join().includes("repair is in progress")).toBe(isAnnounced);
});
