import { nearestName } from "@ringrift/protocol/internal";
import { isYamlMapping, parseYaml, type YamlDocument } from "@ringrift/protocol/internal/yaml";

/** One `key: value` of a YAML file. */
export interface YamlEntry {
  readonly key: string;
  /** The keys from the top to this one. */
  readonly path: readonly string[];
  /** The value as it was written, empty for none; null for a map or a list. */
  readonly text: string | null;
  readonly value: unknown;
}

/** A YAML file of maps, read entry by entry, so that each mistake says in which line it is. */
export class YamlPlaces {
  readonly mistakes: string[] = [];
  /** Errors that a release accepted, which therefore must not stop a server. */
  readonly warnings: string[] = [];
  readonly root: YamlEntry;
  readonly #document: YamlDocument;
  readonly #file: string;

  constructor(text: string, file: string) {
    this.#file = file;
    this.#document = parseYaml(text);
    for (const { line, col, message } of this.#document.errors)
      this.mistakes.push(`${file}:${line}:${col}: invalid YAML: ${message}`);
    this.root = entryAt([], this.#document.data);
  }

  /**
   * The entries of a map.
   * @param keys Those that it may have; null for any.
   * @param elsewhere What to say of keys that people expect here.
   */
  entries(
    of: YamlEntry,
    keys: readonly string[] | null,
    elsewhere: Readonly<Record<string, string>> = {},
  ): readonly YamlEntry[] {
    if (of === this.root && of.value === null) return [];
    if (!isYamlMapping(of.value)) {
      this.mistake(of, "must be a mapping with one `key: value` per line");
      return [];
    }
    return Object.entries(of.value).flatMap(([key, value]): YamlEntry[] => {
      const entry = entryAt([...of.path, key], value);
      if (keys === null || keys.includes(key)) return [entry];
      const near = nearestName(key, keys);
      const accepted = `expected one of ${keys.join(", ")}.${near === null ? "" : ` Did you mean ${near}?`}`;
      this.mistake(entry, `is unknown; ${elsewhere[key] ?? accepted}`);
      return [];
    });
  }

  mistake(entry: YamlEntry, what: string): void {
    this.mistakes.push(this.#describe(entry, what));
  }

  warn(entry: YamlEntry, what: string): void {
    this.warnings.push(this.#describe(entry, what));
  }

  #describe({ path }: YamlEntry, what: string): string {
    const { line, col } = this.#document.positionOf(path);
    return `${this.#file}:${line}:${col}: ${path.join(".") || "The file"} ${what}`;
  }
}

function entryAt(path: readonly string[], value: unknown): YamlEntry {
  const text = value ?? "";
  return { key: path.at(-1) ?? "", path, value, text: typeof text === "string" ? text : null };
}

/** The value of an enumerated setting, which can be written in any letter case. */
export function keyword(entry: YamlEntry | undefined): string | undefined {
  return entry?.text?.toLowerCase();
}

export function said({ text }: YamlEntry): string {
  return text === null ? "is a list or mapping" : `is "${text}"`;
}
