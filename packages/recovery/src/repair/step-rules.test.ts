import { createFault, type NodeHealth } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { lostGpu } from "../virtual/node.test.kit.ts";
import {
  alert,
  type Change,
  failCall,
  otherAlert,
  repairAt,
  type Stage,
  stageOf,
} from "./stages.test.kit.ts";

const failedBefore = { ...createFault("validation_failed", "node", "validation failed"), ageSeconds: 0 };

it.each([
  [alert, "saving", 0, "evidence running"],
  [alert, "failed", 0, "reboot running"],
  [otherAlert, "saved", 1, "reboot running"],
] as const)(
  "evidence for %s that is %s causes %d requests and leads to '%s'",
  async (alert, state, count, stage) => {
    const [node, cluster] = await repairAt("wait running");
    node.record({ evidence: { alert, state, detail: "" } });
    node.hasJob = false;
    await cluster.run(60);
    expect([node.count("save_evidence"), stageOf(cluster)]).toEqual([count, stage]);
  },
);

it.each<[string, string, Partial<NodeHealth>]>([
  ["is healthy", "validate running", {}],
  ["failed an earlier validation", "validate running", { state: "degraded", faults: [failedBefore] }],
  ["reports no boot ID", "reboot running", { bootId: undefined }],
  ["still has its fault", "validate waiting", { faults: [lostGpu] }],
  ["has pending checks", "validate waiting", { pendingChecks: ["gpu"] }],
  ["has been silent for 599 s", "validate waiting", { link: "down", state: "unknown", lastSeenSeconds: 599 }],
  ["has been silent for 600 s", "validate failed", { link: "down", state: "unknown", lastSeenSeconds: 600 }],
  ["is restarting its agent", "validate waiting", { link: "left", state: "offline" }],
  ["has stalled", "validate waiting", { link: "down", state: "offline", lastSeenSeconds: 119 }],
  ["has crashed", "validate failed", { link: "down", state: "offline", lastSeenSeconds: 120 }],
])("a rebooted node that %s reaches '%s'", async (_, stage, report) => {
  const [node, cluster] = await repairAt("reboot running");
  node.boot();
  node.report(report);
  await cluster.run(30);
  expect([stageOf(cluster), node.count("validate")]).toEqual([stage, Number(stage === "validate running")]);
});

it.each(["passed", "failed"] as const)(
  "a validation that %s before the reboot is repeated",
  async (outcome) => {
    const [node, cluster] = await repairAt("reboot waiting");
    await cluster.validate();
    node.finishValidation(outcome);
    node.recover();
    await cluster.run(120);
    expect([node.reboots, cluster.slurm.isDrained(node.id)]).toEqual([1, true]);
    node.boot();
    await cluster.run(10);
    expect([node.count("validate"), stageOf(cluster)]).toEqual([2, "validate running"]);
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
  const [node, cluster] = await repairAt("validate running");
  node.finishValidation("passed");
  change(node, cluster);
  await cluster.run(90);
  expect([stageOf(cluster), node.reboots, node.count("validate")]).toEqual([stage, 1, 1]);
  expect(cluster.slurm.isDrained(node.id)).toBe(stage !== "undrain done");
});

it.each([
  ["passed", "completed"],
  ["failed", "failed"],
  ["could_not_test", "failed"],
] as const)(
  "after a manual validation with the outcome %s, a failed repair is %s",
  async (outcome, state) => {
    const [node, cluster] = await repairAt("reboot waiting");
    cluster.serverHosts.add(node.id);
    node.recover();
    await cluster.run(90);
    await cluster.validate();
    node.finishValidation(outcome);
    await cluster.run(90);
    expect([cluster.repair()?.state, cluster.slurm.isDrained(node.id)]).toEqual([state, state === "failed"]);
  },
);

const empty: Change = (node) => Object.assign(node, { hasJob: false });
const boot: Change = (node) => node.boot();
const loseGpu: Change = (node) => node.loseGpu();
const saveForever: Change = (node) => node.record({ evidence: { alert, state: "saving", detail: "" } });
const refuse =
  (call: string): Change =>
  (_, cluster) =>
    failCall(cluster, call, "NODE_BUSY");

it.each<[string, number, string, Stage, Change[]]>([
  ["evidence waiting", 20, "reboot running", "wait running", [empty, refuse("save_evidence")]],
  ["evidence running", 20, "reboot running", "wait running", [empty, saveForever]],
  ["reboot running", 45, "reboot failed", "reboot running", []],
  ["validate waiting", 20, "validate failed", "reboot running", [boot, loseGpu]],
  ["validate waiting", 20, "validate failed", "reboot running", [boot, refuse("validate")]],
  ["undrain waiting", 20, "undrain failed", "undrain waiting", [loseGpu]],
])(
  "'%s' times out after %d minutes and leads to '%s' (case %$)",
  async (stage, minutes, next, from, changes) => {
    const [node, cluster] = await repairAt(from);
    for (const change of changes) change(node, cluster);
    await cluster.run(30, () => stageOf(cluster) === stage);
    await cluster.tick(0);
    await cluster.tick(minutes * 60 - 1);
    expect(stageOf(cluster)).toBe(stage);
    await cluster.tick(1);
    expect([stageOf(cluster), cluster.slurm.isDrained(node.id)]).toEqual([next, true]);
  },
);
