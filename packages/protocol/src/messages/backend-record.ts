import { z } from "zod";
import type { Shape } from "../shape.ts";
import { clusterStateSchema } from "./frames.ts";

/** The content of a server's `backend.json`. */
export const backendRecordSchema = z.object({
  format: z.literal(1),
  voter: z.string(),
  /** The server's epoch generation when the file was written. */
  generation: z.int().min(0),
  /** The voters in the `servers` setting. */
  configured: z.array(z.string()),
  /** The copy of etcd. Null while the vote file is still current. */
  state: clusterStateSchema.nullable(),
  /** An unfinished migration. */
  commitment: z.object({ to: clusterStateSchema.shape.from, era: z.int().min(0) }).nullable(),
});
export interface BackendRecord extends Shape<typeof backendRecordSchema> {}
