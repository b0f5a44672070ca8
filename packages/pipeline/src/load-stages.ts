import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { parseYaml, readYamlText } from "@ringrift/protocol/internal/yaml";
import { defaultStages, type StageDefinition } from "./stage-definition.ts";
import { readStages } from "./stage-file.ts";

/**
 * Reads a user's own stages from a YAML file: a map under the key `stages`. Without a file, those of the system.
 * @throws RingRiftError `STAGES_INVALID` with file, line, key and reason of every mistake.
 */
export function loadStages(file: string | null): readonly StageDefinition[] {
  if (file === null) return defaultStages;

  let text: string;
  try {
    text = readYamlText(file);
  } catch (error) {
    throw invalid([`${file}: ${errorText(error)}`]);
  }
  const { data, errors, positionOf } = parseYaml(text);
  if (errors.length > 0) throw invalid(errors.map(({ line, message }) => `${file}:${line}: ${message}`));
  const keys = typeof data === "object" && data !== null ? Object.keys(data) : [];
  if (keys.length !== 1 || keys[0] !== "stages")
    throw invalid([`${file}:1: expected a mapping under \`stages\` and no other top-level keys`]);
  const { stages, mistakes } = readStages((data as { readonly stages: unknown }).stages);
  if (mistakes.length === 0) return stages;

  const textOf = (path: readonly string[], reason: string): string =>
    `${file}:${positionOf(path).line}: ${path.join(".")}: ${reason}`;
  throw invalid(mistakes.map(({ keys, reason }) => textOf(["stages", ...keys], reason)));
}

function invalid(mistakes: readonly string[]): RingRiftError {
  return new RingRiftError(mistakes.join("\n"), {
    code: "STAGES_INVALID",
    nextStep: "See `ringrift manual pipeline` for the file format.",
  });
}
