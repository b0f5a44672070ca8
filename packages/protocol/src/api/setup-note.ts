import { z } from "zod";
import type { Shape } from "../shape.ts";

export const setupNoteSchema = z.object({ title: z.string(), text: z.string() });

/** What an agent lacks the access to monitor. It is not a fault. */
export interface SetupNote extends Shape<typeof setupNoteSchema> {}
