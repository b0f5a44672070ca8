import type { Alert, Drain, NodeHealth } from "@ringrift/protocol";
import type { NodeStep, OutOfService, SchedulerReading } from "@ringrift/protocol/internal";
import type { CapacityRules } from "@ringrift/rules/internal";
import { expect, it } from "vitest";
import type { AlertFacts } from "./alert-facts.ts";
import { down, fault, heard, type Timeline, timeline } from "./alerts.test.kit.ts";
import { withConditions } from "./conditions.ts";
import { ServiceStates } from "./service-states.ts";
import { stepAlerts } from "./step-alerts.ts";

const fleet = (...first: NodeHealth[]): NodeHealth[] =>
  Array.from({ length: 8 }, (_, index) => first[index] ?? heard(`n${index}`));
const reads = (reading: Omit<SchedulerReading, "scheduler">, rules?: CapacityRules): Partial<AlertFacts> => ({
  service: new ServiceStates({ drains: [], readings: [{ scheduler: "slurm", ...reading }] }, rules),
});
/** The first nodes are out of service for an arbitrary reason, and the next ones for planned work. */
function out(
  lost: number,
  planned: number = 0,
  fields: Partial<OutOfService> = {},
  rules?: CapacityRules,
): Partial<AlertFacts> {
  const outOfService = Array.from({ length: lost + planned }, (_, index) => ({
    ...{ node: `n${index}`, reason: "NHC: /scratch is not mounted", isPlanned: index >= lost },
    ...fields,
  }));
  return reads({ state: "listed", nodes: { outOfService, unlisted: [] } }, rules);
}
const [one, many] = ["node_out_of_service", "nodes_out_of_service"];
const fired = ({ told }: Timeline): string[] =>
  told.flatMap((each) => /^ALERT_FIRING (.*)/.exec(each)?.[1] ?? []);
const healthy = (): NodeHealth[] => fleet();

it.each<[string, Partial<AlertFacts>, number, string[]]>([
  ["planned work on all", out(0, 8), 1000, []],
  ["1", out(1), 180, [one]],
  ["2", out(2), 300, [many]],
  ["2 that still run jobs", out(2, 0, { isBusy: true }), 180, [one, one]],
  ["2 that are emptying for a reboot", out(2, 0, { isBusy: true, isRebooting: true }), 1000, []],
  ["1 whose reboot does not happen", out(1, 0, { isRebooting: true }), 180, [one]],
  ["the last usable one", out(1, 7), 300, [many]],
  ["2 with a limit of 25%", out(2, 0, {}, { criticalShare: 0.25, plannedReasons: [] }), 180, [one, one]],
  ["3 with a planned reason", out(3, 0, {}, { criticalShare: 0.2, plannedReasons: ["nhc:*"] }), 1000, []],
  ["2 of which 1 is silenced", { ...out(2), isSilenced: (node) => node === "n0" }, 180, [one, one]],
])("%s of 8 nodes out of service", (_, facts, seconds, expected) => {
  const cluster = timeline();
  cluster.run(seconds - 5, healthy, facts);
  expect(fired(cluster)).toEqual([]);
  cluster.run(10, healthy, facts);
  expect(fired(cluster)).toEqual(expected);
  cluster.run(400, healthy, facts);
  expect(fired(cluster)).toEqual(expected);
});

it.each([
  [1, []],
  [8, [many]],
])("the limit counts GPUs: 2 nodes with %i each among 6 with 8", (gpus, expected) => {
  const cluster = timeline();
  cluster.run(
    310,
    () => fleet().map((node, index) => ({ ...node, expectedGpus: index < 2 ? gpus : 8 })),
    out(2),
  );
  expect(fired(cluster).filter((kind) => kind === many)).toEqual(expected);
});

it("a booting node raises no alert for 45 minutes", () => {
  const cluster = timeline();
  const booting = (second: number): NodeHealth[] =>
    fleet(heard("n0", [], { link: "left", state: "offline", lastSeenSeconds: second }));
  cluster.run(2700, booting, out(1, 0, { isRebooting: true }));
  expect(cluster.alerts).toEqual([]);
  cluster.run(190, (second) => booting(2700 + second), out(1, 0, { isRebooting: true }));
  expect(fired(cluster)).toEqual([one]);
});

it("the time without a reading counts, so that elections cannot postpone an alert", () => {
  const cluster = timeline();
  for (let term = 0; term < 4; term += 1) {
    cluster.run(2, healthy, out(1));
    cluster.changeLeader(5);
    cluster.run(60, healthy);
  }
  expect(fired(cluster)).toEqual([one]);
});

it("a node that fails after the capacity alert gets its own", () => {
  const cluster = timeline();
  cluster.run(310, healthy, out(2));
  cluster.run(190, healthy, out(3));
  expect(fired(cluster)).toEqual([many, one]);
  expect(cluster.alerts.find(({ kind }) => kind === many)?.evidence).toBe("Out of service: n0, n1, n2");
});

it("an outage that exceeds the limit by itself gets no second alert", () => {
  const cluster = timeline();
  cluster.run(1000, (second) => fleet(...[0, 1, 2].map((index) => down(`n${index}`, second))), out(3));
  expect(fired(cluster)).toEqual(["nodes_down_together"]);
});

it("maintenance on all other nodes does not make an earlier removal critical", () => {
  const cluster = timeline();
  cluster.run(200, healthy, out(1));
  cluster.run(400, healthy, out(1, 7));
  expect(fired(cluster)).toEqual(["node_out_of_service"]);
});

it.each([
  ["a filling disk", heard("n0", [fault("disk_filling")]), true],
  ["a lost GPU", heard("n0", [fault("gpu_lost")]), false],
  ["a failed repair", heard("n0", [fault("repair_failed")]), false],
  ["an outage", down("n0", 30), false],
])("the removal of a node with %s raises an alert: %s", (_, node, expected) => {
  const cluster = timeline();
  cluster.run(1000, () => fleet(node), out(1));
  expect(fired(cluster).includes("node_out_of_service")).toBe(expected);
});

it.each<[string, Partial<AlertFacts>]>([
  ["has not been read", {}],
  ["denies the listing", reads({ state: "forbidden" })],
  ["is not responding", reads({ state: "unresponsive", error: "timed out" })],
])("alerts keep their IDs and their group while Slurm %s", (_, facts) => {
  const cluster = timeline();
  const links = (): unknown => cluster.alerts.map(({ id, state, explainedBy }) => [id, state, explainedBy]);
  cluster.run(310, healthy, out(3));
  const before = links();
  cluster.changeLeader(5);
  cluster.run(170, healthy, facts);
  cluster.run(310, healthy, out(3));
  expect(links()).toEqual(before);
  expect(cluster.told).toEqual(["ALERT_FIRING nodes_out_of_service"]);
});

it("a missing permission is a warning", () => {
  const cluster = timeline();
  cluster.run(400, healthy, reads({ state: "forbidden" }));
  expect(cluster.alerts).toMatchObject([
    { state: "firing", severity: "warning", kind: "scheduler_unresponsive" },
  ]);
});

it("a node that stays out after its group has returned gets its own alert, and the group has not recovered", () => {
  const cluster = timeline();
  cluster.run(310, healthy, out(3));
  cluster.run(55, healthy, out(1));
  expect(fired(cluster)).toEqual(["nodes_out_of_service"]);
  cluster.run(10, healthy, out(1));
  expect(fired(cluster)).toEqual(["nodes_out_of_service", "node_out_of_service"]);
  expect(cluster.alerts.find(({ node }) => node === null)).toMatchObject({
    resolution: "removed",
    resolutionReason: "1 node is not back in service in Slurm.",
  });
});

it("a group whose nodes were forgotten has not recovered", () => {
  const cluster = timeline();
  cluster.run(310, healthy, out(3));
  cluster.run(2, () => fleet().slice(3), out(0));
  expect(cluster.alerts.map(({ resolution }) => resolution)).toEqual(Array(4).fill("removed"));
});

it("a group stays open when its nodes go down", () => {
  const cluster = timeline();
  cluster.run(310, healthy, out(3));
  cluster.run(5, () => fleet(down("n0", 30), down("n1", 30), down("n2", 30)), out(3));
  expect(cluster.alerts.find(({ kind }) => kind === many)?.state).toBe("firing");
});

it("a brief removal does not delay the resolution of a later one", () => {
  const cluster = timeline();
  for (const seconds of [20, 200]) {
    cluster.run(seconds, healthy, out(1));
    cluster.run(2, healthy, out(0));
  }
  expect(cluster.alerts).toMatchObject([{ state: "resolved", resolution: "recovered" }]);
});

it("a reported node is stranded only 5 minutes after its manual repair last advanced", () => {
  const repairing = (isAdvancing: boolean): Partial<AlertFacts> => {
    const drain = { node: "n0", scheduler: "slurm", reason: "fans", manualRepair: {} } as unknown as Drain;
    const steps: NodeStep[] = [{ node: "n0", action: "wait", reason: "", resolves: [], isAdvancing }];
    return { service: new ServiceStates({ drains: [drain], steps, readings: out(1).service?.readings }) };
  };
  let alerts: readonly Alert[] = [];
  const after = (
    seconds: number,
    { service = new ServiceStates({ drains: [] }) }: Partial<AlertFacts>,
  ): string => {
    const facts = {
      nodes: fleet(),
      clusterFaults: [],
      isSettled: true,
      wallMs: 0,
      service,
      acknowledgedAt: () => undefined,
    };
    for (let second = 0; second < seconds; second += 1)
      alerts = withConditions(stepAlerts(alerts, facts, 1).alerts, alerts, facts, 1);
    return alerts.map(({ summary, condition }) => `${summary.slice(0, 8)} ${condition?.name}`).join();
  };
  expect([
    after(200, out(1)),
    after(290, repairing(false)),
    after(20, repairing(false)),
    after(2, repairing(true)),
    after(290, repairing(false)),
  ]).toEqual([
    "out of s undefined",
    "out of s undefined",
    "stranded stranded",
    "out of s undefined",
    "out of s undefined",
  ]);
});
