import type { TrainerReport } from "@ringrift/jobs/internal";
import { describe, expect, it } from "vitest";
import { circuitFaults, stageFaults } from "./stage-faults.ts";
import { createStages } from "./stages.ts";

const start = 1_800_000_000;
const hour = 3600;

function faultsAfter(hours: number, reports: Readonly<Record<string, TrainerReport>>) {
  const stages = createStages();
  for (const [stage, report] of Object.entries(reports)) stages.record(stage, report, start);
  return stageFaults(stages.reports(start + hours * hour));
}

it("A stage without progress for longer than its limit is a fault", () => {
  expect(faultsAfter(24, { training: { step: 1 } })).toEqual([]);
  expect(faultsAfter(25, { training: { step: 1 }, promotion: { step: 1 } })).toEqual([
    {
      kind: "stage_overdue",
      subject: "stage:training",
      severity: "warning",
      summary: "Stage training made no progress for more than 24 h",
      action: "Check the trainer for this stage.",
      alertAfterSeconds: 60,
      evidence: "progress 25 h ago; the limit is 24 h",
    },
  ]);
});

it("The fault names the signal that is missing", () => {
  const faults = faultsAfter(9, {
    selfplay: { state: "warming up" },
    data_sync: { success: true },
    npz_export: { newestDataAt: start },
  });
  expect(faults.map(({ summary }) => summary)).toEqual([
    "Stage selfplay reported no progress, success or data for more than 6 h",
    "Stage data_sync had no successful run for more than 8 h",
    "Stage npz_export had no new data for more than 8 h",
  ]);
});

it("The advice names the folder, the command or the job that the signal comes from", () => {
  const stages = createStages([
    { name: "exports", limitHours: 1, from: { folder: "/data/new exports" } },
    { name: "sync", limitHours: 1, from: { command: ["check-sync"], everySeconds: 60, timeoutSeconds: 9 } },
    { name: "training", limitHours: 1 },
  ]);
  stages.record("exports", { newestDataAt: start }, start);
  stages.record("sync", { success: false, error: "exit code 2: no route" }, start);
  stages.record("training", { step: 1 }, start, { kind: "slurm", id: "4711", name: "", user: "ada" });
  const reports = stages.reports(start + 2 * hour);
  expect(stageFaults(reports).map(({ action }) => action)).toEqual([
    "Check the process that writes to /data/new exports on NODE.",
    "Run check-sync on NODE and check its output.",
    "Inspect job 4711 on NODE.",
  ]);
  expect(circuitFaults([{ name: "sync", state: "open", critical: false }], reports)).toMatchObject([
    { evidence: "exit code 2: no route", action: "Run check-sync on NODE and check its output." },
  ]);
});

describe("the faults of circuit breakers", () => {
  it("are critical for a stage that training cannot do without, and end when the breaker is closed", () => {
    const circuits = [
      { name: "training", state: "open", critical: true },
      { name: "selfplay", state: "half_open", critical: false },
      { name: "promotion", state: "closed", critical: true },
    ] as const;
    expect(circuitFaults(circuits).map(({ subject, severity }) => [subject, severity])).toEqual([
      ["stage:training", "critical"],
      ["stage:selfplay", "warning"],
    ]);
  });
});
