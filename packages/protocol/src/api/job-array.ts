import { z } from "zod";
import type { Shape } from "../shape.ts";
import { arrayOutcomes } from "./array-tasks.ts";
import { stateTones } from "./state-tone.ts";

const taskGroup = z.object({
  outcome: z.enum(arrayOutcomes).catch("unknown"),
  state: z
    .object({ tone: z.enum(stateTones), text: z.string() })
    .optional()
    .catch(undefined)
    .describe("The display name that these tasks have in the job lists, such as `training`."),
  cause: z.string().describe("The diagnosis that these tasks share. Can be empty."),
  tasks: z.int(),
  examples: z.array(z.string()).describe("Up to 3 task IDs, such as `4_1`."),
});

export const jobArraySchema = z
  .object({
    id: z.string().describe("The ID that `sbatch` printed."),
    name: z.string(),
    user: z.string().nullable(),
    tasks: z.int().describe("Tasks seen on a GPU in the last 30 days. Pending tasks are not included."),
    groups: z.array(taskGroup).describe("Each task counts once, by its latest attempt. Failures are first."),
    truncated: z.boolean().describe("True if ended tasks may be missing from the counts."),
  })
  .meta({ id: "JobArray", description: "The tasks of a Slurm job array, by outcome." });
export interface JobArray extends Shape<typeof jobArraySchema> {}
