import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { errorText, RingRiftError } from "@ringrift/protocol";
import type { Scalar } from "yaml";
import { defaultStages, type StageDefinition } from "./stage-definition.ts";
import { readStages } from "./stage-file.ts";

/**
 * Reads a user's own stages from a YAML file: a map under the key `stages`. Without a file, those of the system.
 * @throws RingRiftError `STAGES_INVALID` with file, line, key and reason of every mistake.
 */
export function loadStages(file: string | null): readonly StageDefinition[] {
  if (file === null) return defaultStages;
  // Loaded for a file alone: most agents have none.
  const yaml = createRequire(import.meta.url)("yaml") as typeof import("yaml");
  const lines = new yaml.LineCounter();
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    throw invalid([`${file}: ${errorText(error)}`]);
  }
  const { errors, contents } = yaml.parseDocument(text, { lineCounter: lines, prettyErrors: false });
  const at = (offset: number): string => `${file}:${lines.linePos(offset).line}`;
  if (errors.length > 0) throw invalid(errors.map(({ pos, message }) => `${at(pos[0])}: ${message}`));
  // Read anew, since this form bounds what aliases may grow to.
  const data: unknown = yaml.parse(text, { maxAliasCount: 100 });
  const keys = typeof data === "object" && data !== null ? Object.keys(data) : [];
  if (keys.length !== 1 || keys[0] !== "stages")
    throw invalid([`${file}:1: expected a mapping under \`stages\` and no other top-level keys`]);
  const { stages, mistakes } = readStages((data as { readonly stages: unknown }).stages);
  if (mistakes.length === 0) return stages;

  /** Where the last of these keys stands that is there. */
  function offsetOf(path: readonly string[]): number {
    let node: unknown = contents;
    let offset = 0;
    for (const key of path) {
      const pairs = yaml.isMap(node) ? node.items : [];
      const pair = pairs.find((one) => yaml.isScalar(one.key) && String(one.key.value) === key);
      if (pair === undefined) break;
      offset = (pair.key as Scalar).range?.[0] ?? offset;
      node = pair.value;
    }
    return offset;
  }
  const textOf = (path: readonly string[], reason: string): string =>
    `${at(offsetOf(path))}: ${path.join(".")}: ${reason}`;
  throw invalid(mistakes.map(({ keys, reason }) => textOf(["stages", ...keys], reason)));
}

function invalid(mistakes: readonly string[]): RingRiftError {
  return new RingRiftError(mistakes.join("\n"), {
    code: "STAGES_INVALID",
    nextStep: "See `ringrift manual pipeline` for the file format.",
  });
}
