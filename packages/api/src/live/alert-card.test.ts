import { lostGpu } from "@ringrift/cluster-state/test-kit";
import { joinIncidents, listConcerns } from "@ringrift/presentation/internal";
import type { OpenFault } from "@ringrift/protocol";
import { advise, type Repair, withRemedy } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { alertCardOf } from "./alert-card.ts";

const lost: OpenFault = withRemedy(lostGpu, [advise.drain(), advise.reboot()]);
const step = { step: "reboot", state: "running", at: 0, detail: "" } as const;
const running: Repair = { node: "a", alert: "a1", kind: "gpu_lost", state: "running", steps: [step] };

function advice(ids: readonly string[], repair: Repair, fault: OpenFault = lost): string {
  const nodes = ids.map((id) => ({ id, role: "agent", state: "unhealthy", faults: [fault] }) as const);
  const parts = {
    alerts: [],
    drains: [],
    jobs: [],
    scheduler: "slurm",
    receivers: "none",
    isAlone: false,
  } as const;
  return joinIncidents(listConcerns({ nodes, faults: [] }, []), 0)
    .flatMap(
      (cause) =>
        alertCardOf(cause, { ...parts, repairs: [repair], node: () => null, wallSeconds: 0 }).steps ?? [],
    )
    .map(({ text, command }) => text + (command === null ? "" : " $"))
    .join(" ");
}

it("replaces the advice to drain and reboot while a repair runs", () => {
  expect(advice(["a"], running)).toBe(
    "Automatic repair is in progress. Current step: reboot. No manual drain or reboot is needed.",
  );
});

it("keeps that advice for other nodes, before the drain, and after a failure", () => {
  const manual = "Drain the node. $ Save a support bundle before any reset or reboot: $ Reboot the node. $";
  expect(advice(["b"], running)).toBe(manual);
  expect(advice(["a"], { ...running, state: "failed" })).toBe(manual);
  expect(advice(["a"], { ...running, steps: [{ ...step, step: "drain", state: "waiting" }] })).toBe(
    "Drain the node. $ Automatic repair is in progress. Current step: drain. No manual reboot is needed.",
  );
  expect(advice(["a", "b"], running)).toMatch(
    /^A repair is in progress on a. The next steps apply to the other nodes. Drain b. \$ Save/,
  );
});

it("keeps the advice for a fault that a repair does not address", () => {
  expect(
    advice(["a"], running, withRemedy({ ...lost, kind: "disk_full" }, [advise.task("Free space.")])),
  ).toBe("Free space.");
});
