import type { z } from "zod";
import type { Problem } from "./problem.ts";

export const maxBodyBytes: number = 64 * 1024;

const tooLarge = { status: 413, title: "Body too large", code: "BODY_TOO_LARGE" } as const;
const invalid = { status: 400, title: "Invalid request body" } as const;

/**
 * Reads a JSON body of at most 64 KiB and checks it; the problem names the field. The body is optional if the schema
 * accepts `{}`.
 *
 * @param parse Throws for a text that is no JSON.
 */
export async function jsonBody<T>(
  request: Request,
  schema: z.ZodType<T>,
  parse: (text: string) => unknown = JSON.parse,
): Promise<{ readonly value: T } | Problem> {
  const text = await boundedText(request);
  if (text === null) return { ...tooLarge, detail: `The request body exceeds ${maxBodyBytes} bytes.` };
  let parsed: unknown;
  try {
    parsed = text === "" && schema.safeParse({}).success ? {} : parse(text);
  } catch {
    return { ...invalid, code: "BODY_NOT_JSON", detail: "The request body is not valid JSON." };
  }
  const checked = schema.safeParse(parsed);
  if (checked.success) return { value: checked.data };
  const issue = checked.error.issues[0];
  const field = issue?.path.join(".") || "(root)";
  return {
    ...invalid,
    code: "BODY_INVALID",
    detail: `Field ${field}: ${issue?.message ?? "invalid"}.`,
    field,
  };
}

async function boundedText(request: Request): Promise<string | null> {
  if (request.body === null) return "";
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of request.body) {
    size += chunk.byteLength;
    if (size > maxBodyBytes) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}
