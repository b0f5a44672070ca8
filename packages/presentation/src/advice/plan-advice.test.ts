import { createFault, type Drain, type Fault, faultCatalog } from "@ringrift/protocol";
import { advise, createCustomFault, type Repair } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { briefAdvice, withoutRepeats } from "./advice-text.ts";
import type { ClusterState } from "./cluster-state.ts";
import { planAdvice } from "./plan-advice.ts";

const lost = createFault("gpu_lost", "gpu:0000:3b:00.0", "lost");
const portDown = createFault("port_down", "port:mlx5_0", "down");
const exposed = (node: string, state: "unhealthy" | "degraded" | "offline" = "unhealthy") =>
  ({ node, state, scheduler: "slurm" }) as const;
const drained = (node: string, alert: string | null = null): Drain => ({
  ...{ node, alert, scheduler: "slurm", by: "", reason: "", since: 0, jobs: 0, jobIds: [] },
});
const repair: Repair = {
  ...{ node: "a", alert: "x", kind: "gpu_lost", state: "running" },
  steps: [{ step: "wait", state: "running", at: 0, detail: "" }],
};
const canDrain = { repairable: [] };
const canRepair = { repairable: ["a", "b"] };

/** The step types, with `*` on the next step and `+` on those with a button. */
function plan(fault: Fault, cluster: Partial<ClusterState>, nodes: readonly string[] = ["a"]): string {
  return planAdvice(fault, nodes, { drains: [], ...cluster })
    .map((step) => `${step.type}${step.isNext ? "*" : ""}${step.nodes ? "+" : ""}`)
    .join(" ");
}

it.each<[string, Partial<ClusterState>, string]>([
  ["without scheduler access", { scheduler: "slurm" }, "drain* save_evidence reboot note accept"],
  ["alone without a scheduler", { isAlone: true }, "save_evidence* reboot note accept"],
  [
    "alone under a scheduler",
    { isAlone: true, scheduler: "slurm" },
    "drain* save_evidence reboot note accept",
  ],
  [
    "schedulable",
    { schedulable: [exposed("a")], remedies: canDrain },
    "drain*+ save_evidence reboot note accept validate undrain",
  ],
  [
    "schedulable and repairable",
    { schedulable: [exposed("a")], remedies: canRepair },
    "drain*+ repair+ note accept",
  ],
  [
    "marked down",
    { drains: [{ ...drained("a"), state: "down" }] },
    "drain* save_evidence reboot note accept",
  ],
  [
    "drained manually",
    { drains: [drained("a")], remedies: canDrain },
    "save_evidence* note reboot note accept validate+ undrain+",
  ],
  [
    "drained manually and repairable",
    { drains: [drained("a")], remedies: canRepair },
    "note repair*+ note accept undrain+",
  ],
  ["drained automatically", { drains: [drained("a", "x")], remedies: canRepair }, "repair*+ note accept"],
  ["being repaired", { drains: [drained("a", "x")], repairs: [repair] }, "note wait*"],
  [
    "in a paused repair",
    { drains: [drained("a", "x")], repairs: [{ ...repair, isPaused: true }] },
    "note repair*+",
  ],
  [
    "taken over from a repair",
    { drains: [drained("a")], repairs: [repair] },
    "save_evidence* note reboot note accept",
  ],
  [
    "past a failed repair",
    {
      drains: [drained("a", "x")],
      remedies: canDrain,
      node: () => ({ faults: [createFault("repair_failed", "node", "")] }),
    },
    "service* validate+ note accept",
  ],
  [
    "also held for inspection",
    {
      drains: [drained("a")],
      remedies: canDrain,
      node: () => ({ faults: [createFault("inspection_required", "node", "")] }),
    },
    "save_evidence* note reboot note accept",
  ],
])("plans for a lost GPU on a node that is %s", (_, cluster, steps) => {
  expect(plan(lost, cluster)).toBe(steps);
});

it("gives each step its command, and names the jobs that a reboot terminates", () => {
  const node = () => ({ faults: [], jobs: [{ kind: "slurm", id: "7", name: "", user: "" }] as const });
  const steps = planAdvice(lost, ["a"], { drains: [], scheduler: "slurm", node });
  expect(steps.map(({ text, command }) => command ?? text)).toEqual([
    "scontrol update nodename=a state=drain reason=lost",
    "ssh a sudo ringrift bundle -o - > a.tar.gz",
    "ssh a sudo systemctl reboot",
    "If the GPU is still missing, have it inspected.",
    "If it was removed intentionally, run `ringrift accept a`.",
  ]);
  expect(steps[2]?.text).toBe("Reboot the node. This also terminates job 7.");
});

it.each([[["-a;b"]], [["a", "b"]]])("offers no ssh command for %s", (nodes) => {
  expect(JSON.stringify(planAdvice(lost, nodes, { drains: [] }))).not.toContain("ssh");
});

it("offers no repair if the remedy needs more than a reboot", () => {
  const fault = createFault("gpu_lost", "node", "", {
    remedy: [advise.drain(), advise.service("Power-cycle the node.")],
  });
  expect(plan(fault, { drains: [drained("a", "x")], remedies: canRepair })).toBe("save_evidence* service");
});

it("drains only the rest of a group, and repairs one node first", () => {
  const next = (drains: readonly Drain[]) =>
    planAdvice(lost, ["a", "b"], { drains, schedulable: [exposed("b")], remedies: canRepair }).find(
      (step) => step.isNext,
    );
  expect(next([drained("a")])).toMatchObject({ command: "ringrift drain b --reason lost", nodes: ["b"] });
  expect(next([drained("a"), drained("b")])).toMatchObject({ command: "ringrift repair a", nodes: ["a"] });
});

it("adds a drain only for a critical fault that can fail new jobs on a reachable node", () => {
  expect(plan(portDown, { schedulable: [exposed("a")] })).toBe("drain* task accept");
  expect(plan(portDown, { drains: [drained("a")] })).toBe("task* accept");
  expect(plan({ ...portDown, severity: "warning" }, { schedulable: [exposed("a")] })).toBe("task* accept");
  expect(plan(portDown, { schedulable: [exposed("a", "offline")] })).toBe("task* accept");
  expect(plan(createFault("memory_low", "node", ""), { schedulable: [exposed("a")] })).toBe("task*");
});

it("drains before work that disrupts jobs, even if automation would not", () => {
  const damaged = createFault("filesystem_damaged", "mount:/data", "", { severity: "warning" });
  expect(plan(damaged, { scheduler: "slurm" })).toBe("drain* service task");
  expect(plan(damaged, { drains: [drained("a")] })).toBe("service* task");
});

it("gives a member of an incident the incident's steps instead of a reset", () => {
  const fault = createFault("nvlink_down", "gpu:0", "");
  const incident = createFault("shared_fault", "nvlink_down@rack=r1", "");
  const alerts = [
    { ...fault, id: "own", node: "a", state: "firing", explainedBy: "all" },
    { ...incident, id: "all", node: null, state: "firing", explainedBy: null },
  ] as const;
  expect(plan(fault, { alerts, schedulable: [exposed("a", "degraded")] })).toBe("note drain* task");
});

it("has no next step for an informational fault, and no steps for one that is clearing", () => {
  expect(planAdvice({ ...lost, severity: "info" }, ["a"], { drains: [] }).some((step) => step.isNext)).toBe(
    false,
  );
  expect(planAdvice({ ...lost, backSeconds: 3 }, ["a"], { drains: [] })).toEqual([]);
});

it.each([
  ["Drain the node and reboot it; if it recurs, call.", "drain* save_evidence reboot note"],
  ["Fix the original fault, then run `ringrift undrain a`.", "undrain"],
  ["If it is gone, run `ringrift forget a`.", "note"],
  ["Look there: `echo 'One. Two'`", "task*"],
])("reads the action of a user rule: %s", (action, steps) => {
  expect(plan(createCustomFault("x", { severity: "critical", summary: "", action }), {})).toBe(steps);
});

it("never offers a command with a placeholder", () => {
  const fault = createCustomFault("x", { severity: "warning", summary: "", action: "Run: `probe NODE`" });
  expect(planAdvice(fault, ["a b"], { drains: [] })[0]?.command).toBe("probe 'a b'");
  expect(planAdvice(fault, ["a", "b"], { drains: [] })[0]).toMatchObject({
    text: "Run: `probe NODE`.",
    command: null,
  });
});

it("summarizes a remedy as its released action", () => {
  expect(briefAdvice(planAdvice(lost, ["a"], { drains: [] }))).toBe(
    faultCatalog.gpu_lost.action.replace("NODE", "a"),
  );
});

it("shows the steps for the whole node once", () => {
  const [first, second] = [lost, createFault("gpu_broken", "gpu:1", "")].map((fault) =>
    planAdvice(fault, ["a"], { drains: [] }),
  );
  expect(briefAdvice(withoutRepeats(second ?? [], first ?? []))).toBe("Replace the GPU.");
});

it("gives a held node the steps of its hold, also for the original fault", () => {
  const remedy = [
    advise.note("A reboot only cleared the evidence."),
    advise.drain(),
    advise.service("Replace the GPU."),
    advise.undrain(),
  ];
  const hold = createFault("inspection_required", "node", "", { remedy });
  const cluster = { drains: [drained("a", "x")], node: () => ({ faults: [hold] }) };
  expect(plan(hold, cluster)).toBe("note service* undrain");
  expect(plan(createFault("gpu_broken", "gpu:1", ""), cluster)).toBe("note service* undrain");
});

it("puts the fix for a fault that a reboot hides before the reboot for another", () => {
  const faults = [lost, createFault("gpu_broken", "gpu:1", "")];
  const node = (id: string) => ({ faults: id === "a" ? faults : [lost] });
  expect(briefAdvice(planAdvice(lost, ["a"], { drains: [], node }))).toMatch(
    /would hide.* Replace the GPU\. Reboot the node/,
  );
  expect(briefAdvice(planAdvice(lost, ["a", "b"], { drains: [], node }))).toMatch(
    /Inspect a first.* Reboot each node/,
  );
});

it("repairs the repairable node of a group", () => {
  const steps = planAdvice(lost, ["a", "b"], {
    drains: [drained("a"), drained("b")],
    remedies: { repairable: ["b"] },
  });
  expect(steps.find((step) => step.isNext)?.command).toBe("ringrift repair b");
});

it("drains all undrained members of a critical incident, even before their scheduler state is known", () => {
  const cluster = {
    drains: [drained("c")],
    schedulable: [exposed("b"), exposed("d", "offline")],
    remedies: canDrain,
  };
  const [step] = planAdvice(createFault("shared_fault", "port_down@rack=r1", "x"), [..."abcd"], cluster);
  expect(step?.command).toBe("ringrift drain a,b --reason x");
});

it.each([
  "Never run `probe` here.",
  "Do not use `probe`.",
  "Run `sudo reboot`.",
  "Run `nvidia-smi --gpu-reset`.",
  "Run `scancel 7`.",
])("shows the user's action, but offers no command for: %s", (action) => {
  const fault = createCustomFault("x", { severity: "warning", summary: "", action });
  expect(planAdvice(fault, ["a"], { drains: [] })).toMatchObject([{ text: action, command: null }]);
});
