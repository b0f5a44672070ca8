// core: pure
import { RingRiftError } from "@ringrift/protocol";
import { fileTokenNames, roles, type TokenInfo, tokenNameSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { StoredDecisions } from "./stored-decisions.ts";

const maxTokens = 200;

export interface StoredToken extends TokenInfo {
  readonly hash: string;
}

const name = tokenNameSchema;
const role = z.enum(roles);
const hash = z.string().regex(/^[\w-]{22}$/);
const createdAt = z.int();
const expiresAt = z.int().nullable();
/** A tuple takes about 70 characters of the replicated state, half as many as an object. */
const rowSchema = z.tuple([name, role, hash, createdAt, expiresAt]);

export const tokenProposalSchemas = [
  z.strictObject({ type: z.literal("create_token"), name, role, hash, createdAt, expiresAt }),
  z.strictObject({ type: z.literal("revoke_token"), name }),
] as const;
type TokenProposal = z.output<(typeof tokenProposalSchemas)[number]>;

/** A row that this version cannot parse grants no access. */
export function readTokens({ tokens = [] }: StoredDecisions): readonly StoredToken[] {
  return tokens.flatMap((row) => tokenOf(row) ?? []);
}

/** Creating a token also deletes the expired ones. @throws RingRiftError `TOKEN_EXISTS`, `TOKEN_UNKNOWN`, `TOO_MANY_TOKENS` */
export function applyToken(decisions: StoredDecisions, proposal: TokenProposal): StoredDecisions {
  const rows = decisions.tokens ?? [];
  const isReserved = Object.values<string>(fileTokenNames).includes(proposal.name.toLowerCase());
  if (isReserved)
    throw new RingRiftError(
      `The name ${proposal.name} is reserved for a token that is configured as a file.`,
      {
        code: "TOKEN_EXISTS",
        nextStep: "To change that token, replace the contents of its file on every server.",
      },
    );
  const isNamed = (row: unknown): boolean => tokenOf(row)?.name.toLowerCase() === proposal.name.toLowerCase();
  if (proposal.type === "revoke_token") {
    if (rows.some(isNamed)) return { ...decisions, tokens: rows.filter((row) => !isNamed(row)) };
    throw new RingRiftError(`Token ${proposal.name} was not found.`, {
      code: "TOKEN_UNKNOWN",
      nextStep: "List tokens with: ringrift token list",
    });
  }
  if (rows.some((row) => tokenOf(row)?.hash === proposal.hash)) return decisions;
  const kept = rows.filter(
    (row) => (tokenOf(row)?.expiresAt ?? Number.POSITIVE_INFINITY) > proposal.createdAt,
  );
  if (kept.some(isNamed))
    throw new RingRiftError(`Token ${proposal.name} already exists.`, {
      code: "TOKEN_EXISTS",
      nextStep: `Choose another name, or revoke it first: ringrift token revoke ${proposal.name}`,
    });
  if (kept.length >= maxTokens)
    throw new RingRiftError(`The limit of ${maxTokens} tokens has been reached.`, {
      code: "TOO_MANY_TOKENS",
      nextStep: "Revoke unused tokens, or use single sign-on for people. See `ringrift manual sso`.",
    });
  const row = [proposal.name, proposal.role, proposal.hash, proposal.createdAt, proposal.expiresAt];
  return { ...decisions, tokens: [...kept, row] };
}

function tokenOf(row: unknown): StoredToken | null {
  const { data } = rowSchema.safeParse(row);
  return data === undefined
    ? null
    : { name: data[0], role: data[1], hash: data[2], createdAt: data[3], expiresAt: data[4] };
}
