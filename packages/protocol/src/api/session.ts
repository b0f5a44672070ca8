import { z } from "zod";
import type { Shape } from "../shape.ts";
import { actorSchema } from "./access.ts";
import { nextStepSchema } from "./first-run.ts";

export const sessionSchema = z
  .object({
    mayChange: z.boolean().describe("Whether the caller has at least the operator role."),
    until: z.number().nullable().describe("Session expiry. Null if not signed in."),
    hasToken: z.boolean().describe("Whether an API token is configured."),
    actor: actorSchema.nullable().describe("Null if the caller is not authenticated."),
    help: nextStepSchema.describe("Instructions for obtaining or creating the token."),
  })
  .meta({ id: "Session" });
/** The answer of `GET /v1/session`. */
export interface Session extends Shape<typeof sessionSchema> {}
