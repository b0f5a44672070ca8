import { z } from "zod";
import type { Shape } from "../shape.ts";

export const repairSteps = ["drain", "wait", "evidence", "reboot", "validate", "undrain"] as const;
export type RepairStepName = (typeof repairSteps)[number];

export const repairStepSchema = z.object({
  step: z.enum(repairSteps),
  state: z.enum(["waiting", "running", "done", "skipped", "failed"]),
  at: z.number().min(0).describe("Unix timestamp at which the step entered this state."),
  detail: z.string().max(500),
});
export interface RepairStep extends Shape<typeof repairStepSchema> {}

export const manualRepairSchema = z
  .object({
    id: z.string().max(20).describe("Takes the place of an automatic repair's alert ID."),
    boot: z.string().max(12).describe("Identifies the only boot that the repair may end."),
    drain: z.string().max(20).describe("Fingerprint of the drain for which it was requested."),
    claim: z.string().max(20).optional().describe("Fingerprint of that drain's owner and whole reason."),
    by: z.string().max(100),
    keepsDrain: z.boolean().describe("True if the node had a manual drain, which stays in place."),
  })
  .meta({ id: "ManualRepair", description: "An operator's request to repair a node." });
export interface ManualRepair extends Shape<typeof manualRepairSchema> {}

export const repairSchema = z
  .object({
    node: z.string().max(200),
    alert: z.string().max(20),
    kind: z.string().max(100).nullable().describe("The fault kind that started it. Null if unknown."),
    kindTitle: z.string().max(100).optional().describe("The display name of `kind`. Only in responses."),
    state: z
      .enum(["running", "failed", "completed", "canceled"])
      .describe(
        "`failed`: the node is still drained or faulty. `canceled`: its drain was removed or replaced.",
      ),
    manual: manualRepairSchema
      .pick({ by: true, keepsDrain: true })
      .optional()
      .describe("Present if an operator requested it."),
    isPaused: z.boolean().optional().describe("True while it waits for automation to be resumed."),
    isRebootDeclined: z.boolean().optional().describe("True if it failed without requesting its reboot."),
    earlierValidation: z.string().max(60).optional().describe("ID of a validation that predates the repair."),
    rebootAt: z
      .number()
      .min(0)
      .optional()
      .describe("When its only reboot was approved, as a Unix timestamp."),
    rebootFrom: z.string().max(12).optional().describe("Identifies the boot that this reboot ended."),
    steps: z.array(repairStepSchema).max(repairSteps.length).describe("The steps reached so far, in order."),
  })
  .meta({ id: "Repair", description: "The latest repair of a node." });
export interface Repair extends Shape<typeof repairSchema> {}

export function isRebooting({ state, steps }: Repair): boolean {
  const last = steps.at(-1);
  return state === "running" && last?.step === "reboot" && last.state === "running";
}

/** How long a rebooted node may be unresponsive before its repair fails. Its validation lease is as long. */
export const repairStallSeconds = 120;
