import { randomBytes } from "node:crypto";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { hashToken } from "@ringrift/endpoints/internal";
import {
  createdTokenSchema,
  roles,
  type TokenList,
  tokenListSchema,
  tokenNameSchema,
} from "@ringrift/protocol/internal";
import { z } from "zod";
import { decisionRefusals, type ProposalParts, propose, refusedOrUndecided } from "../decisions/proposals.ts";

const lifetime = "expected a lifetime from 1 s to 3650 days";
const tokenBody = z
  .strictObject({
    name: tokenNameSchema.describe("The person or service that uses the token. It appears in the audit log."),
    role: z.enum(roles),
    expiresInSeconds: z
      .number()
      .min(1, lifetime)
      .max(3650 * 86_400, lifetime)
      .optional()
      .describe("By default, the token does not expire."),
  })
  .meta({ id: "TokenBody" });

export function addTokenRoutes(
  app: EndpointsApp,
  parts: ProposalParts<"operatorDecisions" | "wallSeconds">,
): void {
  const { operatorDecisions, wallSeconds } = parts.cluster;
  const addRoute = routeAdder(app, "access", {
    ...decisionRefusals,
    TOKEN_EXISTS: { status: 409, title: "Name in use" },
    TOO_MANY_TOKENS: { status: 409, title: "Rejected" },
    TOKEN_UNKNOWN: { status: 404, title: "Token not found" },
  });
  const list = (): TokenList => ({
    schema: "ringrift.tokens/1",
    tokens: (operatorDecisions().tokens ?? []).map(({ hash: _, ...token }) => token),
    timestamp: wallSeconds(),
  });
  addRoute("GET /v1/tokens", {
    does: "Lists named tokens, without their secrets.",
    role: "admin",
    answers: { 200: tokenListSchema },
    handle: list,
  });
  addRoute("POST /v1/tokens", {
    does: "Creates a named token that is valid on every server.",
    role: "admin",
    audit: ({ body }) => `Create ${body.role} token ${body.name}`,
    body: tokenBody,
    answers: { 200: createdTokenSchema, ...refusedOrUndecided },
    handle: async ({ body: { name, role, expiresInSeconds } }) => {
      // The prefix lets secret scanners recognize it.
      const token = `rrt_${randomBytes(32).toString("hex")}`;
      const expiresAt = expiresInSeconds === undefined ? null : Math.ceil(wallSeconds() + expiresInSeconds);
      const info = { name, role, createdAt: Math.floor(wallSeconds()), expiresAt };
      await propose(parts, { type: "create_token", ...info, hash: hashToken(token) });
      return { schema: "ringrift.token/1" as const, ...info, token };
    },
  });
  addRoute("DELETE /v1/tokens/:name", {
    does: "Revokes a named token, and ends its sessions and streams. Returns the remaining tokens.",
    role: "admin",
    audit: ({ name }) => `Revoke token ${name}`,
    parameters: { name: tokenNameSchema.describe("Token name.") },
    answers: { 200: tokenListSchema, 404: "Token not found.", ...refusedOrUndecided },
    handle: async ({ name }) => {
      await propose(parts, { type: "revoke_token", name });
      return list();
    },
  });
}
