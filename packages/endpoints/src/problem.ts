import { RingRiftError, type Shape } from "@ringrift/protocol";
import { NodeHeldError } from "@ringrift/protocol/internal";
import type { Context } from "hono";
import type { ContentfulStatusCode } from "hono/utils/http-status";
import { z } from "zod";

export const problemSchema = z
  .object({
    type: z.string(),
    status: z.int(),
    title: z.string(),
    detail: z.string().describe("Human-readable description of the error and how to fix it."),
    code: z.string().describe("Stable, machine-readable error code, such as `BODY_INVALID`."),
    field: z.string().optional().describe("The invalid field or parameter."),
    hold: z.string().optional().describe("With `NODE_HELD`: the ID to send in `overrideHolds`."),
  })
  .meta({ id: "Problem", description: "The format of all error responses (RFC 9457)." });

/** An error as RFC 9457 has it. */
export interface Problem extends Omit<Shape<typeof problemSchema>, "type" | "status"> {
  readonly status: ContentfulStatusCode;
  /** After so long the caller may try again. A header, no part of the body. */
  readonly retryAfterSeconds?: number;
}

/** Answers with `application/problem+json`. */
export function problem(context: Context, { retryAfterSeconds, ...facts }: Problem): Response {
  if (retryAfterSeconds !== undefined) context.header("retry-after", String(retryAfterSeconds));
  return context.body(JSON.stringify({ type: "about:blank", ...facts }), facts.status, {
    "content-type": "application/problem+json",
  });
}

/** A parameter that cannot be read, or that does not fit the others. */
export class QueryError extends RingRiftError {
  readonly field: string;

  constructor(field: string, message: string) {
    super(message, { code: "QUERY_INVALID" });
    this.field = field;
  }
}

/** How errors are answered, by their code; `default` is for all others. */
export type Refusals = Readonly<Record<string, Omit<Problem, "detail" | "code">>>;

/** Those that routes of every kind may throw. */
const common: Refusals = {
  TOO_MANY_STREAMS: { status: 503, title: "Too many streams" },
  TOO_MANY_READS: { status: 503, title: "Too many requests", retryAfterSeconds: 1 },
};

/** The problem that an error means to the caller; null for a fault of this program. */
export function problemOf(error: unknown, refusals: Refusals): Problem | null {
  if (!(error instanceof RingRiftError)) return null;
  const { code, message, nextStep = "" } = error;
  const refusal =
    error instanceof QueryError
      ? ({ status: 400, title: "Invalid query", field: error.field } as const)
      : (refusals[code] ?? common[code] ?? refusals.default);
  if (refusal === undefined) return null;
  const detail = `${message} ${nextStep}`.trim();
  return { ...refusal, code, detail, ...(error instanceof NodeHeldError && { hold: error.hold }) };
}
