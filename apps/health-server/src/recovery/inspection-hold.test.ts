import { nextStepOf, planAdvice } from "@ringrift/presentation/internal";
import { type AlertRow, createFault, type OpenFault } from "@ringrift/protocol";
import { expect, it, vi } from "vitest";
import { type RecoveryServer, serverWithFault } from "./server-recovery.test.kit.ts";

const memoryError: OpenFault = {
  ...createFault("hardware_error", "node", "Uncorrectable memory error"),
  ageSeconds: 60,
};

function addMemoryError({ node }: RecoveryServer): void {
  node.report({ faults: [...node.health().faults, memoryError] });
}

function alertOf({ overview }: RecoveryServer, kind: string): AlertRow | undefined {
  return overview.alerts()?.find((alert) => alert.kind === kind);
}

it.each([
  ["gpu_lost: { recovery: repair }", undefined],
  ["hardware_error: { recovery: repair }", undefined],
  ["gpu_lost: { recovery: act }", "recovered"],
])(
  "with %s, a memory error that a reboot hides holds the node until it is undrained",
  async (rules, resolution) => {
    const server = await serverWithFault(rules);
    const { overview } = server;
    addMemoryError(server);
    await server.tick(10, 8);
    expect(nextStepOf(planAdvice(memoryError, ["gpu-1"], overview.recovery()))?.type).toBe(
      resolution === "recovered" ? "save_evidence" : "service",
    );
    server.node.boot();
    await server.tick(10, 8);
    expect(alertOf(server, "gpu_lost")?.resolution).toBe(resolution);
    expect(overview.events.newest.some(({ name }) => name === "UNEXPECTED_REBOOT")).toBe(
      resolution === "recovered",
    );
    await server.request("POST", "nodes/gpu-1/validate");
    server.node.finishValidation("passed");
    await server.tick(60, 30);
    expect(server.slurm.isDrained("gpu-1")).toBe(true);
    const ofHold = (): readonly AlertRow[] | undefined =>
      overview.alerts()?.filter(({ kind }) => kind !== "gpu_lost");
    expect(ofHold()).toMatchObject([
      { kind: "hardware_error", state: "firing" },
      { kind: "inspection_required", action: expect.stringMatching(/inspected.*ringrift undrain gpu-1/) },
    ]);
    await server.request("POST", "nodes/gpu-1/undrain");
    await server.tick(10, 6);
    expect(ofHold()?.map((alert) => alert.resolution)).toEqual(["removed", "removed"]);
    expect(overview.alerts()?.filter(({ state }) => state !== "resolved")).toEqual([]);
    const fired = overview.events.newest.filter(({ name }) => name === "ALERT_FIRING");
    expect(fired.map(({ data }) => data.kind).sort()).toEqual([
      "gpu_lost",
      "hardware_error",
      "inspection_required",
    ]);
    expect([server.slurm.isDrained("gpu-1"), overview.recovery().past[0]?.byPerson]).toEqual([false, false]);
  },
);

const mild: OpenFault = {
  ...memoryError,
  severity: "warning",
  action: "Check the log.",
  drainAdvice: undefined,
};

it.each<[string, OpenFault[], OpenFault[], boolean]>([
  ["a memory error", [memoryError], [], true],
  ["a memory error that leaves a warning", [memoryError], [mild], true],
  ["a warning that never blocked an undrain", [mild], [], false],
  ["no further fault", [], [], false],
])("a report of %s just before a crash decides the hold", async (_, before, after, isHeld) => {
  const server = await serverWithFault("gpu_lost: { recovery: act }");
  const { node } = server;
  await server.tick(10, 3);
  server.elect("server-2");
  server.report(node.id, { faults: before, bootId: node.health().bootId });
  node.boot();
  server.report(node.id, { faults: after, bootId: node.health().bootId });
  server.elect("server-1");
  node.report({ faults: after });
  await server.tick(10, 3);
  node.recover();
  await server.tick(60, 15);
  expect(server.slurm.isDrained("gpu-1")).toBe(isHeld);
});

it("returns a node whose fault cleared before the reboot", async () => {
  const server = await serverWithFault("gpu_lost: { recovery: act }");
  addMemoryError(server);
  await server.tick(10, 3);
  server.node.loseGpu();
  await server.tick(10);
  server.node.boot();
  await server.tick(10, 9);
  expect([server.slurm.isDrained("gpu-1"), alertOf(server, "hardware_error")?.resolution]).toEqual([
    false,
    "recovered",
  ]);
});

it("holds a node whose drain a new leader learns of only after the reboot", async () => {
  const server = await serverWithFault("gpu_lost: { recovery: act }");
  const outdated = server.overview.recovery();
  addMemoryError(server);
  await server.tick(10, 2);
  server.overview.setRecovery(outdated, []);
  server.elect("server-1");
  const outage = vi.spyOn(server.slurm, "drains").mockRejectedValue(new Error("Unreachable."));
  server.node.boot();
  await server.tick(60, 15);
  outage.mockRestore();
  await server.tick(60, 5);
  expect([server.slurm.isDrained("gpu-1"), alertOf(server, "inspection_required")?.state]).toEqual([
    true,
    "firing",
  ]);
});

it.each([
  [600, "act", false],
  [3600, "act", true],
  [3600, "advise", false],
])(
  "a memory error that disappears after %d s under the policy %s holds the node: %s",
  async (seconds, policy, isHeld) => {
    const server = await serverWithFault(`gpu_lost: { recovery: ${policy} }`);
    addMemoryError(server);
    await server.tick(10, 3);
    await server.tick(seconds);
    await server.tick(10, 2);
    expect(alertOf(server, "inspection_required")).toBeUndefined();
    server.node.recover();
    await server.tick(30, 5);
    expect(server.slurm.isDrained("gpu-1")).toBe(isHeld);
    await server.request("POST", "nodes/gpu-1/undrain");
    await server.tick(10, 3);
    expect(alertOf(server, "hardware_error")?.resolution).toBe(isHeld ? "removed" : "recovered");
  },
);

it("keeps the hold and its alerts when an operator takes over the drain", async () => {
  const server = await serverWithFault("gpu_lost: { recovery: act }");
  addMemoryError(server);
  await server.tick(10, 3);
  server.node.boot();
  await server.tick(10, 8);
  await server.request("POST", "nodes/gpu-1/drain", { reason: "ticket 12" });
  server.elect();
  await server.tick(60, 15);
  const states = (): unknown[] =>
    ["hardware_error", "inspection_required"].map((kind) => alertOf(server, kind)?.state);
  expect(states()).toEqual(["firing", "firing"]);
  await server.request("POST", "nodes/gpu-1/undrain");
  await server.tick(10, 6);
  expect(states()).toEqual(["resolved", "resolved"]);
});

it.each([
  [3, false],
  [8, true],
])("after a takeover at tick %d of a repair, the next reboot starts a hold: %s", async (ticks, isHeld) => {
  const server = await serverWithFault();
  addMemoryError(server);
  await server.tick(10, ticks);
  await server.request("POST", "nodes/gpu-1/drain", { reason: "ticket 12" });
  await server.tick(10);
  server.node.boot();
  await server.tick(60, 5);
  expect([server.node.reboots, alertOf(server, "inspection_required")?.state]).toEqual(
    isHeld ? [1, "firing"] : [0, undefined],
  );
});
