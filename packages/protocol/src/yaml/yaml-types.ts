// core: pure
import type { z } from "zod";
import { readSeconds } from "../input/duration.ts";
import { readBoolean, readChoice, readNumber } from "../input/scalar.ts";

type Container = Record<PropertyKey, unknown>;

/**
 * Converts the strings of a YAML document where the schema expects a number, boolean or choice. Keys that end in `Seconds` also accept
 * durations. Invalid values are left for the schema to report.
 */
export function withSchemaTypes(data: unknown, schema: z.ZodType): unknown {
  // Unlike structuredClone, this separates aliases, which may be used with different types.
  const copy: Container = JSON.parse(JSON.stringify(data));
  for (const issue of schema.safeParse(data).error?.issues ?? []) {
    const key = issue.path.at(-1) ?? "";
    const parent = issue.path
      .slice(0, -1)
      .reduce<Container | undefined>((node, step) => node?.[step] as Container | undefined, copy);
    const text = parent?.[key];
    if (parent !== undefined && typeof text === "string")
      parent[key] = convert(text, String(key), issue) ?? text;
  }
  return copy;
}

function convert(text: string, key: string, issue: z.core.$ZodIssue): string | number | boolean | null {
  if (issue.code === "invalid_value" && typeof issue.values[0] === "boolean") return readBoolean(text);
  if (issue.code === "invalid_value") return readChoice(text, issue.values.map(String));
  if (issue.code !== "invalid_type") return null;
  if (issue.expected === "boolean") return readBoolean(text);
  if (issue.expected !== "number") return null;
  if (/^0(x[\da-fA-F]+|o[0-7]+)$/.test(text)) return Number(text);
  return key.endsWith("Seconds") ? readSeconds(text) : readNumber(text);
}
