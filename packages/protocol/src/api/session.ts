import { z } from "zod";
import type { Shape } from "../shape.ts";
import { nextStepSchema } from "./first-run.ts";

export const sessionSchema = z
  .object({
    mayChange: z.boolean().describe("Whether this caller may change things now."),
    until: z.number().nullable().describe("When the page's sign-in ends. Null where it is not signed in."),
    hasToken: z.boolean().describe("Whether the server has an API token to sign in with."),
    help: nextStepSchema.describe("How people get the token, or how they make one."),
  })
  .meta({ id: "Session" });
/** The answer of `GET /v1/session`. */
export interface Session extends Shape<typeof sessionSchema> {}
