import { nearestName } from "@ringrift/protocol/internal";
import { isYamlMapping, parseYaml, type YamlDocument } from "@ringrift/protocol/internal/yaml";

/** One `key: value` of a YAML file. */
export interface YamlEntry {
  readonly key: string;
  /** The keys from the root to this entry. */
  readonly path: readonly string[];
  /** The scalar as written, empty if absent. Null for a mapping or a list. */
  readonly text: string | null;
  readonly value: unknown;
}

/** Reads a YAML file entry by entry, so that each error has a line number. */
export class YamlReader {
  readonly errors: string[] = [];
  /** Errors that an earlier release accepted, and that therefore must not stop a server. */
  readonly warnings: string[] = [];
  readonly root: YamlEntry;
  readonly #document: YamlDocument;
  readonly #file: string;

  constructor(text: string, file: string) {
    this.#file = file;
    this.#document = parseYaml(text);
    for (const { line, col, message } of this.#document.errors)
      this.errors.push(`${file}:${line}:${col}: invalid YAML: ${message}`);
    this.root = entryAt([], this.#document.data);
  }

  /**
   * @param keys The allowed keys, or null to allow any.
   * @param hints Error texts for keys that users often misplace here.
   */
  entries(
    of: YamlEntry,
    keys: readonly string[] | null,
    hints: Readonly<Record<string, string>> = {},
  ): readonly YamlEntry[] {
    if (of === this.root && of.value === null) return [];
    if (!isYamlMapping(of.value)) {
      this.error(of, "must be a mapping with one `key: value` per line");
      return [];
    }
    return Object.entries(of.value).flatMap(([key, value]): YamlEntry[] => {
      const entry = entryAt([...of.path, key], value);
      if (keys === null || keys.includes(key)) return [entry];
      const accepted = `expected one of ${keys.join(", ")}.${didYouMean(key, keys)}`;
      this.error(entry, `is unknown; ${Object.hasOwn(hints, key) ? hints[key] : accepted}`);
      return [];
    });
  }

  /** Like {@link entries}, for a mapping that may be absent or empty. */
  section(of: YamlEntry | undefined, keys: readonly string[] | null = null): readonly YamlEntry[] {
    return of === undefined || of.text === "" ? [] : this.entries(of, keys);
  }

  error(entry: YamlEntry, message: string): void {
    this.errors.push(this.#describe(entry, message));
  }

  warn(entry: YamlEntry, message: string): void {
    this.warnings.push(this.#describe(entry, message));
  }

  #describe({ path }: YamlEntry, message: string): string {
    const { line, col } = this.#document.positionOf(path);
    return `${this.#file}:${line}:${col}: ${path.join(".") || "The file"} ${message}`;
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

export function describeValue({ text }: YamlEntry): string {
  return text === null ? "is a list or mapping" : `is "${text}"`;
}

export function didYouMean(input: string, known: readonly string[]): string {
  const near = nearestName(input, known);
  return near === null ? "" : ` Did you mean ${near}?`;
}
