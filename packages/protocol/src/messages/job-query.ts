import { z } from "zod";
import type { Shape } from "../shape.ts";

/** `topic` selects the `squeue` columns. A server that does not know it responds with `unavailable`. */
export const jobQuerySchema = z.object({ job: z.string().max(200), topic: z.string().max(40) });
/** An agent's request to read a Slurm job, which the server does once for all of the job's nodes. */
export interface JobQuery extends Shape<typeof jobQuerySchema> {}

export const jobReplySchema = z
  .union([z.array(z.string().max(200)).max(16), z.enum(["busy", "unavailable"])])
  .catch("unavailable");
/** The columns, or none if the job does not exist. `busy`: retry later. `unavailable`: query Slurm directly. */
export type JobReply = Shape<typeof jobReplySchema>;
