import { isYamlMapping, parseYaml } from "@ringrift/protocol/internal/yaml";
import type { ConfigProblem } from "./config-error.ts";

/** One `key: value` of a YAML file with its place, as `file:line:column`. */
interface FileEntry {
  readonly key: string;
  readonly text: string;
  readonly source: string;
}

export interface FileReading {
  readonly entries: readonly FileEntry[];
  readonly problems: readonly ConfigProblem[];
}

/**
 * Reads a flat YAML map of settings. Lists are joined by commas, as the variables write them; so are the pairs of a map, which only
 * the keys in `maps` may have.
 */
export function readConfigText(path: string, text: string, maps: readonly string[]): FileReading {
  const { data, errors, positionOf } = parseYaml(text);
  const problems: ConfigProblem[] = errors.map(({ line, col, message }) => ({
    key: path,
    source: `${path}:${line}:${col}`,
    value: null,
    problem: `invalid YAML: ${message}`,
  }));
  if (data === null) return { entries: [], problems };
  if (!isYamlMapping(data)) {
    const problem = "expected a mapping with one `key: value` per line";
    return { entries: [], problems: [{ key: path, source: `${path}:1:1`, value: null, problem }] };
  }
  const entries: FileEntry[] = [];
  for (const [key, given] of Object.entries(data)) {
    const { line, col } = positionOf([key]);
    const source = `${path}:${line}:${col}`;
    const value = valueText(maps.includes(key) && isYamlMapping(given) ? pairsOf(given) : given);
    if (value === null) {
      const problem = "expected a non-empty value or a flat list";
      problems.push({ key, source, value: null, problem, kind: "invalid_shape" });
    } else {
      entries.push({ key, text: value, source });
    }
  }
  return { entries, problems };
}

function valueText(value: unknown): string | null {
  if (typeof value === "string") return value;
  if (!Array.isArray(value) || value.length === 0) return null;
  return value.every((item) => typeof item === "string" && !item.includes(",")) ? value.join(",") : null;
}

function pairsOf(mapping: object): readonly (string | null)[] {
  return Object.entries(mapping).map(([key, value]) =>
    typeof value === "string" ? `${key}=${value}` : null,
  );
}
