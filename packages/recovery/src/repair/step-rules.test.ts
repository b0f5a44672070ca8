import { createFault, type NodeHealth } from "@ringrift/protocol";
import type { RepairStepName } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { lostGpu } from "../virtual/node.test.kit.ts";
import { alert, type Change, otherAlert, repairAt, type Stage } from "./stages.test.kit.ts";

const failedBefore = { ...createFault("validation_failed", "node", "validation failed"), ageSeconds: 0 };

it.each([
  [alert, "saving", null, "evidence running"],
  [alert, "failed", "reboot", "reboot waiting"],
  [otherAlert, "saved", "evidence", "evidence waiting"],
] as const)("evidence for %s that is %s leads to the order %s and '%s'", async (alert, state, due, stage) => {
  const [node, repair] = await repairAt("evidence waiting");
  node.record({ evidence: { alert, state, detail: "" } });
  await repair.decide(60);
  expect([repair.due, repair.stage]).toEqual([due, stage]);
});

it.each<[string, string, Partial<NodeHealth>, string?]>([
  ["is healthy", "validate waiting", {}, "validate"],
  [
    "failed an earlier validation",
    "validate waiting",
    { state: "degraded", faults: [failedBefore] },
    "validate",
  ],
  ["reports no boot ID", "reboot running", { bootId: undefined }],
  ["still has its fault", "validate waiting", { faults: [lostGpu] }],
  ["has pending checks", "validate waiting", { pendingChecks: ["gpu"] }],
  ["has been silent for 599 s", "validate waiting", { link: "down", state: "unknown", lastSeenSeconds: 599 }],
  ["has been silent for 600 s", "validate failed", { link: "down", state: "unknown", lastSeenSeconds: 600 }],
  ["is restarting its agent", "validate waiting", { link: "left", state: "offline" }],
  ["has stalled", "validate waiting", { link: "down", state: "offline", lastSeenSeconds: 119 }],
  ["has crashed", "validate failed", { link: "down", state: "offline", lastSeenSeconds: 120 }],
])("a rebooted node that %s reaches '%s'", async (_, stage, report, due = undefined) => {
  const [node, repair] = await repairAt("reboot running");
  node.boot();
  node.report(report);
  await repair.decide(0, 30);
  expect([repair.stage, repair.due]).toEqual([stage, due ?? null]);
});

it.each(["passed", "failed"] as const)(
  "a validation that %s before the reboot is repeated",
  async (outcome) => {
    const [node, repair] = await repairAt("reboot waiting");
    await repair.startValidation();
    node.finishValidation(outcome);
    node.recover();
    await repair.decide(0, 120);
    expect(repair.due).toBe("reboot");
    await repair.acceptReboot();
    node.boot();
    await repair.decide(0, 120);
    expect(repair.due).toBe("validate");
  },
);

it.each<[string, string, Change]>([
  ["passed", "undrain done", () => undefined],
  ["failed", "validate failed", (node) => node.finishValidation("failed")],
  ["could not test", "validate failed", (node) => node.finishValidation("could_not_test")],
  ["is still running", "validate running", (node) => node.amendValidation({ result: null })],
  ["was lost", "validate failed", (node) => node.record({ validation: undefined })],
  ["is not reported yet", "validate waiting", (node) => node.report({ bootId: undefined, maintenance: {} })],
  ["passed for another alert", "validate failed", (node) => node.amendValidation({ alert: otherAlert })],
  ["passed before another boot", "validate failed", (node) => node.boot()],
  ["passed before the fault returned", "undrain waiting", (node) => node.loseGpu()],
  ["passed before a local one began", "undrain waiting", (node) => node.record({ isTestingLocally: true })],
])("a validation that %s leads to '%s'", async (_, stage, change) => {
  const [node, repair] = await repairAt("validate running");
  node.finishValidation("passed");
  change(node, repair);
  await repair.decide(0, 90);
  await repair.schedule();
  expect([repair.stage, repair.due]).toEqual([stage, null]);
  expect(repair.slurm.isDrained(node.id)).toBe(stage !== "undrain done");
});

it.each([
  ["passed", "completed"],
  ["failed", "failed"],
  ["could_not_test", "failed"],
] as const)(
  "after a manual validation with the outcome %s, a failed repair is %s",
  async (outcome, state) => {
    const [node, repair] = await repairAt("reboot waiting");
    repair.hostsServer = true;
    node.recover();
    await repair.decide(0, 90);
    expect(repair.due).toBeNull();
    await repair.startValidation();
    node.finishValidation(outcome);
    await repair.decide(0, 90);
    await repair.schedule();
    expect([repair.repair?.state, repair.slurm.isDrained(node.id)]).toEqual([state, state === "failed"]);
  },
);

const loseGpu: Change = (node) => node.loseGpu();
const saveForever: Change = (node) => node.record({ evidence: { alert, state: "saving", detail: "" } });
const refuse =
  (step: RepairStepName): Change =>
  (_, repair) => {
    repair.attempt = { step, result: "refused", detail: "The node is busy.", since: repair.now };
  };

it.each<[string, number, string, Stage, Change]>([
  ["evidence waiting", 20, "reboot waiting", "evidence waiting", refuse("evidence")],
  ["evidence running", 20, "reboot waiting", "evidence waiting", saveForever],
  ["reboot running", 45, "reboot failed", "reboot running", () => undefined],
  ["validate waiting", 20, "validate failed", "validate waiting", loseGpu],
  ["validate waiting", 20, "validate failed", "validate waiting", refuse("validate")],
  ["undrain waiting", 20, "undrain failed", "undrain waiting", loseGpu],
])(
  "'%s' times out after %d minutes and leads to '%s' (case %$)",
  async (stage, minutes, next, from, change) => {
    const [node, repair] = await repairAt(from);
    change(node, repair);
    await repair.decide(0, minutes * 60 - 1);
    expect(repair.stage).toBe(stage);
    await repair.decide(1);
    expect([repair.stage, repair.due]).toEqual([next, next === "reboot waiting" ? "reboot" : null]);
  },
);
