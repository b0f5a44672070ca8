import { z } from "zod";
import type { Shape } from "../shape.ts";

/** Each role includes the ones before it. */
export const roles = ["viewer", "operator", "admin"] as const;
export type Role = (typeof roles)[number];

export const actorSchema = z
  .object({
    name: z.string().max(200).describe("Verified name of the token, user or node."),
    via: z
      .string()
      .max(20)
      .describe(
        "Authentication method: `token`, `token_file`, `proxy`, `local` or `node_key`. `policy` marks an automatic action.",
      ),
    role: z.enum(roles).nullable().describe("Null for a proxy user who is not mapped to a role."),
  })
  .meta({ id: "Actor", description: "An authenticated caller." });
export interface Actor extends Shape<typeof actorSchema> {}

/** The names under which the tokens in `apiTokenFile` and `viewerTokenFile` appear. */
export const fileTokenNames = { admin: "api-token", viewer: "viewer-token" } as const;

export const tokenNameSchema = z
  .string()
  .regex(
    /^[A-Za-z0-9][\w.@-]{0,39}$/,
    "expected 1 to 40 letters, digits and . _ @ -, starting with a letter or digit",
  );

const tokenInfoSchema = z
  .object({
    name: z.string(),
    role: z.enum(roles),
    createdAt: z.number(),
    expiresAt: z.number().nullable().describe("Null if the token does not expire."),
  })
  .meta({ id: "Token" });
export interface TokenInfo extends Shape<typeof tokenInfoSchema> {}

export const tokenListSchema = z
  .object({ schema: z.literal("ringrift.tokens/1"), tokens: z.array(tokenInfoSchema), timestamp: z.number() })
  .meta({ id: "TokenList" });
export interface TokenList extends Shape<typeof tokenListSchema> {}

export const createdTokenSchema = tokenInfoSchema
  .extend({
    schema: z.literal("ringrift.token/1"),
    token: z.string().describe("The secret. It cannot be retrieved again."),
  })
  .meta({ id: "CreatedToken" });
