import { clip, validationLimits } from "@ringrift/protocol/internal";

/** Tool output as one bounded line, without colors or control characters. */
export function resultText(text: string, limit: number = validationLimits.text): string {
  const plain = text.replace(/\p{Cc}\[[\d;]*m/gu, "").replace(/[\p{Cc}\p{Cf}\s]+/gu, " ");
  return clip(plain.trim(), limit).toWellFormed();
}

/** The lines that contain words. */
export function textLines(output: string): readonly string[] {
  return output
    .split(/[\r\n]/)
    .filter((line) => /[\p{L}\d]/u.test(line))
    .map((line) => line.trim());
}
