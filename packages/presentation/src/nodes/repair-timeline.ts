// core: pure

import type { Repair, RepairStepName, StateTone } from "@ringrift/protocol/internal";
import { repairStepLabels } from "./maintenance-text.ts";

export interface TimelineRow {
  readonly label: string;
  readonly state:
    | Repair["steps"][number]["state"]
    | "pending"
    | "canceled"
    | "stopped"
    | "not run"
    | "not recorded";
  readonly tone: StateTone;
  readonly at: number | null;
  readonly detail: string;
}

/** Not imported from the schema, which would add zod to the dashboard. */
const repairSteps = Object.keys(repairStepLabels) as readonly RepairStepName[];

const tones = {
  waiting: "warning",
  running: "warning",
  done: "ok",
  skipped: "unknown",
  failed: "critical",
} as const;

export function repairTitle({ state, manual, isPaused }: Repair): string {
  const progress = isPaused ? "paused" : "in progress";
  return `${manual ? "Manual" : "Automatic"} repair ${state === "running" ? progress : state}`;
}

export function repairCause({ kind, kindTitle, alert, manual }: Repair): readonly string[] {
  return [
    ...(kind === null ? [] : [kindTitle ?? kind]),
    manual ? `requested by ${manual.by || "an operator"}` : `alert ${alert}`,
  ];
}

/** All six steps. Once a repair has ended, none of them is running or pending. */
export function repairTimeline({ state, steps }: Repair): readonly TimelineRow[] {
  const isRunning = state === "running";
  const reached = Math.max(...steps.map(({ step }) => repairSteps.indexOf(step)));
  return repairSteps.map((name, index) => {
    const step = steps.find((each) => each.step === name);
    const row = { label: repairStepLabels[name], tone: "unknown", at: step?.at ?? null, detail: "" } as const;
    if (step === undefined)
      return { ...row, state: index < reached ? "not recorded" : isRunning ? "pending" : "not run" };
    if (!isRunning && (step.state === "running" || step.state === "waiting"))
      return { ...row, state: "stopped" };
    // 0.4.0 accepts no other state for the step that a cancellation interrupts.
    if (state === "canceled" && step === steps.at(-1) && step.state === "skipped")
      return { ...row, state: "canceled", detail: step.detail };
    return { ...row, state: step.state, tone: tones[step.state], detail: step.detail };
  });
}
