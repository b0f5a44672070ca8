import { hash } from "node:crypto";
import { maxLabelLength } from "@ringrift/protocol/internal";

const hashLength = 8;

/** A valid label value. A text that does not fit keeps its end, where the leaf is, behind a hash that keeps it distinct. */
export function labelValue(text: string): string {
  const valid = text.replace(/[^\w.:/-]/g, "_");
  if (valid === text && text.length <= maxLabelLength) return text;
  const end = valid.slice(hashLength + 1 - maxLabelLength);
  return `${hash("sha256", text).slice(0, hashLength)}/${end === valid ? end : end.replace(/^[^/:]*[/:]/, "")}`;
}
