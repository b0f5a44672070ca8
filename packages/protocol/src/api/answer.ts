import { z } from "zod";
import { stateTones } from "./state-tone.ts";

/** The first line of a screen of the page, and the one below it. */
export const pageHeadline = z.object({ tone: z.enum(stateTones), title: z.string(), text: z.string() });

export const incompleteHistory = z
  .string()
  .optional()
  .describe("Present if the server may lack part of the requested history. States the reason.");

/** An answer of the API, with its name in the API description and the one that it sends itself. */
export function answer<Name extends string, Fields extends z.ZodRawShape>(
  id: string,
  schema: Name,
  fields: Fields,
) {
  return z.object({ schema: z.literal(schema), ...fields }).meta({ id });
}
