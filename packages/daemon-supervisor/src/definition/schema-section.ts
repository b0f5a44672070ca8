import { nearestName } from "@ringrift/protocol/internal";
import { z } from "zod";

/** An object of known keys. The error of an unknown key names the nearest one. */
export function section<Keys extends z.core.$ZodLooseShape>(shape: Keys) {
  return z.strictObject(shape, {
    error: (issue) => {
      if (issue.code === "invalid_type" && issue.input !== undefined)
        return `must be a mapping; valid keys: ${Object.keys(shape).join(", ")}`;
      if (issue.code !== "unrecognized_keys") return undefined;
      const keys: readonly string[] = Array.isArray(issue.keys) ? issue.keys : [];
      return keys.map((key) => unknownKeyText(key, Object.keys(shape))).join("\n");
    },
  });
}

function unknownKeyText(key: string, known: readonly string[]): string {
  const near = nearestName(key, known);
  return near === null
    ? `unknown key; valid keys: ${known.join(", ")}`
    : `unknown key; did you mean ${near}?`;
}

export const word = z.string().refine((text) => !text.includes("\0"), "must not contain a NUL character");
export const argv = z
  .array(word)
  .min(1, "requires an executable")
  .max(1000)
  .refine((words) => words[0] !== "", { message: "requires an executable, not an empty string", path: [0] });
/** Seconds, up to a day. */
export const span = z.number().positive().max(86_400);
